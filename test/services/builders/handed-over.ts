import { mkdtemp, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import {
  CreateTableCommand,
  DescribeTableCommand,
  DynamoDBClient,
  PutItemCommand,
} from '@aws-sdk/client-dynamodb';
import { startOrdersTable } from '../../../sandbox/orders-table.ts';
import { registerWith } from '../../../src/archive/cli.ts';
import { orderStore } from '../../../src/orders/store/archived.ts';
import { parseConfig } from '../../../src/platform/config.ts';
import type { ReportMaker } from '../../../src/reports/contract.ts';
import { openReportMaker } from '../../../src/reports/rendering/open-renderer.ts';
import { parseReportRequest } from '../../../src/reports/reports.ts';
import { ageOrders } from '../../archive/desk-archive.ts';
import { openChangingDesk, representative } from './changing-desk.ts';
import { runCommand } from './command-line.ts';
import { eventually } from './desk.ts';

const TableName = 'assinaturas';

/** The attributes of an order of the bank's signature system. */
export type BankOrder = Record<string, string | undefined>;

export const bankMapping = {
  version: 2,
  key: { name: 'id', type: 'S' },
  deskOrderKey: 'envelope',
  attributes: {
    area_id: 'area',
    cliente_requisitante_id: 'cnpj',
    contrato_id: 'contrato',
    valor_centavos: 'centavos',
    status_ordem: 'status',
    data_criacao: 'criada',
    data_atualizacao: 'criada',
  },
};

/** An instant in a month, from 1 to 9, of a year whose orders are due for the archive. */
export const inMonth = (month: number): string => `2024-0${month}-15T12:00:00Z`;

const openBankTable = async (opened: AsyncDisposableStack) => {
  const { url, close } = await startOrdersTable();
  opened.defer(close);
  const credentials = { accessKeyId: 'a', secretAccessKey: 'b' };
  const client = new DynamoDBClient({ endpoint: url, region: 'us-east-1', credentials });
  opened.defer(() => client.destroy());

  await client.send(
    new CreateTableCommand({
      TableName,
      BillingMode: 'PAY_PER_REQUEST',
      KeySchema: [{ AttributeName: 'id', KeyType: 'HASH' }],
      AttributeDefinitions: [{ AttributeName: 'id', AttributeType: 'S' }],
    }),
  );
  await eventually('the table', async () => {
    const { Table } = await client.send(new DescribeTableCommand({ TableName }));
    return Table?.TableStatus === 'ACTIVE' || undefined;
  });

  const put = async (order: BankOrder): Promise<void> => {
    const entries = Object.entries(order).flatMap(([name, S]) => (S === undefined ? [] : [[name, { S }]]));
    await client.send(new PutItemCommand({ TableName, Item: Object.fromEntries(entries) }));
  };
  return { url, put };
};

/** Opens a desk whose area JUR01 ends at the quorum, beside the DynamoDB table of the bank's signature system. */
export const openHandingDesk = async () => {
  const opened = new AsyncDisposableStack();
  const table = await openBankTable(opened);
  const desk = await openChangingDesk();
  opened.defer(desk.close);

  const env = {
    LASTRO_HOME: desk.home,
    AWS_ENDPOINT_URL_DYNAMODB: table.url,
    LASTRO_ORDERS_TABLE: TableName,
    LASTRO_ORDERS_MAPPING: join(desk.home, 'mapping.json'),
    REPORT_CURRENT_ORDERS: 'dynamodb',
  };
  let maker: ReportMaker;
  const useMapping = async (mapping: object): Promise<void> => {
    await writeFile(env.LASTRO_ORDERS_MAPPING, JSON.stringify(mapping));
    maker = openReportMaker({ config: parseConfig(env), db: desk.db, store: desk.parts.orders.store });
  };
  const track = (tracksSignatures: boolean) =>
    desk.apply({ areas: [{ id: 'JUR01', name: 'Jurídico', notify: false, tracksSignatures }] });
  await useMapping(bankMapping);
  await track(false);

  /** Produces a report, and returns its file. */
  const reportFile = async (body: object, by = maker): Promise<Buffer> => {
    const { request, violations } = parseReportRequest({ format: 'json', ...body });
    if (!request) throw new Error(JSON.stringify(violations));

    const { path } = await by.produce(
      {
        request,
        viewer: { areas: ['JUR01', 'CRD01'], clients: 'all', unmasked: false, scopes: [] },
        asOf: new Date(),
      },
      { folder: await mkdtemp(join(desk.home, 'report-')), signal: new AbortController().signal },
    );
    return readFile(path);
  };

  const commands = registerWith({ orderStore, issuedReports: async () => [] });
  return {
    desk,
    useMapping,
    track,
    handOver: table.put,
    archive: (...args: string[]) => runCommand(commands, ['archive', ...args], { pool: desk.db, env }),
    age: (orderKey: string) => ageOrders(desk.db, [orderKey]),
    newCompany: async (): Promise<string> =>
      (await desk.company([representative('A', 'diretor')], [{ power: '*', allow: [{ diretor: 1 }] }])).cnpj,

    /** Decides an order in a month, and returns the order that the bank would write for it. */
    decide: async (cnpj: string, contractId: string, month: number, more: object = {}) => {
      const { orderKey } = await desk.orderFor(cnpj, { contractId, amountCents: 250, ...more });
      const criada = inMonth(month);
      await desk.db.query('UPDATE envelopes SET data_criacao = $2 WHERE envelope_id = $1', [
        orderKey,
        criada,
      ]);

      return {
        id: `ORD-${contractId}`,
        envelope: orderKey,
        area: 'JUR01',
        cnpj,
        contrato: contractId,
        status: 'concluida',
        criada,
      };
    },

    reportFile,
    report: async (body: object, by = maker): Promise<Record<string, unknown>[]> =>
      JSON.parse((await reportFile(body, by)).toString()),
    close: () => opened.disposeAsync(),
  };
};

export type HandingDesk = Awaited<ReturnType<typeof openHandingDesk>>;
