// A table of orders as a Java service writes it, with its own attribute names and with documents as numbers.

import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type AttributeValue, DynamoDBClient, PutItemCommand, paginateScan } from '@aws-sdk/client-dynamodb';
import { registerWith } from '../../src/archive/cli.ts';
import { openConfiguredLake, openEngine } from '../../src/lake/lake.ts';
import { orderStore } from '../../src/orders/store/archived.ts';
import { parseConfig } from '../../src/platform/config.ts';
import type { ReportRequest, ReportViewer } from '../../src/reports/contract.ts';
import { openReportMaker } from '../../src/reports/rendering/open-renderer.ts';
import { runCommand } from '../services/builders/command-line.ts';
import { testDatabase } from '../services/servers/postgres.ts';
import { startKeyedTables } from './keyed-tables.ts';

export type Json = string | number | readonly Json[] | JsonMap;
export type JsonMap = { readonly [name: string]: Json };

export const javaMapping = {
  version: 2,
  key: { name: 'id', type: 'S' },
  attributes: {
    area_id: 'area',
    cliente_requisitante_id: 'customer.document',
    nome_requisitante: 'customer.name',
    data_criacao: 'createdAt',
    data_atualizacao: 'updatedAt',
    status_ordem: 'status',
    contrato_id: 'contract',
    valor_reais: 'amount',
    participantes: 'signers',
    logs_eventos: 'events',
    versao: 'version',
  },
  participant: { cliente_participante_id: 'document', nome: 'name', papel: 'role', assinou: 'signedAt' },
  statuses: { SIGNED: 'concluida', CANCELLED: 'cancelada', EXPIRED: 'expirada', PENDING: 'pendente' },
};

const wireOf = (value: Json): AttributeValue => {
  if (typeof value !== 'object') {
    return typeof value === 'number' ? { N: String(value) } : { S: value };
  }
  return Array.isArray(value)
    ? { L: value.map(wireOf) }
    : { M: Object.fromEntries(Object.entries(value).map(([name, member]) => [name, wireOf(member)])) };
};

const plainOf = ({ S, N, L, M = {} }: AttributeValue): Json =>
  S ??
  (N
    ? Number(N)
    : (L?.map(plainOf) ??
      Object.fromEntries(Object.entries(M).map(([name, member]) => [name, plainOf(member)]))));

type ReportOptions = Partial<ReportViewer> &
  Partial<Pick<ReportRequest, 'from' | 'to' | 'format'>> & { withLive?: boolean };

/** Starts an empty table `pedidos`, with the archive's commands, reports and SQL over it. */
export const openJavaOrders = async () => {
  const database = await testDatabase();
  const { pool } = database;
  const tables = await startKeyedTables();
  await tables.create('pedidos', ['id'], []);
  const client = new DynamoDBClient(tables.connection);
  const home = await mkdtemp(join(tmpdir(), 'lastro-java-orders-'));
  const env = {
    LASTRO_HOME: home,
    AWS_ENDPOINT_URL_DYNAMODB: tables.connection.endpoint,
    LASTRO_ORDERS_TABLE: 'pedidos',
    LASTRO_ORDERS_MAPPING: join(home, 'mapping.json'),
  };
  const config = parseConfig(env);
  const opened = await openConfiguredLake({ config, pool });

  const map = (change: object = {}, attributes: object = {}): Promise<void> =>
    writeFile(
      env.LASTRO_ORDERS_MAPPING,
      JSON.stringify({ ...javaMapping, ...change, attributes: { ...javaMapping.attributes, ...attributes } }),
    );
  await map();

  const [archived, withLive] = ['off', 'dynamodb'].map((source) =>
    openReportMaker({
      config: parseConfig({ ...env, REPORT_CURRENT_ORDERS: source }),
      db: pool,
      store: opened.lake.store,
    }),
  );

  const produce = async (kind: string, parameters: object, options: ReportOptions = {}) => {
    const { withLive: isLive, format = 'json', from, to, ...rights } = options;
    const maker = isLive ? withLive : archived;
    if (!maker) throw new Error('expected a report maker');

    return maker.produce(
      {
        request: { kind, parameters, from, to, format, options: {} },
        viewer: { areas: 'all', clients: 'all', unmasked: false, scopes: [], ...rights },
        asOf: new Date(),
      },
      { folder: await mkdtemp(join(home, 'report-')), signal: new AbortController().signal },
    );
  };

  return {
    pool,
    home,
    env,
    lake: opened.lake,
    map,
    produce,
    report: async (...request: Parameters<typeof produce>): Promise<Record<string, unknown>[]> =>
      JSON.parse(await readFile((await produce(...request)).path, 'utf8')),
    archive: (...args: string[]) =>
      runCommand(registerWith({ orderStore, issuedReports: async () => [] }), ['archive', ...args], {
        pool,
        env,
      }),
    sql: async (text: string) => {
      const engine = await openEngine({ lake: async () => opened.lake, config });
      try {
        return (await Array.fromAsync(engine.query(text))).flatMap(({ rows }) => rows);
      } finally {
        await engine.close();
      }
    },
    put: async (...items: readonly JsonMap[]): Promise<void> => {
      for (const item of items) {
        await client.send(new PutItemCommand({ TableName: 'pedidos', Item: wireOf(item).M }));
      }
    },
    /** The table's items, by id. */
    items: async (): Promise<Record<string, Json>> => {
      const pages = await Array.fromAsync(paginateScan({ client }, { TableName: 'pedidos' }));
      return Object.fromEntries(
        pages.flatMap(({ Items = [] }) => Items.map((M) => [M.id?.S, plainOf({ M })])),
      );
    },
    close: async (): Promise<void> => {
      client.destroy();
      await opened.close();
      await tables.close();
      await database.drop();
      await rm(home, { recursive: true, force: true });
    },
  };
};

export type JavaOrders = Awaited<ReturnType<typeof openJavaOrders>>;
