// @module-tag slow
import { execFileSync } from 'node:child_process';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { type KeyedTables, startKeyedTables } from '../../../test/archive/keyed-tables.ts';
import { runCommand } from '../../../test/services/builders/command-line.ts';
import { type TestDatabase, testDatabase } from '../../../test/services/servers/postgres.ts';
import { orderStore } from '../../orders/store/archived.ts';
import { parseConfig } from '../../platform/config.ts';
import { messageOf } from '../../shared/errors.ts';
import { registerWith } from '../cli.ts';
import { tableMisfits } from '../commands/table-check.ts';

const mapping = JSON.stringify({
  version: 3,
  key: { name: 'PK', type: 'S', prefix: 'ORDER#' },
  sortKey: { name: 'SK', value: 'META' },
  deskOrderKey: 'envelope',
  attributes: {
    area_id: 'unit',
    cliente_requisitante_id: 'customer',
    status_ordem: 'state',
    data_criacao: 'at',
    data_atualizacao: 'at',
    valor_reais: 'contract.amount',
    participantes: 'signers',
    // No order has this attribute, which is no mistake.
    motivo_encerramento: 'reason',
  },
  participant: { cliente_participante_id: 'id', assinou: 'signedAt' },
  statuses: { Completed: 'concluida', Open: 'pendente' },
});

const order = (id: number, state: string) => ({
  PK: `ORDER#${id}`,
  SK: 'META',
  unit: 'CRD01',
  customer: 'C1',
  state,
  at: '2024-03-10T10:00:00Z',
  envelope: `ord_01K0000000000000000000000${id}`,
  contract: '{"amount":1500.5}',
  signers: '[{"id":"P1","signedAt":"2024-03-10T10:00:00Z"}]',
});

let database: TestDatabase;
let tables: KeyedTables;
let home: string;

const settings = () => ({
  LASTRO_HOME: home,
  AWS_ENDPOINT_URL_DYNAMODB: tables.connection.endpoint,
  LASTRO_ORDERS_TABLE: 'pedidos',
  LASTRO_ORDERS_MAPPING: join(home, 'mapping.json'),
});

const edit = (from = '', to = ''): Promise<void> =>
  writeFile(settings().LASTRO_ORDERS_MAPPING, mapping.replace(from, to));

const archive = (...args: string[]) =>
  runCommand(registerWith({ orderStore, issuedReports: async () => [] }), ['archive', ...args], {
    pool: database.pool,
    env: settings(),
  });

/** What a run prints, with the error that ends it. */
const run = (): Promise<string> => archive('run').then(({ stdout, stderr }) => stderr + stdout, messageOf);

const doctor = (): Promise<string> =>
  tableMisfits(parseConfig(settings()), 30_000).then((found) => found.join('; '), messageOf);

beforeAll(async () => {
  database = await testDatabase();
  tables = await startKeyedTables();
  home = await mkdtemp(join(tmpdir(), 'lastro-mapping-edits-'));
  const note = { PK: 'ORDER#1', SK: 'NOTE#1', text: 'nota' };
  await tables.create('pedidos', ['PK', 'SK'], [order(1, 'Completed'), note, order(9, 'Open')]);
});

afterAll(async () => {
  await tables.close();
  await database.drop();
  await rm(home, { recursive: true, force: true });
});

it('warns of nothing under a right mapping, even if it repeats a key with the same value', async () => {
  await edit('"Open":"pendente"', '"Open":"pendente","Open":"pendente"');

  expect(await run()).toMatch(/^(?!.*warning).*1 order archived/s);
  expect(await doctor()).toBe('');
});

it('reads the mapping once, so that it may come from a pipe', async () => {
  const { LASTRO_ORDERS_MAPPING: pipe } = settings();
  await rm(pipe);
  execFileSync('mkfifo', [pipe]);

  const [output] = await Promise.all([
    run(),
    edit('"Open":"pendente"', '"Open":"concluida","Open":"pendente"'),
  ]);
  await rm(pipe);
  expect(output).toContain('statuses.Open is given twice');
});

