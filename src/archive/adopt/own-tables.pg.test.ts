// @module-tag slow
// @module-tag extended

import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import {
  CreateTableCommand,
  DescribeTableCommand,
  DynamoDBClient,
  PutItemCommand,
  type PutItemCommandInput,
  ScanCommand,
} from '@aws-sdk/client-dynamodb';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { type OrdersStandIn, startOrdersTable } from '../../../sandbox/orders-table.ts';
import { itemOf, lia, requester, type TableShape, tableShapes } from '../../../test/archive/table-shapes.ts';
import { archivedRows, endRetention } from '../../../test/archive/test-archive.ts';
import { runCommand } from '../../../test/services/builders/command-line.ts';
import { type TestDatabase, testDatabase } from '../../../test/services/servers/postgres.ts';
import { openConfiguredLake, openFileCache } from '../../lake/lake.ts';
import { orderStore } from '../../orders/store/archived.ts';
import { parseConfig } from '../../platform/config.ts';
import type { ProduceDeps } from '../../reports/contract.ts';
import { reportKinds } from '../../reports/kinds/kinds.ts';
import { produceReport } from '../../reports/rendering/render.ts';
import { registerWith } from '../cli.ts';
import { attributeKeys } from '../mapping/mapping.ts';
import type { Adoption } from './assess.ts';

let database: TestDatabase;
let standIn: OrdersStandIn;
let client: DynamoDBClient;
let folder: string;
let reading: ProduceDeps;

const endAllRetention = async (): Promise<void> =>
  endRetention(database.pool, ...new Set((await archivedRows(reading.lake)).map((row) => row.area_id)));

beforeAll(async () => {
  database = await testDatabase();
  folder = await mkdtemp(join(tmpdir(), 'lastro-own-tables-'));
  standIn = await startOrdersTable();
  const credentials = { accessKeyId: 'a', secretAccessKey: 'b' };
  client = new DynamoDBClient({ endpoint: standIn.url, region: 'us-east-1', credentials });

  const { lake } = await openConfiguredLake({
    config: parseConfig({ LASTRO_HOME: folder }),
    pool: database.pool,
  });
  reading = { lake, files: await openFileCache({ store: lake.store, folder: join(folder, 'cache') }) };
});

afterAll(async () => {
  client.destroy();
  await standIn.close();
  await database.drop();
  await rm(folder, { recursive: true, force: true });
});

/** Creates a table whose orders have the ids `NAME-0`, `NAME-1`… */
const createTable = async (TableName: string, { keys, item }: TableShape, orders = 1): Promise<void> => {
  await client.send(
    new CreateTableCommand({
      TableName,
      BillingMode: 'PAY_PER_REQUEST',
      KeySchema: keys.map((AttributeName, at) => ({ AttributeName, KeyType: at === 0 ? 'HASH' : 'RANGE' })),
      AttributeDefinitions: keys.map((AttributeName) => ({ AttributeName, AttributeType: 'S' })),
    }),
  );
  const describeTable = new DescribeTableCommand({ TableName });
  await vi.waitUntil(async () => (await client.send(describeTable)).Table?.TableStatus === 'ACTIVE', 30_000);

  for (let at = 0; at < orders; at++) {
    const Item = item(`${TableName}-${at}`) as PutItemCommandInput['Item'];
    await client.send(new PutItemCommand({ TableName, Item }));
  }
};

const lastro = (table: string, args: string[], mapping?: string) =>
  runCommand(registerWith({ orderStore, issuedReports: async () => [] }), ['archive', ...args], {
    pool: database.pool,
    env: {
      LASTRO_HOME: folder,
      AWS_ENDPOINT_URL_DYNAMODB: standIn.url,
      LASTRO_ORDERS_TABLE: table,
      ...(mapping && { LASTRO_ORDERS_MAPPING: mapping }),
    },
  });

const adopt = async (table: string): Promise<{ file: string; adoption: Adoption }> => {
  const file = join(folder, `${table}.json`);
  const { stdout } = await lastro(table, ['adopt', table, '--out', file, '--json']);
  return { file, adoption: JSON.parse(stdout) as Adoption };
};

