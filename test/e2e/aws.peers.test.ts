import { CreateBucketCommand, S3Client } from '@aws-sdk/client-s3';
import {
  CreateQueueCommand,
  GetQueueAttributesCommand,
  ReceiveMessageCommand,
  SQSClient,
} from '@aws-sdk/client-sqs';
import type pg from 'pg';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { register as registerSecrets } from '../../src/entry/commands/secrets.ts';
import { glueCatalog } from '../../src/lake/catalog/glue.ts';
import { parseTableName } from '../../src/lake/iceberg/catalog.ts';
import { parseConfig } from '../../src/platform/config.ts';
import { openSqs } from '../../src/platform/messaging/sqs.ts';
import { openStore } from '../../src/platform/store/open-store.ts';
import { runCommand } from '../services/builders/command-line.ts';
import { eventually } from '../services/builders/desk.ts';
import { type AwsEmulator, startAws } from '../services/servers/aws.ts';
import { openMemoryStore } from '../services/servers/memory-store.ts';
import { describeStore } from '../services/suites/store-suite.ts';

let aws: AwsEmulator;
// The first run on a machine installs the emulator.
beforeAll(async () => {
  process.env['AWS_ACCESS_KEY_ID'] ??= 'test';
  process.env['AWS_SECRET_ACCESS_KEY'] ??= 'test';
  aws = await startAws();
}, 900_000);
afterAll(() => aws?.close());

describeStore({
  name: 'S3 (MiniStack)',
  open: async () => {
    const client = new S3Client({ ...aws, forcePathStyle: true });
    await client.send(new CreateBucketCommand({ Bucket: 'lastro-store' }));
    client.destroy();
    return { opened: await openStore('s3://lastro-store/some/prefix', { s3: aws }), end: async () => {} };
  },
});

it("Glue updates a table's metadata pointer only if the writer has the current version", async () => {
  const catalog = glueCatalog(aws);
  const table = parseTableName('gold.envelopes');
  expect(await catalog.swap(table, { from: null, to: 's3://x/1' })).toBe('done');
  const first = await catalog.load(table);
  const writers = await Promise.all(
    ['s3://x/2', 's3://x/3'].map((to) => catalog.swap(table, { from: first, to })),
  );
  expect(writers.sort()).toEqual(['conflict', 'done']);
  expect(await catalog.swap(table, { from: first, to: 's3://x/4' })).toBe('conflict');
  catalog.close();
});

it("an installation's secrets round-trip through Secrets Manager as valid settings", async () => {
  const { stdout } = await runCommand(registerSecrets, ['secrets', 'new', '--json'], { pool: {} as pg.Pool });
  const name = 'lastro/settings';
  await aws.call('secretsmanager.CreateSecret', { Name: name, SecretString: stdout });
  const { SecretString } = await aws.call('secretsmanager.GetSecretValue', { SecretId: name });
  const settings = JSON.parse(String(SecretString)) as Record<string, string>;
  expect(parseConfig(settings)).toMatchObject({ WEBHOOK_SECRET: settings['WEBHOOK_SECRET'] });
});

describe('result delivery through SQS and EventBridge', () => {
  it("enqueues an order's result once, and routes it only to the queue of the bank department (area) that owns the order", async () => {
    const client = new SQSClient(aws);
    const createQueue = async (name: string, Attributes = {}): Promise<{ url: string; arn: string }> => {
      const { QueueUrl: url = '' } = await client.send(
        new CreateQueueCommand({ QueueName: name, Attributes }),
      );
      const asked = new GetQueueAttributesCommand({ QueueUrl: url, AttributeNames: ['QueueArn'] });
      return { url, arn: (await client.send(asked)).Attributes?.['QueueArn'] ?? '' };
    };
    const receive = async (QueueUrl: string): Promise<string[]> => {
      const asked = new ReceiveMessageCommand({ QueueUrl, MaxNumberOfMessages: 10, VisibilityTimeout: 0 });
      return ((await client.send(asked)).Messages ?? []).map(({ Body = '' }) => Body);
    };
    const results = await createQueue('results.fifo', { FifoQueue: 'true' });
    const areas = await Promise.all(
      ['CRD01', 'CMB02'].map(async (area) => {
        const queue = await createQueue(area);
        const pattern = { source: ['lastro'], detail: { areaId: [area] } };
        await aws.call('AWSEvents.PutRule', { Name: area, EventPattern: JSON.stringify(pattern) });
        await aws.call('AWSEvents.PutTargets', { Rule: area, Targets: [{ Id: area, Arn: queue.arn }] });
        return queue;
      }),
    );
    const sqs = openSqs({ ...aws, store: openMemoryStore().store });
    const body = JSON.stringify({ type: 'order.decided', id: 'msg_1', orderKey: 'ord_1', areaId: 'CRD01' });
    const message = { id: 'msg_1', orderKey: 'ord_1', body, at: new Date() };
    await sqs.send(results.url, message);
    await sqs.send(results.url, message);
    sqs.close();
    expect(await receive(results.url)).toEqual([body]);

    // Forward the SQS message to EventBridge, as the EventBridge pipe in infra/terraform/events.tf does.
    const entry = { Source: 'lastro', DetailType: 'order.decided', Detail: body };
    await aws.call('AWSEvents.PutEvents', { Entries: [entry] });
    const [own = '', others = ''] = areas.map(({ url }) => url);
    const [event] = await eventually('the event', async () => {
      const events = await receive(own);
      return events.length > 0 ? events : undefined;
    });
    expect(JSON.parse(event ?? '')).toMatchObject({ source: 'lastro', detail: JSON.parse(body) });
    expect(await receive(others)).toEqual([]);
    client.destroy();
  });
});
