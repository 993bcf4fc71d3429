import { execFile } from 'node:child_process';
import { cp } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { DynamoDBClient, PutItemCommand, ScanCommand } from '@aws-sdk/client-dynamodb';
import { GetTablesCommand, GlueClient } from '@aws-sdk/client-glue';
import {
  DeleteBucketPolicyCommand,
  DeleteBucketReplicationCommand,
  GetObjectCommand,
  PutObjectCommand,
  S3Client,
} from '@aws-sdk/client-s3';
import {
  CreateQueueCommand,
  ReceiveMessageCommand,
  SendMessageCommand,
  SQSClient,
} from '@aws-sdk/client-sqs';
import { afterAll, beforeAll, beforeEach, describe, expect, it, vi } from 'vitest';
import { sandboxOrder } from '../../sandbox/orders.ts';
import { type Sandbox, startSandbox } from '../../sandbox/sandbox.ts';
import { mintToken } from '../../sandbox/token.ts';
import { newSecrets } from '../../src/platform/security/installation-secrets.ts';
import { deployedDatabase } from '../infra/deployed-database.ts';
import { orderOf } from '../services/builders/desk.ts';
import { freePort } from '../services/runner/free-port.ts';
import { type Moto, type RoleCredentials, startMoto } from '../services/servers/moto.ts';
import { type ServiceProcess, startService } from '../services/servers/service-process.ts';
import { openTofu, tofuMissing } from '../services/servers/tofu.ts';

// The Terraform module is applied to moto, an AWS emulator, and Lastro runs with the module's settings and
// roles while moto enforces IAM. test/infra/moto/main.tf lists the features that are switched off, and the
// IAM permissions that moto needs on broader resources.

type Role = 'api' | 'worker' | 'command' | 'tester';
type Outputs = {
  environment: Record<string, string>;
  secret_settings: string[];
  roles: Record<Role, string>;
  store_bucket: string;
  source_bucket: string;
  results_queue_url: string;
  orders_table_name: string;
};

const opened = new AsyncDisposableStack();
const credentials = {} as Record<Role, RoleCredentials>;
let moto: Moto;
let sandbox: Sandbox;
let outputs: Outputs;
let environmentOf: (role: Role) => Record<string, string>;
let api: ServiceProcess;
let worker: ServiceProcess;

const apply = async (): Promise<string> => {
  const tofu = opened.use(await openTofu({ AWS_ENDPOINT_URL: moto.endpoint }));
  sandbox = await startSandbox({ port: 0, home: join(tofu.folder, 'sandbox'), companies: 10 });
  opened.defer(() => sandbox.close());
  const root = join(tofu.folder, 'root');
  await cp(new URL('../infra/moto', import.meta.url), root, { recursive: true });
  await tofu.init(root);
  const variables = { endpoint: moto.endpoint, oidc_issuer: sandbox.issuer, partners_url: sandbox.url };
  const flags = Object.entries(variables).map(([name, value]) => `-var=${name}=${value}`);
  await tofu.run(root, 'apply', '-auto-approve', '-input=false', '-parallelism=30', ...flags);
  outputs = JSON.parse(await tofu.run(root, 'output', '-json', 'lastro'));
  return tofu.folder;
};

