// @module-tag slow

import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import {
  CreateTableCommand,
  DescribeTableCommand,
  DynamoDBClient,
  PutItemCommand,
  ScanCommand,
} from '@aws-sdk/client-dynamodb';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { type OrdersStandIn, startOrdersTable } from '../../../sandbox/orders-table.ts';
import { endRetention } from '../../../test/archive/test-archive.ts';
import { type CommandRun, runCommand } from '../../../test/services/builders/command-line.ts';
import { type TestDatabase, testDatabase } from '../../../test/services/servers/postgres.ts';
import { register } from '../../entry/commands/archive.ts';
import { registerHold } from '../../privacy/privacy.ts';

let database: TestDatabase;
let standIn: OrdersStandIn;
let client: DynamoDBClient;
let folder: string;

beforeEach(async () => {
  database = await testDatabase();
  folder = await mkdtemp(join(tmpdir(), 'lastro-restore-'));
  standIn = await startOrdersTable();
  client = new DynamoDBClient({
    endpoint: standIn.url,
    region: 'us-east-1',
    credentials: { accessKeyId: 'a', secretAccessKey: 'b' },
  });
});
afterEach(async () => {
  client.destroy();
  await standIn.close();
  await database.drop();
  await rm(folder, { recursive: true, force: true });
});

const archive = (table: string, ...args: string[]): Promise<CommandRun> =>
  runCommand(register, ['archive', '--table', table, ...args], {
    pool: database.pool,
    env: { LASTRO_HOME: folder, AWS_ENDPOINT_URL_DYNAMODB: standIn.url },
  });

const hold = (...args: string[]): Promise<CommandRun> =>
  runCommand(registerHold, ['hold', ...args], { pool: database.pool, env: { LASTRO_HOME: folder } });

const createTable = async (TableName: string): Promise<void> => {
  await client.send(
    new CreateTableCommand({
      TableName,
      BillingMode: 'PAY_PER_REQUEST',
      KeySchema: [{ AttributeName: 'ordem_id', KeyType: 'HASH' }],
      AttributeDefinitions: [{ AttributeName: 'ordem_id', AttributeType: 'S' }],
    }),
  );
  const status = async () => (await client.send(new DescribeTableCommand({ TableName }))).Table?.TableStatus;
  await expect.poll(status).toBe('ACTIVE');
};

/** Writes orders, given as their versions by id, and archives them. */
const archiveOrders = async (
  table: string,
  versions: Record<string, number>,
  area = 'CRD01',
): Promise<void> => {
  for (const [id, version] of Object.entries(versions)) {
    const Item = {
      ordem_id: { S: id },
      area_id: { S: area },
      cliente_requisitante_id: { S: 'ana' },
      data_criacao: { S: '2024-05-06T07:08:09.010Z' },
      data_atualizacao: { S: '2024-05-07T00:00:00.000Z' },
      status_ordem: { S: 'concluida' },
      versao: { N: String(version) },
    };
    await client.send(new PutItemCommand({ TableName: table, Item }));
  }
  await archive(table, 'run');
  expect(await versionsIn(table)).toEqual({});
};

const versionsIn = async (TableName: string): Promise<Record<string, number>> => {
  const { Items = [] } = await client.send(new ScanCommand({ TableName }));
  return Object.fromEntries(Items.map(({ ordem_id, versao }) => [ordem_id?.S, Number(versao?.N)]));
};

const archiveTwoTables = async (): Promise<void> => {
  for (const table of ['first', 'second']) await createTable(table);
  await archiveOrders('second', { b1: 1, both: 1 });
  await archiveOrders('first', { a1: 1, both: 2 });
};