/** The rows of one order in a report kind; for the participants' kinds, Lia's. */
const reportRows = async (kind: string, orderId: string): Promise<Record<string, unknown>[]> => {
  const known = {
    areaId: 'CRD01',
    contractId: 'CT-1',
    clientId: requester,
    requesterId: requester,
    participantId: lia,
    orderId,
  };
  const names = reportKinds.find(({ name }) => name === kind)?.parameters.map(({ name }) => name) ?? [];
  const parameters = Object.fromEntries(
    Object.entries(known).filter(([key]) => names.some((name) => name === key)),
  );
  const { path } = await produceReport(
    reading,
    {
      request: { kind, parameters, status: 'concluida', format: 'json', options: {} },
      viewer: { areas: 'all', clients: 'all', unmasked: true, scopes: ['admin'] },
      asOf: new Date(),
    },
    { folder: await mkdtemp(join(folder, 'report-')), signal: new AbortController().signal },
  );

  const rows = JSON.parse(await readFile(path, 'utf8')) as Record<string, unknown>[];
  return rows.filter((row) => (row.ordem_id ?? orderId) === orderId);
};

const listRows = {
  'order-participants': 2,
  'order-rules': 2,
  'order-notifications': 2,
  'order-events': 3,
  'participant-events': 2,
};

const expectEveryKind = async (orderId: string): Promise<void> => {
  const counts: Record<string, number> = {};
  for (const { name } of reportKinds) counts[name] = (await reportRows(name, orderId)).length;

  expect(counts).toEqual({ ...Object.fromEntries(reportKinds.map(({ name }) => [name, 1])), ...listRows });
  expect(JSON.stringify(await reportRows('participant-metadata', orderId))).toContain('Lia Prado');
  const [metadata] = await reportRows('order-metadata', orderId);
  expect(metadata).toMatchObject({
    data_criacao: '2024-06-09T07:00:00-03:00',
    metadados: { produto: 'giro' },
  });
  expect(JSON.stringify(metadata)).not.toContain('_original');
};

/** An envelope of a signing service. The second of them was declined, and the last two have not ended. */
const envelopes: TableShape = {
  keys: ['envelopeId'],
  item: (envelopeId) => {
    const status = ['voided', 'declined', 'sent', 'on_ice'][Number(envelopeId.at(-1))] ?? '';
    const fields = [
      { name: 'Agencia', value: '0017' },
      { name: 'CPF', value: '111.444.777-35' },
    ];
    return itemOf({
      envelopeId,
      status,
      area: 'CRD01',
      createdDateTime: '2024-06-09T10:00:00Z',
      ...(status === 'voided' && { voidedReason: 'Reemitido' }),
      customFields: { textCustomFields: status === 'voided' ? fields : fields.toReversed() },
      signers: [
        { recipientId: '1', email: 'ana@example.com' },
        {
          recipientId: '2',
          email: 'ivo@example.com',
          ...(status === 'declined' && { declinedReason: 'Taxa errada' }),
        },
      ],
    });
  },
};