const start = async (): Promise<void> => {
  moto = opened.use(await startMoto());
  const folder = await apply();
  for (const [role, arn] of Object.entries(outputs.roles)) credentials[role] = await moto.assumeRole(arn);
  // Delete the bucket policies: all they do is deny requests without TLS, and the AWS emulator (moto) serves
  // plain HTTP.
  for (const Bucket of [outputs.store_bucket, outputs.source_bucket])
    await new S3Client(as('tester')).send(new DeleteBucketPolicyCommand({ Bucket }));
  // moto returns a replication rule without its prefix, so the copy of the audit seals would seem to be a whole replica.
  await new S3Client(as('tester')).send(new DeleteBucketReplicationCommand({ Bucket: outputs.store_bucket }));
  await moto.enforceIam();
  const database = opened.use(await deployedDatabase());
  const secrets = await newSecrets();
  const workerPort = String(await freePort());
  environmentOf = (role) => ({
    ...outputs.environment,
    ...Object.fromEntries(outputs.secret_settings.map((name) => [name, secrets[name]])),
    // Local replacements for Aurora and the container's settings.
    DATABASE_URL: database.url,
    LASTRO_HOME: join(folder, role),
    LASTRO_HOST: '127.0.0.1',
    LASTRO_PORT: '0',
    LASTRO_WORKER_PORT: workerPort,
    PARTNERS_TIMEOUT_MS: '30000',
    AWS_ENDPOINT_URL: moto.endpoint,
    AWS_EC2_METADATA_DISABLED: 'true',
    AWS_ACCESS_KEY_ID: credentials[role].accessKeyId,
    AWS_SECRET_ACCESS_KEY: credentials[role].secretAccessKey,
    AWS_SESSION_TOKEN: credentials[role].sessionToken,
  });
  api = await startService('api', environmentOf('api'));
  opened.defer(api.stop);
  worker = await startService('worker', environmentOf('worker'));
  opened.defer(worker.stop);
};

const as = (role: Role) => ({
  region: 'sa-east-1',
  endpoint: moto.endpoint,
  credentials: credentials[role],
  forcePathStyle: true,
});

/**
 * Runs a `lastro` command with the role and settings that the Terraform module gives to one-off command
 * tasks.
 */
const lastro = async (...args: string[]) => {
  const program = join(import.meta.dirname, '../../src/entry/lastro.ts');
  const { stdout } = await promisify(execFile)(process.execPath, [program, ...args, '--json'], {
    env: environmentOf('command'),
  });
  return JSON.parse(stdout);
};

const archivedOrders = async (): Promise<string[]> =>
  (await lastro('sql', 'SELECT DISTINCT ordem_id FROM ordens.ordens_arquivadas ORDER BY 1')).map(
    ({ ordem_id }) => ordem_id,
  );

const callApi = async (path: string, scope: string, body?: object) => {
  const { token } = await mintToken({ issuer: sandbox.issuer, area: 'CRD01', scope });
  const response = await fetch(`${api.line.url}${path}`, {
    headers: { authorization: `Bearer ${token}`, 'content-type': 'application/json' },
    ...(body && { method: 'POST', body: JSON.stringify(body) }),
  });
  return response.json();
};

const tablesInGlue = async (DatabaseName: string) => {
  const { TableList = [] } = await new GlueClient(as('tester')).send(new GetTablesCommand({ DatabaseName }));
  return Object.fromEntries(TableList.map((table) => [`${DatabaseName}.${table.Name}`, table.Parameters]));
};

const denials = (): string[] => moto.requests.filter((line) => line.includes('" 403 '));

/** Polls for up to five minutes, because the worker exports and publishes only once a minute. */
const waitLong = <T>(look: () => Promise<T>): Promise<T> =>
  vi.waitFor(look, { timeout: 300_000, interval: 1_000 });