it('restores only the order versions archived from the target DynamoDB table, and reports orders archived from other tables', async () => {
  await archiveTwoTables();
  await archiveOrders('second', { a1: 7 }, 'CRD02');
  const { stdout, stderr } = await archive('second', 'restore', '--area', 'CRD01', '--json');
  expect(await versionsIn('second')).toEqual({ b1: 1, both: 1 });
  expect(JSON.parse(stdout)).toEqual({ restored: 2, 'of another table': 1 });
  expect(stderr).toContain('1 order archived from table first was left out; --from-table first restores it');
});

it('restores the orders archived from two different DynamoDB tables into a new, empty DynamoDB table', async () => {
  await archiveTwoTables();
  await createTable('empty');
  await archive('empty', 'restore', '--area', 'CRD01');
  expect(await versionsIn('empty')).toEqual({ a1: 1, b1: 1, both: 2 });
});

it('`archive restore --from-table` restores the orders archived from one DynamoDB table into another, and rejects an unknown table name', async () => {
  await archiveTwoTables();
  await expect(archive('second', 'restore', '--area', 'CRD01', '--from-table', 'frist')).rejects.toThrow(
    'expected an archived table (first, second), found frist',
  );
  await archive('second', 'restore', '--area', 'CRD01', '--from-table', 'first');
  expect(await versionsIn('second')).toEqual({ a1: 1, both: 2 });
});

it('restores an order requested by id even if it was archived from a different DynamoDB table, and prints a warning', async () => {
  await archiveTwoTables();
  const { stderr } = await archive('second', 'restore', '--order', 'a1', '--order', 'both');
  expect(await versionsIn('second')).toEqual({ a1: 1, both: 1 });
  expect(stderr).toBe('a1: archived from table first, not from second\n');
});

it("restores each order's newest archived version into both a DynamoDB table and its copy, even if the copy archived an older version later", async () => {
  for (const table of ['first', 'copy']) await createTable(table);
  await archiveOrders('first', { o1: 1, o2: 1 });
  await archiveOrders('first', { o2: 2 });
  await archiveOrders('copy', { o1: 1 });
  for (const table of ['first', 'copy']) {
    await archive(table, 'restore', '--area', 'CRD01');
    expect(await versionsIn(table)).toEqual({ o1: 1, o2: 2 });
  }
});

it('a legal hold on an archived order keeps it from an erasure', async () => {
  await createTable('first');
  await archiveOrders('first', { 'OA-1': 1 });

  await hold('OA-1', '--reason', 'Processo 123');
  const { stdout } = await archive('first', 'erase', '--order', 'OA-1', '--reference', 'LGPD-1');
  expect(stdout).toMatch(/OA-1 .* is kept during the hold: .*legal hold on the order.*nothing was erased/s);
});

it('shows an order that an erasure anonymised, and says why it has no receipt and cannot be restored', async () => {
  await createTable('first');
  await archiveOrders('first', { kept: 1, gone: 1 });
  await endRetention(database.pool, 'CRD01');
  await archive('first', 'erase', '--order', 'kept', '--anonymise', '--reference', 'LGPD-1');
  await archive('first', 'erase', '--order', 'gone', '--reference', 'LGPD-2');

  const shown = await archive('first', 'show', 'kept');
  expect(JSON.parse(shown.stdout)).toMatchObject({
    ordem_id: 'kept',
    cliente_requisitante_id: 'anonimizado',
  });
  expect(shown.stderr).toContain('an erasure anonymised');

  await expect(archive('first', 'receipt', 'kept')).rejects.toThrow('is archived, but an erasure anonymised');
  expect((await hold('kept', '--reason', 'Processo 1')).stdout).toContain('order kept');
  const { stderr, exitCode } = await archive('first', 'restore', '--order', 'kept', '--order', 'gone');
  expect(exitCode).toBe(1);
  expect(stderr).toMatch(/^kept: cannot be restored, because an erasure.*\ngone: not archived\n$/);
  expect(await versionsIn('first')).toEqual({});
  await expect(archive('first', 'show', 'gone')).rejects.toThrow('is not in the archive');
});
