// @module-tag slow
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { type KeyedTables, startKeyedTables } from '../../../test/archive/keyed-tables.ts';
import { runCommand } from '../../../test/services/builders/command-line.ts';
import { type TestDatabase, testDatabase } from '../../../test/services/servers/postgres.ts';
import { orderStore } from '../../orders/store/archived.ts';
import { registerWith } from '../cli.ts';

let database: TestDatabase;
let tables: KeyedTables;
let home: string;

beforeAll(async () => {
  database = await testDatabase();
  tables = await startKeyedTables();
  home = await mkdtemp(join(tmpdir(), 'lastro-amounts-'));
});

afterAll(async () => {
  await tables.close();
  await database.drop();
  await rm(home, { recursive: true, force: true });
});

let lastId = 0;

const orders = (count: number, amount: number, at = '2024-03-10T10:00:00Z') =>
  Array.from({ length: count }, () => ({ id: `o${++lastId}`, customer: 'C1', state: 'Done', at, amount }));

const archive = async (table: string, places: object, ...args: string[]): Promise<string> => {
  const attributes = {
    area_id: '=CRD01',
    cliente_requisitante_id: 'customer',
    status_ordem: 'state',
    data_criacao: 'at',
    data_atualizacao: 'at',
    ...places,
  };
  const mapping = { version: 3, key: { name: 'id', type: 'S' }, attributes, statuses: { Done: 'concluida' } };
  const env = {
    LASTRO_HOME: home,
    AWS_ENDPOINT_URL_DYNAMODB: tables.connection.endpoint,
    LASTRO_ORDERS_TABLE: table,
    LASTRO_ORDERS_MAPPING: join(home, `${table}.json`),
  };
  await writeFile(env.LASTRO_ORDERS_MAPPING, JSON.stringify(mapping));

  const commands = registerWith({ orderStore, issuedReports: async () => [] });
  const { stdout, stderr } = await runCommand(commands, ['archive', ...args], { pool: database.pool, env });
  return stderr + stdout;
};

const inCents = { valor_centavos: 'amount' };
const wrongUnit = 'map it as valor_reais';

it('one amount with decimals stops no run once the archived orders show cents, but a change to reais does', async () => {
  await tables.create('centavos', ['id'], orders(110, 150_050));
  await archive('centavos', inCents, 'run');

  await tables.put('centavos', ...orders(3, 99_900), ...orders(1, 1500.5, '2024-01-10T10:00:00Z'));
  expect(await archive('centavos', inCents, 'plan')).toContain('leave their amount blank');
  expect(await archive('centavos', inCents, 'run')).toMatch(/leave their amount blank.*4 orders archived/s);

  // An edited mapping computes the rows again, beginning with the month that has only that order.
  await archive('centavos', { ...inCents, motivo_encerramento: 'customer' }, 'run');

  await tables.put('centavos', ...orders(3, 1500), ...orders(2, 1500.5));
  await expect(archive('centavos', inCents, 'run')).rejects.toThrow(wrongUnit);
  expect(await tables.contents('centavos')).toHaveLength(5);
});

it('archived orders in reais excuse no amount with decimals, nor do those of another table', async () => {
  await tables.create('reais', ['id'], [...orders(5, 1500.5), ...orders(105, 1500)]);
  await archive('reais', { valor_reais: 'amount' }, 'run');

  await tables.put('reais', ...orders(3, 999), ...orders(1, 1500.5));
  await expect(archive('reais', inCents, 'run')).rejects.toThrow(wrongUnit);

  await tables.create('nova', ['id'], [...orders(3, 999), ...orders(1, 1500.5)]);
  await expect(archive('nova', inCents, 'run')).rejects.toThrow(wrongUnit);
});

it('a mapping that takes reais for cents changes no month of whole amounts, and the former mapping undoes the rest', async () => {
  const free = orders(1, 0, '2022-01-10T10:00:00Z');
  await tables.create(
    'meses',
    ['id'],
    [...free, ...orders(2, 1500, '2023-01-10T10:00:00Z'), ...orders(3, 1500.5)],
  );
  await archive('meses', { valor_reais: 'amount' }, 'run');

  const mistaken = { ...inCents, motivo_encerramento: 'customer' };
  await expect(archive('meses', mistaken, 'run')).rejects.toThrow(wrongUnit);
  expect(await archive('meses', { valor_reais: 'amount' }, 'run')).toMatch(
    /\b1 orders? that w\w+ archived earlier/,
  );
});
