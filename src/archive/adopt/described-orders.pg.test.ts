// @module-tag slow
// @module-tag extended
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import {
  CreateTableCommand,
  DeleteItemCommand,
  DescribeTableCommand,
  DynamoDBClient,
  PutItemCommand,
} from '@aws-sdk/client-dynamodb';
import { afterAll, beforeAll, expect, it, vi } from 'vitest';
import { type OrdersStandIn, startOrdersTable } from '../../../sandbox/orders-table.ts';
import { lia, requester, rui } from '../../../test/archive/table-shapes.ts';
import { runCommand } from '../../../test/services/builders/command-line.ts';
import { type Desk, openDesk } from '../../../test/services/builders/desk.ts';
import { orderStore } from '../../orders/store/archived.ts';
import { register as reportCommands } from '../../reports/cli.ts';
import { registerWith } from '../cli.ts';

const TableName = 'contratos';
let desk: Desk;
let standIn: OrdersStandIn;
let folder: string;

const itemOf = (id: string, amount: string, isSigned: boolean) => ({
  id: { S: id },
  area: { S: 'CRD01' },
  cnpj: { S: requester },
  razao_social: { S: 'Aurora Ltda' },
  nome_documento: { S: `CCB ${id}` },
  valor_contrato: { N: amount },
  status: { S: isSigned ? 'CONCLUIDA' : 'AGUARDANDO_ASSINATURA' },
  criado_em: { S: `2024-06-0${id}T10:00:00Z` },
  signatarios: {
    S: JSON.stringify([
      { cpf: lia, nome: 'Lia Prado', email: 'lia@example.com', signedAt: '2024-06-09T10:00:00Z' },
      { cpf: rui, nome: 'Rui Reis', signedAt: isSigned ? '2024-06-09T11:00:00Z' : undefined },
    ]),
  },
  eventos: { S: JSON.stringify([{ tipo: 'CRIADA' }, { tipo: 'ASSINADA', autor: 'Lia@example.com' }]) },
});

/** Refused after Lia had signed. */
const refused = {
  ...itemOf('4', '500', false),
  razao_social: { S: 'Padaria São João S.A.' },
  status: { S: 'RECUSADA' },
  motivo: { S: 'Valor divergente' },
};

const credentials = { accessKeyId: 'a', secretAccessKey: 'b' };
const openClient = () => new DynamoDBClient({ endpoint: standIn.url, region: 'us-east-1', credentials });

beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'lastro-described-'));
  desk = await openDesk();
  standIn = await startOrdersTable();
  const client = openClient();
  await client.send(
    new CreateTableCommand({
      TableName,
      BillingMode: 'PAY_PER_REQUEST',
      KeySchema: [{ AttributeName: 'id', KeyType: 'HASH' }],
      AttributeDefinitions: [{ AttributeName: 'id', AttributeType: 'S' }],
    }),
  );
  const describeTable = new DescribeTableCommand({ TableName });
  await vi.waitUntil(async () => (await client.send(describeTable)).Table?.TableStatus === 'ACTIVE', 30_000);

  for (const Item of [
    itemOf('1', '15000.5', true),
    itemOf('2', '19000', true),
    itemOf('3', '0.07', false),
    refused,
  ])
    await client.send(new PutItemCommand({ TableName, Item }));
  client.destroy();
});

afterAll(async () => {
  await standIn.close();
  await desk.close();
  await rm(folder, { recursive: true, force: true });
});

const lastro = (args: string[], env: NodeJS.ProcessEnv = {}) =>
  runCommand(
    args[0] === 'report' ? reportCommands : registerWith({ orderStore, issuedReports: async () => [] }),
    args,
    {
      pool: desk.db,
      env: { LASTRO_HOME: desk.home, AWS_ENDPOINT_URL_DYNAMODB: standIn.url, ...env },
    },
  );

const report = async (args: string[], env?: NodeJS.ProcessEnv) => {
  const out = join(folder, 'report.json');
  const options = ['--purpose', 'Conferência', '--out', out, '--force'];
  const { stdout } = await lastro(['report', 'new', ...args, ...options], env);
  return { stdout, rows: JSON.parse(await readFile(out, 'utf8')) as Record<string, unknown>[] };
};