describe("a bank's own table", () => {
  it.each(['columnsAsText', 'singleTable', 'payloadAsText', 'keyedMaps'] as const)(
    'of the design %s answers every report kind with the proposed mapping, and gets its items back',
    async (table) => {
      await createTable(table, tableShapes[table]);
      const { file, adoption } = await adopt(table);
      const run = await lastro(table, ['run', '--json'], file);

      expect(Object.keys(adoption.example?.rows ?? {}).sort()).toEqual(
        reportKinds.map(({ name }) => name).sort(),
      );
      expect(adoption.example?.rows).toMatchObject({ 'order-events': 3, 'order-participants': 2 });
      expect(Object.keys(JSON.parse(await readFile(file, 'utf8')).attributes)).toEqual(attributeKeys);
      expect(JSON.parse(run.stdout)).toMatchObject({ archived: 1, removed: 1 });
      expect(run.stderr).not.toContain('no rows');
      await expectEveryKind(`${table}-0`);

      await lastro(table, ['restore', '--order', `${table}-0`], file);
      const { Items } = await client.send(new ScanCommand({ TableName: table }));
      expect(Items).toEqual([tableShapes[table].item(`${table}-0`)]);
    },
  );

  it("needs no mapping if its attributes are named like the archive's columns", async () => {
    await createTable('native', tableShapes.columnsNative);
    const { adoption } = await adopt('native');
    await lastro('native', ['run']);

    expect(adoption.notes).toContainEqual(expect.stringContaining('without a mapping'));
    await expectEveryKind('native-0');
  });

  it('names once why no order could be read, and suggests adopt', async () => {
    await createTable('undated', tableShapes.columnsAsText, 25);
    const { stderr } = await lastro('undated', ['run']);

    expect(stderr.match(/data_atualizacao is missing/g)).toHaveLength(1);
    expect(stderr).toContain('25 orders were skipped');
    expect(stderr).toContain('lastro archive adopt undated');
  });

  it('is told which kinds are empty, and a corrected mapping fills them for archived orders', async () => {
    const [table, orderId] = ['corrected', 'corrected-0'];
    await createTable(table, tableShapes.singleTable, 2);
    const { file, adoption } = await adopt(table);
    const { mapping } = adoption;
    const first = join(folder, 'first.json');
    const attributes = { ...mapping.attributes, participantes: null, regras: null };
    await writeFile(first, JSON.stringify({ ...mapping, attributes }));

    const tried = await lastro(table, ['adopt', table, '--mapping', first]);
    const { stderr } = await lastro(table, ['run'], first);
    const receipt = join(folder, 'receipt.json');
    await lastro(table, ['receipt', orderId, '--out', receipt], first);
    expect(tried.stdout).toMatch(/unmapped attributes.*signers, signingPolicies/);
    expect(tried.stdout + tried.stderr).toMatch(
      /has rows in participant-orders, order-participants, order-rules/,
    );
    expect(stderr).not.toContain('order-rules');
    expect(await reportRows('order-rules', orderId)).toEqual([]);

    const remapped = async (): Promise<number> =>
      JSON.parse((await lastro(table, ['run', '--json'], file)).stdout).remapped;
    expect([await remapped(), await remapped()]).toEqual([2, 0]);
    await expectEveryKind(orderId);

    const [keys, item] = [join(folder, 'public-keys.json'), join(folder, 'item.json')];
    await writeFile(keys, (await lastro(table, ['keys'], file)).stdout);
    await writeFile(item, JSON.stringify({ Item: tableShapes.singleTable.item(orderId) }));
    expect((await lastro(table, ['verify', receipt, '--keys', keys, '--item', item])).stdout).toContain(
      orderId,
    );
    expect((await lastro(table, ['restore', '--order', orderId], file)).stdout).toBe('1 restored\n');
  });

  it('with values inside lists is archived as proposed, is then quiet, and has its customer erased', async () => {
    await createTable('envelopes', envelopes, 4);
    const { file, adoption } = await adopt('envelopes');
    const rows = async () =>
      (await archivedRows(reading.lake)).filter((row) => row.ordem_id.startsWith('envelopes'));
    await lastro('envelopes', ['run'], file);

    expect(adoption.mapping.statuses).toEqual({
      voided: 'cancelada',
      declined: 'recusada',
      sent: 'em_assinatura',
    });
    const ids = {
      cliente_requisitante_id: '11144477735',
      cliente_participante_id: ['ana@example.com', 'ivo@example.com'],
    };
    expect(await rows()).toMatchObject([ids, ids]);
    for (const reason of ['Reemitido', 'Taxa errada'])
      expect((await rows()).map((row) => row.metadados_ordem).join()).toContain(
        `"motivo_encerramento":"${reason}"`,
      );

    const again = await lastro('envelopes', ['run'], file);
    expect(again.stdout).toContain('1 open, 1 in an unknown status');
    expect(again.stderr).toBe('');
    expect((await lastro('envelopes', ['plan'], file)).stderr).toBe('');

    await endAllRetention();
    await lastro('envelopes', ['erase', '--client', '11144477735', '--reference', 'LGPD-2'], file);
    expect(JSON.stringify(await rows())).not.toMatch(/444\.?777/);
  });

  it("erases a participant from every copy of their entry, whatever the table's design", async () => {
    await createTable('erased', tableShapes.payloadAsText);
    const { file } = await adopt('erased');
    await lastro('erased', ['run'], file);
    await endAllRetention();
    await lastro('erased', ['erase', '--client', lia, '--reference', 'LGPD-1'], file);

    const stored = JSON.stringify(await archivedRows(reading.lake));
    expect(stored).toContain('Rui Reis');
    expect(stored).not.toMatch(new RegExp(`Lia Prado|${lia}`));
  });
});
