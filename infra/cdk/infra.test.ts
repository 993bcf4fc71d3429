import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { describe, it } from 'node:test';
import manifest from '../../package.json' with { type: 'json' };
import { deployment } from '../description/deployment.ts';
import { declaredFilters } from '../description/lake-filters.ts';

type Properties = Record<string, unknown>;
type Resource = { readonly Type: string; readonly Properties: Properties; readonly DependsOn?: string[] };
type Template = { Resources: Record<string, Resource>; Outputs: Record<string, { Value: unknown }> };
type Statement = { readonly Sid?: string; readonly Action: string | string[]; readonly Resource: unknown };
type Container = Properties & { Name: string; Environment: { Name: string; Value: unknown }[] };

const written = readdirSync(new URL('../cdk.out', import.meta.url));

/**
 * Reads a stack's CloudFormation template, as written by `npm run synth`. Matches the file name by prefix,
 * because the names of the standby region's templates end in a hash.
 */
const templateOf = (stack: string): Template => {
  const file = written.find((name) => name.startsWith(stack) && name.endsWith('.template.json'));
  assert.ok(file, `expected a template of ${stack}`);
  return JSON.parse(readFileSync(new URL(`../cdk.out/${file}`, import.meta.url), 'utf8')) as Template;
};
const resourcesOf = (stack: string): [string, Resource][] => Object.entries(templateOf(stack).Resources);
const propertiesOf = (stack: string, type: string): Properties[] =>
  resourcesOf(stack)
    .filter(([, { Type }]) => Type === type)
    .map(([, { Properties }]) => Properties);
const outputOf = (stack: string, name: string): string =>
  JSON.stringify(templateOf(stack).Outputs[name]?.Value);

const statementsOf = (name: string): Statement[] =>
  ['LastroUpgrade', 'LastroDesk']
    .flatMap(resourcesOf)
    .filter(([id, { Type }]) => Type === 'AWS::IAM::Policy' && id.startsWith(name))
    .flatMap(([, { Properties }]) => (Properties['PolicyDocument'] as { Statement: Statement[] }).Statement);

const containersOf = (stack: string): Container[] =>
  propertiesOf(stack, 'AWS::ECS::TaskDefinition').flatMap(
    (task) => task['ContainerDefinitions'] as Container[],
  );
const environmentOf = (stack: string, name: string): Record<string, unknown> => {
  const container = containersOf(stack).find(({ Name }) => Name === name);
  return Object.fromEntries((container?.Environment ?? []).map(({ Name, Value }) => [Name, Value]));
};

describe('task roles', () => {
  it('gives the API and worker task roles exactly their declared IAM actions, except those for optional resources that are not configured', () => {
    const absent = [
      'sources',
      'source_keys',
      'config_keys',
      'current_orders',
      'streams',
      'stream_keys',
      'source_database_users',
      'kafka_clusters',
      'kafka_read_topics',
      'kafka_write_topics',
    ];
    for (const role of ['api', 'worker'] as const)
      assert.deepEqual(
        statementsOf(`${role}taskTaskRole`).map(({ Sid, Action }) => [Sid, [Action].flat()]),
        deployment.policies[role]
          .filter(({ on }) => !absent.includes(on))
          .map(({ sid, actions }) => [sid, actions]),
      );
  });

  it('lets the API and the workers read the configuration folder of their region', () => {
    for (const name of ['api', 'worker']) {
      assert.equal(
        environmentOf('LastroDesk', name)['LASTRO_CONFIG'],
        's3://bank-config-sa-east-1/lastro/v1',
      );
      assert.equal(
        statementsOf(`${name}taskTaskRole`).find(({ Sid }) => Sid === 'ConfigObjects')?.Resource,
        'arn:aws:s3:::bank-config-sa-east-1/lastro/v1/*',
      );
    }
    assert.equal(
      environmentOf('StandbyLastroDesk', 'api')['LASTRO_CONFIG'],
      's3://bank-config-us-east-1/lastro/v1',
    );
  });

  it("gives neither the API's nor the workers' task role an IAM statement with the wildcard resource *", () => {
    const statements = ['apitaskTaskRole', 'workertaskTaskRole'].flatMap(statementsOf);
    assert.deepEqual(
      statements.filter(({ Resource }) => [Resource].flat().includes('*')),
      [],
    );
  });

  it('gives the upgrade task no permissions', () => {
    assert.deepEqual(statementsOf('upgradetaskTaskRole'), []);
  });
});