it('refuses a status that is first open and last final, and deletes nothing', async () => {
  await edit('"Open":"pendente"', '"Open":"pendente","Open":"concluida"');

  await expect(archive('run')).rejects.toThrow(
    'statuses.Open is given twice, with different values; remove one',
  );
  expect(await doctor()).toContain('statuses.Open is given twice');
  expect(await tables.contents('pedidos')).toHaveLength(2);
});

it.each([
  ['statuses', '{"Completed":"cancelada"}'],
  ['version', '2'],
  ['statuses', '{"Completed":null}'],
  ['Completed', 'null'],
  ['attributes', JSON.stringify({ ...JSON.parse(mapping).attributes, valor_reais: undefined })],
  ['attributes', JSON.stringify({ ...JSON.parse(mapping).attributes, data_criacao: 'other' })],
  ['area_id', 'null'],
  ['area_id', '"unidade"'],
  ['sortKey', '{"name":"SK","type":"S","value":"META"}'],
])('refuses a second value of %s', async (key, value) => {
  await edit(`"${key}":`, `"${key}":${value},"${key}":`);

  await expect(archive('run')).rejects.toThrow(`${key} is given twice`);
});

it.each([
  ['"pendente"', 'null,"Open":"pendente"', 'statuses.Open is given twice'],
  ['"reason"', '"why","motivo_encerramento":"reason"', 'attributes.motivo_encerramento is given twice'],
  ['contract.amount', 'total', 'no value for the amount in 1 archived order that had one, such as 1'],
  ['"envelope"', '"chave"', 'no value for deskOrderKey in 1 archived order'],
  ['signedAt', 'assinadoEm', 'no value for participant.assinou in 1 archived order'],
  ['"reason"', '"@event"', 'reads @event, which relatedItems does not name'],
  ['"concluida"', '"pendente"', '`lastro archive restore --order 1`'],
  ['"unit"', '"=CRD09"', '1 archived order moved to another area or month'],
])('a run after the edit of %s to %s deletes nothing, and says: %s', async (from, to, notice) => {
  await edit(from, to);
  expect(await run()).toContain(notice);
  expect(await tables.contents('pedidos')).toHaveLength(2);

  // The correction brings the values back, or the next case would find none to lose.
  await edit();
  expect(await run()).not.toContain('warning');
});

it.each([
  ['contract.amount', 'contract.amont', 'the place of valor_reais; did you mean contract.amount?'],
  ['"envelope"', '"envelop"', 'the place of deskOrderKey; did you mean envelope?'],
  ['signedAt', 'signed_at', 'the place of assinou; did you mean signedAt?'],
  ['"participantes":"signers",', '', 'participant has no effect'],
  ['ORDER#', 'ORDERS#', `no order is among the 2 items read: none fits the mapping's key.prefix "ORDERS#"`],
  ['META', 'METADATA', 'and sortKey.value "METADATA"'],
  ['"PK"', '"pk"', 'expected the key of table pedidos to be pk (S)'],
  ['"version":3', '"version":3,"index":"by_state"', 'the index by_state'],
])('doctor and every run notice the edit of %s to %s: %s', async (from, to, notice) => {
  await edit(from, to);
  await run();

  expect(await run()).toContain(notice);
  expect(await doctor()).toContain(notice);
});

it('names the related items that earlier orders left behind, and a repair that archives them', async () => {
  await edit('"version":3', '"version":3,"relatedItems":{"note":"NOTE#"}');
  expect(await run()).toMatch(/such as 1, have related items .* `lastro archive restore --area CRD01 /);

  await archive('restore', '--area', 'CRD01', '--keep-days', '0.000000001');
  expect(await run()).toContain('1 order archived');
  expect(await tables.contents('pedidos')).toEqual([expect.stringContaining('ORDER#9')]);
});
