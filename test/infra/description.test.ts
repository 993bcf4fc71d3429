import { readFile } from 'node:fs/promises';
import { describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { deployment } from '../../infra/description/deployment.ts';
import { collectorConfig, managedRules } from '../../infra/description/monitoring.ts';
import { calls } from '../../infra/description/permissions.ts';
import { parseConfig } from '../../src/platform/config.ts';
import { bytesOf } from '../../src/platform/duckdb/session.ts';
import { keepAliveTimeoutMs, searchTimeoutMs } from '../../src/platform/http/timeouts.ts';
import { isTest, isTypeScript, readTree } from '../tree/source-tree.ts';

const { policies } = deployment;
const actionsOn = (role: keyof typeof policies, kind: string): string[] =>
  policies[role].filter(({ on }) => on === kind).flatMap(({ actions }) => actions);

describe('the generated files of the Terraform module', () => {
  const generated = (name: string): Promise<string> =>
    readFile(new URL(`../../infra/terraform/generated/${name}`, import.meta.url), 'utf8');
  const advice = 'run node infra/description/generate.ts';

  it("the Terraform module's generated files are up to date", async () => {
    expect(JSON.parse(await generated('deployment.json')), advice).toEqual(deployment);
    expect(await generated('prometheus-rules.yml'), advice).toBe(managedRules());
    expect(await generated('collector.yml'), advice).toBe(collectorConfig());
  });

  it('the generated Prometheus rules include the rules of monitoring/, at intervals that managed Prometheus accepts', async () => {
    const own = parse(await readFile(new URL('../../monitoring/rules.yml', import.meta.url), 'utf8'));
    const { groups } = parse(managedRules());
    expect(groups.map(({ rules }) => rules)).toEqual(own.groups.map(({ rules }) => rules));
    for (const { interval = '1m' } of groups) expect(interval).toMatch(/^(30s|\d+m)$/);
  });
});

/** Each AWS SDK command in the source code, with the file that sends it. */
const sentCommands = (await readTree(['src']))
  .filter((file) => isTypeScript(file) && !isTest(file.path) && file.text.includes('@aws-sdk/client-'))
  .flatMap(({ path, text }) =>
    [...text.matchAll(/new (?:\w+\.)?(\w+)Command\(|\bpaginate([A-Z]\w+)\(/g)].map(([, sent, paginated]) => ({
      path,
      command: `${sent ?? paginated}Command`,
    })),
  );

/** The calls that the API never sends, as `FILE` or `FILE COMMAND`. Every other call counts as the API's too. */
const outsideApi = [
  'src/platform/store/replication.ts',
  'src/alerts/actions/ecs.ts',
  'src/archive/dynamodb/inspect.ts',
  'src/archive/dynamodb/item-requests.ts DeleteItemCommand',
  'src/archive/dynamodb/item-requests.ts PutItemCommand',
  'src/archive/table/bucket-lifecycle.ts',
  'src/entry/doctor/external-checks.ts',
  'src/lake/catalog/glue.ts',
  'src/pipelines/streams/kinesis-source.ts',
  'src/platform/messaging/sqs.ts',
];

it("the tasks' disks fit the default caches and spill", () => {
  const { LAKE_CACHE, SQL_TEMPORARY } = parseConfig({});
  const { api, worker } = deployment.tasks;

  expect(api.disk_gib * 2 ** 30).toBeGreaterThan(3 * bytesOf(LAKE_CACHE) + 2 * bytesOf(SQL_TEMPORARY));
  expect((worker.disk_gib * 2 ** 30) / 2).toBeGreaterThan(4 * bytesOf(LAKE_CACHE));
});

describe('IAM policies', () => {
  it('the table of IAM actions needed per AWS SDK command lists exactly the commands that the source code uses', () => {
    expect(Object.keys(calls).sort()).toEqual(
      [...new Set(sentCommands.map(({ command }) => command))].sort(),
    );
  });

  it.each(['api', 'worker', 'command'] as const)(
    'the role %s allows every call that its process sends',
    (role) => {
      const allowed = new Set(policies[role].flatMap(({ actions }) => actions));
      const denied = sentCommands.filter(({ path, command }) => {
        const isOutsideApi = outsideApi.includes(path) || outsideApi.includes(`${path} ${command}`);
        if (role === 'api' && isOutsideApi) return false;

        return Object.values(calls[command] ?? {})
          .flat()
          .some((action) => !allowed.has(action));
      });

      expect(denied).toEqual([]);
    },
  );

  it('the IAM policies grant no wildcard action', () => {
    const actions = Object.values(policies).flatMap((policy) => policy.flatMap(({ actions }) => actions));
    expect(actions.filter((action) => !/^[a-z\d-]+:\w+$/.test(action))).toEqual([]);
  });

  it('the IAM policies give the API no access to the queue or other buckets, and no Glue or DynamoDB writes', () => {
    for (const kind of ['queue', 'orders', 'replicas', 'sources']) expect(actionsOn('api', kind)).toEqual([]);
    expect(actionsOn('api', 'glue').filter((action) => !action.startsWith('glue:Get'))).toEqual([]);
    expect(actionsOn('api', 'current_orders').join()).not.toMatch(/Put|Delete|Update|Write/);
    expect(actionsOn('api', 'store')).not.toContain('s3:DeleteObjectVersion');
  });

  it('the IAM policies let the erasure command delete objects in the replica bucket, but not read or write them', () => {
    expect(actionsOn('command', 'replicas').sort()).toEqual([
      's3:DeleteObject',
      's3:DeleteObjectVersion',
      's3:ListBucket',
      's3:ListBucketVersions',
    ]);
  });

  it("the IAM policies grant no permission to change the bucket's lifecycle rules", () => {
    expect(JSON.stringify(policies)).not.toContain('s3:PutLifecycleConfiguration');
  });

  it("the IAM policies allow a Kinesis stream's KMS key only for that stream", () => {
    expect(policies.worker.filter(({ on }) => on === 'stream_keys')).toMatchObject([
      {
        actions: ['kms:Decrypt'],
        conditions: [
          { test: 'StringEquals', variable: 'kms:EncryptionContext:aws:kinesis:arn', on: 'streams' },
        ],
      },
    ]);
  });
});

describe('deployment settings', () => {
  const values = {
    region: 'sa-east-1',
    database_host: 'lastro.cluster.example',
    database_port: '5433',
    store_bucket: 'store',
    queue_url: 'https://sqs.sa-east-1.amazonaws.com/123456789012/results.fifo',
    orders_table: 'ordens',
    workgroup: 'lastro',
    cluster: 'lastro',
    blocked_ip_set_arn:
      'arn:aws:wafv2:sa-east-1:123456789012:regional/ipset/blocked/00000000-0000-0000-0000-000000000000',
    trusted_proxies: '10.96.0.0/16',
    public_url: 'https://desk.bank.example',
    oidc_issuer: 'https://id.bank.example',
    oidc_identity: 'roles:\n  "$&": {}\n',
    oidc_filters_scopes: 'false',
    partners_url: 'https://partners.bank.example',
    config_url: 's3://bank-config/lastro/v7',
    backup_keep_days: '35',
    replica_bucket: 'replica',
    replica_region: 'us-east-1',
    lease_bucket: 'lease',
    lease_region: 'us-west-2',
  };
  const all = deployment.environment;
  const filled = (text) => text.replaceAll(/\$\{(\w+)\}/g, (_, name) => values[name]);

  it('the rendered deployment settings parse as a valid Lastro configuration', () => {
    const environment = Object.fromEntries(all.map(({ name, value }) => [name, filled(value)]));
    expect(environment['OIDC_IDENTITY_FILE']).toBe(values.oidc_identity);
    const config = parseConfig(environment);
    expect(config).toMatchObject({
      BACKUP_KEEP_DAYS: 35,
      LASTRO_CONFIG: 's3://bank-config/lastro/v7',
      OBJECT_STORE_REPLICAS: ['s3://replica?region=us-east-1'],
      REGION_LEASE: 's3://lease?region=us-west-2',
    });
  });

  it('omits the region lease and replica bucket settings in a single-region deployment', () => {
    const omitted = all.filter(
      ({ uses }) => uses.includes('lease_bucket') || uses.includes('replica_bucket'),
    );
    expect(omitted.map(({ name }) => name)).toEqual(['OBJECT_STORE_REPLICAS', 'REGION_LEASE']);
  });
});

it("the bucket's lifecycle rules expire only temporary objects, and keep old versions longer than database backups", () => {
  const { store } = deployment.lifecycle;
  const expiring = store.filter((rule) => rule.expiration_days !== null).map(({ prefix }) => prefix);
  expect(expiring).toEqual([deployment.athena_results_prefix, 'messages/']);
  expect(store.find(({ prefix }) => prefix === '')?.noncurrent_days).toBeGreaterThan(
    deployment.database.backup_keep_days,
  );
});

it('the load balancer outwaits a slow search, and closes an idle connection before the API does', () => {
  const idleMs = deployment.balancer.idle_timeout_seconds * 1_000;

  expect(idleMs).toBeGreaterThan(searchTimeoutMs);
  expect(idleMs).toBeLessThan(keepAliveTimeoutMs);
});