describe('CloudFormation stacks', () => {
  it('places subnets in real availability zones', () => {
    const zones = propertiesOf('LastroData', 'AWS::EC2::Subnet').map((subnet) => subnet['AvailabilityZone']);
    assert.deepEqual([...new Set(zones)], ['sa-east-1a', 'sa-east-1b', 'sa-east-1c']);
  });

  it("uses the API's liveness endpoint for the load balancer's health check", () => {
    const [group] = propertiesOf('LastroDesk', 'AWS::ElasticLoadBalancingV2::TargetGroup');
    assert.equal(group?.['HealthCheckPath'], '/livez');
  });

  it("runs Lastro's containers from the image of the current package version, as a non-root user, with a read-only root file system", () => {
    const containers = ['LastroUpgrade', 'LastroDesk'].flatMap(containersOf);
    assert.equal(containers.length, 5);
    for (const container of containers) {
      assert.equal(container['ReadonlyRootFilesystem'], true);
      if (container.Name === 'collector') continue;
      assert.equal(container['User'], '1000:1000');
      assert.ok(JSON.stringify(container['Image']).includes(`/lastro:${manifest.version}"`));
    }
  });

  it("sets the workers' BACKUP_KEEP_DAYS to Aurora's backup retention period", () => {
    const [cluster] = propertiesOf('LastroData', 'AWS::RDS::DBCluster');
    assert.equal(
      environmentOf('LastroDesk', 'worker')['BACKUP_KEEP_DAYS'],
      String(cluster?.['BackupRetentionPeriod']),
    );
  });

  it("outputs the SQL that creates Lastro's PostgreSQL role with IAM authentication", () => {
    assert.match(
      outputOf('LastroData', 'CreateRole'),
      /CREATE ROLE .*rds_iam .*GRANT CREATE ON DATABASE lastro TO lastro_desk/,
    );
  });

  it('evaluates alert rules no more often than managed Prometheus allows', () => {
    const [rules] = propertiesOf('LastroDesk', 'AWS::APS::RuleGroupsNamespace');
    const intervals = [...String(rules?.['Data']).matchAll(/interval: (\w+)/g)].map(
      ([, interval]) => interval,
    );
    assert.deepEqual([...new Set(intervals)], ['30s']);
  });

  it('scales workers by the job backlog', () => {
    const metrics = propertiesOf('LastroDesk', 'AWS::CloudWatch::Alarm')
      .filter((alarm) => JSON.stringify(alarm['AlarmActions'] ?? '').includes('Waiting'))
      .map((alarm) => [alarm['MetricName'], alarm['Threshold']]);
    assert.deepEqual(metrics, [['lastro_worker_backlog_seconds', 30]]);
  });

  it('expires delete markers, Athena results and the bodies of large messages', () => {
    const rulesOf = (stack: string): unknown[] => {
      const bucket = propertiesOf(stack, 'AWS::S3::Bucket').find(({ BucketName }) => BucketName) ?? {};
      const { Rules } = bucket['LifecycleConfiguration'] as { Rules: Properties[] };
      return Rules.map((rule) => [
        rule['Prefix'],
        rule['ExpirationInDays'],
        rule['ExpiredObjectDeleteMarker'],
      ]);
    };
    assert.deepEqual(rulesOf('LastroLease'), [[undefined, undefined, true]]);
    assert.deepEqual(rulesOf('LastroData'), [
      [undefined, undefined, true],
      ['scratch/athena/', 1, undefined],
      ['messages/', 45, undefined],
    ]);
  });
});

