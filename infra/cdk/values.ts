import { ArnFormat, type Stack } from 'aws-cdk-lib';
import { deployment } from '../description/deployment.ts';
import type { Arns, Values } from '../description/render.ts';
import { type Here, leaseBucket, storeBucket } from '../installation.ts';
import type { Data } from './data.ts';
import { databasePort } from './database.ts';
import { workgroup } from './sql.ts';

/** The name of the ECS cluster. */
export const clusterName = 'lastro';

type ConfigArns = Pick<Arns, 'config' | 'config_objects' | 'config_keys'>;

/** This region's configuration folder. @throws Error if only other regions have one */
const configFolderOf = ({
  configFolders,
  region,
}: Pick<Here, 'configFolders' | 'region'>): { url: string; arns: ConfigArns } => {
  if (!configFolders) return { url: '', arns: { config: [], config_objects: [], config_keys: [] } };
  const folder = configFolders[region];
  if (!folder) throw new Error(`configFolders has no entry for ${region}`);
  const { bucket, prefix, keyArn } = folder;
  if (!/^[\w.-]+(\/[\w.-]+)*$/.test(prefix))
    throw new Error(`configFolders: expected a prefix such as lastro/v7, found "${prefix}"`);
  return {
    url: `s3://${bucket}/${prefix}`,
    arns: {
      config: [`arn:aws:s3:::${bucket}`],
      config_objects: [`arn:aws:s3:::${bucket}/${prefix}/*`],
      config_keys: keyArn ? [keyArn] : [],
    },
  };
};

/**
 * Returns the values for the placeholders in `description/settings.ts`. Only the stack of the API and the
 * workers has a WAF IP set to pass as `blockedArn`.
 */
export const valuesOf = (data: Data, here: Here, blockedArn = ''): Values => ({
  region: here.region,
  database_host: data.database.clusterEndpoint.hostname,
  database_port: String(databasePort),
  store_bucket: data.store.bucketName,
  queue_url: data.messages.queueUrl,
  orders_table: data.orders.tableName,
  workgroup,
  cluster: clusterName,
  blocked_ip_set_arn: blockedArn,
  trusted_proxies: data.vpc.vpcCidrBlock,
  public_url: here.publicUrl,
  oidc_issuer: here.issuer,
  oidc_identity: here.identity ?? '',
  oidc_filters_scopes: here.issuerFiltersScopes ? 'true' : '',
  partners_url: here.partnersUrl,
  config_url: configFolderOf(here).url,
  backup_keep_days: String(deployment.database.backup_keep_days),
  replica_bucket: here.peer ? storeBucket(here.account, here.peer) : '',
  replica_region: here.peer ?? '',
  lease_bucket: here.standby ? leaseBucket(here.account) : '',
  lease_region: here.standby?.leaseRegion ?? '',
});

const streamsIn = (settings: Here['settings']): { region: string; stream: string }[] =>
  [...(settings['LASTRO_STREAMS'] ?? '').matchAll(/kinesis:\/\/([\w-]+)\/([\w.-]+)/g)].map(
    ([, region = '', stream = '']) => ({ region, stream }),
  );

/** Returns the ARNs that the IAM policies in `description/permissions.ts` refer to. */
export const arnsOf = (
  stack: Stack,
  { store, orders, messages, database, key }: Data,
  { account, region, peer, settings, configFolders }: Here,
  { blockedArn, workspaceArn }: { blockedArn: string; workspaceArn: string },
): Arns => ({
  store: [store.bucketArn],
  replicas: peer ? [`arn:aws:s3:::${storeBucket(account, peer)}`] : [],
  lease: peer ? [`arn:aws:s3:::${leaseBucket(account)}`] : [],
  // Only the Terraform module has an option for reading from the bank's own buckets.
  sources: [],
  source_keys: [],
  ...configFolderOf({ configFolders, region }).arns,
  orders: [orders.tableArn],
  current_orders: settings['REPORT_CURRENT_ORDERS'] === 'dynamodb' ? [orders.tableArn] : [],
  glue: [`arn:${stack.partition}:glue:${region}:${account}`],
  workgroup: [stack.formatArn({ service: 'athena', resource: 'workgroup', resourceName: workgroup })],
  queue: [messages.queueArn],
  services: ['api', 'worker'].map((name) =>
    stack.formatArn({ service: 'ecs', resource: 'service', resourceName: `${clusterName}/${name}` }),
  ),
  blocked: [blockedArn],
  database_user: [
    `arn:${stack.partition}:rds-db:${region}:${account}:dbuser:${database.clusterResourceIdentifier}/${deployment.database.role}`,
  ],
  keys: [key.keyArn],
  streams: streamsIn(settings).map(({ region, stream: resourceName }) =>
    stack.formatArn({ service: 'kinesis', region, resource: 'stream', resourceName }),
  ),
  // Only the Terraform module has options for source databases and MSK.
  source_database_users: [],
  kafka_clusters: [],
  kafka_read_topics: [],
  kafka_write_topics: [],
  stream_keys: [...new Set(streamsIn(settings).map(({ region }) => region))].map((region) =>
    stack.formatArn({ service: 'kms', region, resource: 'key', resourceName: '*' }),
  ),
  metrics_workspace: [workspaceArn],
  metrics_log: [
    stack.formatArn({
      service: 'logs',
      resource: 'log-group',
      resourceName: deployment.metrics.log_group,
      arnFormat: ArnFormat.COLON_RESOURCE_NAME,
    }),
  ],
});