describe('Lastro on the Terraform module, with IAM enforced', () => {
  beforeAll(() => (tofuMissing ? undefined : start()), 1_800_000);
  beforeEach(({ skip }) => skip(tofuMissing !== undefined, tofuMissing));
  afterAll(() => opened.disposeAsync());

  it('decides an order and delivers the result to SQS', async () => {
    const { orderKey } = await callApi('/v1/orders', 'orders:write', orderOf('alone'));
    expect(orderKey).toEqual(expect.any(String));
    await waitLong(async () =>
      expect(await callApi(`/v1/orders/${orderKey}`, 'orders:read')).toMatchObject({ verdict: 'quorum' }),
    );
    const receive = new ReceiveMessageCommand({
      QueueUrl: outputs.results_queue_url,
      MaxNumberOfMessages: 10,
    });
    await waitLong(async () => {
      const { Messages = [] } = await new SQSClient(as('tester')).send(receive);
      expect(Messages.map(({ Body }) => JSON.parse(Body))).toContainEqual(
        expect.objectContaining({ orderKey, areaId: 'CRD01' }),
      );
    });
  });

  it('archives old orders from the DynamoDB table that Terraform created', async () => {
    const dynamodb = new DynamoDBClient(as('tester'));
    const TableName = outputs.orders_table_name;
    const options = { count: 20, until: new Date('2024-01-01') };
    for (let index = 0; index < options.count; index++)
      await dynamodb.send(new PutItemCommand({ TableName, Item: sandboxOrder(index, options) }));
    await lastro('archive', 'run');
    const { Count: left } = await dynamodb.send(new ScanCommand({ TableName }));
    expect(left).toBeLessThan(options.count / 2);
    expect(await archivedOrders()).toHaveLength(options.count - left);
    expect(await tablesInGlue('ordens')).toHaveProperty(['ordens.ordens_arquivadas']);
  });

  it('erases an archived order, with the old versions of its files', async () => {
    const [first, ...others] = await archivedOrders();
    const sql = `SELECT area_id FROM ordens.ordens_arquivadas WHERE ordem_id = '${first}'`;
    const [{ area_id: area }] = await lastro('sql', sql);
    await lastro('archive', 'area', area, '--retention-months', '1');

    const result = await lastro('archive', 'erase', '--order', first, '--reference', 'LGPD-1');
    expect(result.erased).toBe(1);
    expect(result.versions).toBeGreaterThan(0);
    expect(await archivedOrders()).toEqual(others);
  });

  it('`lastro consolidate` loads JSON files from the S3 bucket that Terraform created for input files into a table listed in Glue', async () => {
    const s3 = new S3Client(as('tester'));
    for (const id of [1, 2, 3])
      await s3.send(
        new PutObjectCommand({
          Bucket: outputs.source_bucket,
          Key: `events/${id}.json`,
          Body: JSON.stringify({ id }),
        }),
      );
    expect(
      await lastro('consolidate', `s3://${outputs.source_bucket}/events`, '--table', 'exemplo.eventos'),
    ).toMatchObject({ files: 3, rows: 3 });
    expect(await tablesInGlue('exemplo')).toHaveProperty(['exemplo.eventos']);
  });

  it('publishes the gold tables to Glue after the first order, and the API can query them', async () => {
    const tables = await waitLong(async () => {
      const found = await tablesInGlue('gold');
      expect(Object.keys(found)).toEqual(
        expect.arrayContaining([
          'gold.envelopes',
          'gold.etapas_envelope',
          'gold.consultas_parceiros',
          'gold.areas',
          'gold.plataformas',
          'gold.meios_assinatura',
          'gold.status_envelope',
        ]),
      );
      return found;
    });
    expect(tables['gold.envelopes'].metadata_location).toMatch(`s3://${outputs.store_bucket}/warehouse/`);
    const query = { sql: 'SELECT area_id FROM gold.envelopes' };
    expect(JSON.stringify(await callApi('/v1/sql', 'lake:read', query))).toContain('CRD01');
  });

  it("the API and the worker get no IAM denial and log no error during this file's end-to-end scenarios", () => {
    expect(denials()).toEqual([]);
    const errors = [...api.log, ...worker.log].filter((line) => line.includes('"level":"error"'));
    // Alerts are logged as errors too, and a slow start fires some.
    expect(errors.filter((line) => !line.includes('"alertId"'))).toEqual([]);
  });

  it('IAM denies the API and worker roles any action that their policies omit', async () => {
    const { QueueUrl: otherQueue } = await new SQSClient(as('tester')).send(
      new CreateQueueCommand({ QueueName: 'another-team' }),
    );
    const source = { Bucket: outputs.source_bucket, Key: 'events/1.json' };
    for (const attempt of [
      () => new DynamoDBClient(as('api')).send(new ScanCommand({ TableName: outputs.orders_table_name })),
      () => new S3Client(as('api')).send(new GetObjectCommand(source)),
      () => new S3Client(as('worker')).send(new PutObjectCommand({ ...source, Body: '{}' })),
      () =>
        new SQSClient(as('worker')).send(new SendMessageCommand({ QueueUrl: otherQueue, MessageBody: '{}' })),
    ])
      await expect(attempt()).rejects.toMatchObject({ $metadata: { httpStatusCode: 403 } });
    // Finding these IAM denials in the AWS emulator's log also proves that the previous test would have
    // detected one there.
    await waitLong(async () => expect(denials()).toHaveLength(4));
  });
});