describe('standby region', () => {
  it("attaches no Secrets Manager secret to the standby region's database cluster", () => {
    const attachment = 'AWS::SecretsManager::SecretTargetAttachment';
    assert.equal(propertiesOf('LastroData', attachment).length, 1);
    assert.deepEqual(propertiesOf('StandbyLastroData', attachment), []);
    assert.doesNotMatch(JSON.stringify(templateOf('StandbyLastroData')), /resolve:secretsmanager/);
  });

  it("outputs a command that copies the container image from the primary region's ECR registry to the standby region's", () => {
    const image = (region: string): string =>
      `111122223333.dkr.ecr.${region}.amazonaws.com/lastro:${manifest.version}`;
    assert.ok(
      outputOf('StandbyLastroAccount', 'CopyImage').includes(
        `--tag ${image('us-east-1')} ${image('sa-east-1')}`,
      ),
    );
  });

  it("gives the workers access to the other region's bucket, for erasing personal data", () => {
    assert.deepEqual(
      ['LastroDesk', 'StandbyLastroDesk'].map(
        (stack) => environmentOf(stack, 'worker')['OBJECT_STORE_REPLICAS'],
      ),
      ['us-east-1', 'sa-east-1'].map((peer) => `s3://lastro-store-111122223333-${peer}?region=${peer}`),
    );
    const replica = statementsOf('workertaskTaskRole').find(({ Sid }) => Sid === 'ReplicaObjects');
    assert.equal(replica?.Resource, 'arn:aws:s3:::lastro-store-111122223333-us-east-1/*');
  });

  it('reports a region as healthy to Route 53 only while it is active', () => {
    for (const stack of ['LastroDesk', 'StandbyLastroDesk']) {
      const [, alarm] = resourcesOf(stack).find(([id]) => id.startsWith('TakesNoOrders')) ?? [];
      assert.partialDeepStrictEqual(alarm?.Properties, {
        MetricName: 'lastro_region_active',
        Statistic: 'Maximum',
        ComparisonOperator: 'LessThanThreshold',
        Threshold: 1,
        TreatMissingData: 'breaching',
      });
    }
  });

  it('joins the standby cluster to the global database without setting inherited properties', () => {
    const [cluster = {}] = propertiesOf('StandbyLastroData', 'AWS::RDS::DBCluster');
    const [everywhere] = propertiesOf('LastroGlobalDatabase', 'AWS::RDS::GlobalCluster');
    assert.equal(cluster['GlobalClusterIdentifier'], everywhere?.['GlobalClusterIdentifier']);
    assert.deepEqual(
      ['DatabaseName', 'MasterUsername', 'MasterUserPassword'].filter((name) => name in cluster),
      [],
    );
  });

  it("replicates the object store's bucket between the two regions in both directions", () => {
    const copied = ['LastroData', 'StandbyLastroData'].map((stack) => {
      const store = propertiesOf(stack, 'AWS::S3::Bucket').find(({ BucketName }) => BucketName);
      return [store?.['BucketName'], JSON.stringify(store?.['ReplicationConfiguration'])];
    });
    const [[first, fromFirst], [second, fromSecond]] = copied as [[string, string], [string, string]];
    assert.ok(fromFirst.includes(`:${second}"`), fromFirst);
    assert.ok(fromSecond.includes(`:${first}"`), fromSecond);
  });

  it('creates primary and secondary DNS failover records', () => {
    const records = ['LastroDesk', 'StandbyLastroDesk'].flatMap((stack) =>
      propertiesOf(stack, 'AWS::Route53::RecordSet'),
    );
    assert.deepEqual(
      records.map(({ Name, Failover }) => [Name, Failover]),
      [
        ['desk.bank.example', 'PRIMARY'],
        ['desk.bank.example', 'SECONDARY'],
      ],
    );
  });
});

