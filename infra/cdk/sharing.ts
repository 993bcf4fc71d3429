import {
  CfnOutput,
  CfnResource,
  DefaultStackSynthesizer,
  RemovalPolicy,
  Stack,
  type StackProps,
  Validations,
} from 'aws-cdk-lib';
import * as iam from 'aws-cdk-lib/aws-iam';
import * as lakeformation from 'aws-cdk-lib/aws-lakeformation';
import type { Construct } from 'constructs';
import { declaredFilters, type Filter } from '../description/lake-filters.ts';
import type { Here } from '../installation.ts';
import type { Data } from './data.ts';

/**
 * Lets the IAM role of each bank department (area) read the lake through Lake Formation: its own rows,
 * without personal columns. Deploy this stack after the first order, when the tables are in Glue. Other
 * principals keep the access that IAM gives them.
 */
export const makeSharing = async (
  scope: Construct,
  { here, data, worker }: { here: Here; data: Data; worker: iam.IRole },
  props: StackProps,
): Promise<void> => {
  const stack = new Stack(scope, 'LastroSharing', props);
  const admins = makeAdmins(stack, here);
  const location = registerWarehouse(stack, data);
  location.addResourceDependency(admins);
  // Once the S3 location is registered with Lake Formation, creating a table in it needs this permission,
  // even in hybrid access mode.
  new lakeformation.CfnPrincipalPermissions(stack, 'WorkerCreatesTables', {
    principal: { dataLakePrincipalIdentifier: worker.roleArn },
    permissions: ['DATA_LOCATION_ACCESS'],
    permissionsWithGrantOption: [],
    resource: { dataLocation: { catalogId: here.account, resourceArn: location.resourceArn } },
  }).addResourceDependency(location);
  const { filters, grantedTo } = await declaredFilters({
    account: here.account,
    areas: Object.keys(here.areas),
    laterTables: here.lake?.laterTables ?? [],
  });
  // The filters can be passed unchanged, because CloudFormation uses the same property names as the Lake
  // Formation API.
  for (const filter of filters)
    new CfnResource(stack, idOf(filter), {
      type: 'AWS::LakeFormation::DataCellsFilter',
      properties: filter,
    }).addResourceDependency(location);
  for (const [area, { reader }] of Object.entries(here.areas))
    shareWith(stack, { area, reader, granted: grantedTo(area) });
};

/**
 * Registers the data lake administrators. Only they may create filters and grants, and IAM administrators are
 * not among them by default.
 */
const makeAdmins = (stack: Stack, { account, region, lake }: Here): CfnResource => {
  const deployer = `arn:${stack.partition}:iam::${account}:role/cdk-${DefaultStackSynthesizer.DEFAULT_QUALIFIER}-cfn-exec-role-${account}-${region}`;
  const settings = new lakeformation.CfnDataLakeSettings(stack, 'Admins', {
    admins: [deployer, ...(lake?.admins ?? [])].map((arn) => ({ dataLakePrincipalIdentifier: arn })),
    // The data lake settings apply to the whole account, so neither deploying nor removing this stack may
    // replace them.
    mutationType: 'APPEND',
  });
  settings.applyRemovalPolicy(RemovalPolicy.RETAIN);
  return settings;
};

const registerWarehouse = (stack: Stack, { store, key }: Data): lakeformation.CfnResource => {
  const role = new iam.Role(stack, 'Reader', {
    assumedBy: new iam.ServicePrincipal('lakeformation.amazonaws.com'),
  });
  for (const [actions, resource] of [
    [['s3:GetObject'], store.arnForObjects('warehouse/*')],
    [['s3:ListBucket'], store.bucketArn],
    [['kms:Decrypt'], key.keyArn],
  ] as const)
    role.addToPolicy(new iam.PolicyStatement({ actions: [...actions], resources: [resource] }));
  Validations.of(role).acknowledge({
    id: 'AwsSolutions-IAM5',
    reason: "Only a table's metadata lists its files.",
  });
  return new lakeformation.CfnResource(stack, 'Tables', {
    resourceArn: store.arnForObjects('warehouse'),
    useServiceLinkedRole: false,
    roleArn: role.roleArn,
    hybridAccessEnabled: true,
  });
};

const idOf = ({ DatabaseName, TableName, Name }: Filter): string => `${DatabaseName}-${TableName}-${Name}`;

const shareWith = (
  stack: Stack,
  { area, reader, granted }: { area: string; reader: string; granted: readonly Filter[] },
): void => {
  for (const filter of granted)
    new lakeformation.CfnPrincipalPermissions(stack, `${area}-reads-${idOf(filter)}`, {
      principal: { dataLakePrincipalIdentifier: reader },
      permissions: ['SELECT'],
      permissionsWithGrantOption: [],
      resource: {
        dataCellsFilter: {
          tableCatalogId: filter.TableCatalogId,
          databaseName: filter.DatabaseName,
          tableName: filter.TableName,
          name: filter.Name,
        },
      },
    }).node.addDependency(stack.node.findChild(idOf(filter)));
  // A Lake Formation opt-in for a database does not cover its tables. Access to them would still be decided
  // by IAM, without any filter.
  const resources = [
    ...[...new Set(granted.map(({ DatabaseName }) => DatabaseName))].map((Name) => ({ Database: { Name } })),
    ...granted.map(({ DatabaseName, TableName }) => ({ Table: { DatabaseName, Name: TableName } })),
  ];
  // CloudFormation has no resource for a Lake Formation opt-in, so the stack outputs the CLI command that
  // creates it.
  new CfnOutput(stack, `OptIn${area}`, {
    description: `Run as a data lake administrator, so that Lake Formation instead of IAM decides what ${reader} reads`,
    value: `for r in ${resources.map((resource) => `'${JSON.stringify(resource)}'`).join(' ')}; do aws lakeformation create-lake-formation-opt-in --region ${stack.region} --principal DataLakePrincipalIdentifier=${reader} --resource "$r"; done`,
  });
};