it('reports the amounts, companies and signatures of a table in reais, and says which orders it omits', async () => {
  const [proposed, inCents] = [join(folder, 'proposed.json'), join(folder, 'cents.json')];
  const table = { LASTRO_ORDERS_TABLE: TableName, LASTRO_ORDERS_MAPPING: proposed };
  const adopted = await lastro(['archive', 'adopt', TableName, '--out', proposed]);
  expect(adopted.stdout).toMatch(/Empresa +Aurora Ltda\n.*\n +Contrato +-\n.*\n +Valor +R\$ 15\.000,50\n/);

  const mapping = JSON.parse(await readFile(proposed, 'utf8'));
  const attributes = { ...mapping.attributes, valor_reais: null, valor_centavos: 'valor_contrato' };
  await writeFile(inCents, JSON.stringify({ ...mapping, attributes }));
  const tried = await lastro(['archive', 'adopt', TableName, '--mapping', inCents]);
  const wrongUnit = /not a whole number of cents in \d order.*map it as valor_reais/;
  const mistaken = lastro(['archive', 'run'], { ...table, LASTRO_ORDERS_MAPPING: inCents });
  await expect(mistaken).rejects.toThrow(wrongUnit);
  expect(tried.stdout).toMatch(wrongUnit);

  await lastro(['archive', 'run'], table);
  const archived = await report(['orders-overview']);
  const signed = { empresa: 'Aurora Ltda', assinaturas: '2 de 2', falta_assinar: null };
  expect(archived.stdout).toMatch(/omits .*still in DynamoDB.*REPORT_CURRENT_ORDERS=dynamodb/);
  expect(archived.rows).toMatchObject([
    { ato: 'CCB 4', situacao: 'Recusada', motivo: 'Valor divergente' },
    { ...signed, ato: 'CCB 2', valor_centavos: 1_900_000 },
    { ...signed, ato: 'CCB 1', valor_centavos: 1_500_050 },
  ]);

  // The desk's worker lacks the setting, and the file above is recent enough to be reused.
  const live = { ...table, REPORT_CURRENT_ORDERS: 'dynamodb' };
  const all = await report(['orders-overview'], live);
  expect(all.stdout).not.toContain('omits');
  expect(all.rows).toHaveLength(4);
  expect(all.rows[1]).toMatchObject({ valor_centavos: 7, assinaturas: '1 de 2', falta_assinar: 'Rui Reis' });

  const own = await report(['client-orders', '--param', `clientId=${requester}`]);
  expect(own.rows[0]).toMatchObject({ signatarios: ['Lia Prado', 'Rui Reis'] });
  const events = await report(['participant-events', '--param', `participantId=${lia}`]);
  expect(events.rows).toHaveLength(3);
});

// These read the orders that the first test archived, and the open one that it left in DynamoDB.
const withOpenOrders = () => ({
  LASTRO_ORDERS_TABLE: TableName,
  LASTRO_ORDERS_MAPPING: join(folder, 'proposed.json'),
  REPORT_CURRENT_ORDERS: 'dynamodb',
});

it('says who signed, in every state', async () => {
  const assinaram = [['Lia Prado', 'Rui Reis'], ['Lia Prado', 'Rui Reis'], ['Lia Prado'], ['Lia Prado']];
  const states = ['assinada', 'assinada', 'aguardando_assinaturas', 'recusada'];

  const own = await report(['client-orders', '--param', `clientId=${requester}`], withOpenOrders());
  const his = await report(['participant-orders', '--param', `participantId=${rui}`], withOpenOrders());

  expect(own.rows.map((row) => row.assinaram)).toEqual(assinaram);
  expect(his.rows.map((row) => row.assinaram)).toEqual(assinaram);
  expect(his.rows.map((row) => row.situacao_assinatura)).toEqual(states);
});

it.each([
  [['state=awaiting_signatures'], ['3']],
  [['signingState=signed'], ['2', '1']],
  [['state=on_hold'], []],
  [['q=joao padar sa'], ['4']],
  [['q=rora'], []],
  [["q=d'água (x"], []],
  [['q=Rui', 'state=refused'], ['4']],
  [
    [`q=${lia}`, 'state=signed'],
    ['2', '1'],
  ],
  [[`q=${requester.slice(0, 8)}`], ['4', '3', '2', '1']],
  [['q=Aurora', 'source=desk'], []],
])('the overview with %j finds the orders %j from DynamoDB', async (parameters, ids) => {
  const flags = parameters.flatMap((each) => ['--param', each]);
  const { rows } = await report(['orders-overview', ...flags], withOpenOrders());

  expect(rows.map((row) => row.ordem_id)).toEqual(ids);
});

it('a list of pending orders says so if it did not read DynamoDB', async () => {
  const { stdout } = await report(['orders-overview', '--param', 'state=awaiting_signatures']);

  expect(stdout).toMatch(/omits .*still in DynamoDB/);
});

it('a mapping that takes reais for cents does not change the archived amounts', async () => {
  const client = openClient();
  await client.send(new DeleteItemCommand({ TableName, Key: { id: { S: '3' } } }));
  client.destroy();

  const inCents = { LASTRO_ORDERS_TABLE: TableName, LASTRO_ORDERS_MAPPING: join(folder, 'cents.json') };
  await expect(lastro(['archive', 'run'], inCents)).rejects.toThrow('map it as valor_reais');
  expect((await report(['orders-overview'])).rows.at(-1)).toMatchObject({ valor_centavos: 1_500_050 });
});