describe('lake sharing', () => {
  const grants = propertiesOf('LastroSharing', 'AWS::LakeFormation::PrincipalPermissions');

  it('grants a bank department (area) its own rows, and the tables that belong to no department', () => {
    const granted = grants
      .flatMap(
        (grant) => (grant['Resource'] as { DataCellsFilter?: Record<string, string> }).DataCellsFilter ?? [],
      )
      .map(({ TableName, Name }) => `${TableName} ${Name}`);
    assert.ok(granted.includes('envelopes lastro-area-CRD01'), granted.join());
    assert.ok(!granted.includes('envelopes lastro-all'), granted.join());
    assert.ok(granted.includes('areas lastro-all'), granted.join());
  });

  it('creates Lake Formation filters only for lake tables that exist once one order is processed, plus any that the operator lists explicitly', async () => {
    const tables = propertiesOf('LastroSharing', 'AWS::LakeFormation::DataCellsFilter').map(
      (filter) => `${filter['DatabaseName']}.${filter['TableName']}`,
    );
    assert.deepEqual([...new Set(tables)], deployment.first_order_tables);
    const options = { account: '111122223333', areas: ['CRD01'] };
    const { grantedTo } = await declaredFilters({ ...options, laterTables: ['gold.decisoes_credito'] });
    assert.partialDeepStrictEqual(grantedTo('CRD01').at(-1), {
      TableName: 'decisoes_credito',
      Name: 'lastro-area-CRD01',
      ColumnWildcard: { ExcludedColumnNames: ['variaveis'] },
    });
    await assert.rejects(
      declaredFilters({ ...options, laterTables: ['gold.typo'] }),
      /Cannot share gold.typo/,
    );
  });

  it('makes the deployment role a data lake administrator before it registers the S3 location and creates filters', () => {
    const { Resources } = templateOf('LastroSharing');
    assert.equal(Resources['Admins']?.Properties['MutationType'], 'APPEND');
    assert.match(
      JSON.stringify(Resources['Admins']),
      /cfn-exec-role-111122223333-sa-east-1.*role\/lake-admins/,
    );
    assert.deepEqual(Resources['Tables']?.DependsOn, ['Admins']);
    for (const { Type, DependsOn } of Object.values(Resources))
      if (Type.endsWith('::DataCellsFilter')) assert.deepEqual(DependsOn, ['Tables']);
  });

  it("outputs a command that opts a department's role in to Lake Formation for each table, not only for the database", () => {
    const command = outputOf('LastroSharing', 'OptInCRD01').replaceAll('\\', '');
    assert.ok(command.includes('{"Database":{"Name":"gold"}}'), command);
    for (const table of deployment.first_order_tables)
      assert.ok(command.includes(`{"Table":{"DatabaseName":"gold","Name":"${table.slice(5)}"}}`), table);
  });

  it('lets the workers create tables in the S3 location that is registered with Lake Formation', () => {
    const grant = JSON.stringify(
      grants.find((each) => String(each['Permissions']) === 'DATA_LOCATION_ACCESS'),
    );
    assert.match(grant, /workertaskTaskRole/);
    assert.match(grant, /\/warehouse"/);
  });
});

it('configures AWS DMS for an S3 target: limited LOB mode instead of full LOB mode, all table types, and KMS encryption', () => {
  const resources = resourcesOf('LastroDms').map(([, { Properties }]) => Properties);
  const task = resources.find((properties) => 'ReplicationTaskSettings' in properties);
  assert.match(String(task?.['ReplicationTaskSettings']), /"FullLobMode":false,"LimitedSizeLobMode":true/);
  assert.match(String(task?.['TableMappings']), /"table-type":"all"/);
  assert.match(JSON.stringify(resources), /"EncryptionMode":"SSE_KMS"/);
});
