// @module-tag slow
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import fc from 'fast-check';
import { expect, it, onTestFinished } from 'vitest';
import {
  type LakeProject,
  openLakeProject,
  refundsDomain,
  salesPipeline,
  salesProject,
} from '../../../test/services/builders/lake-project.ts';
import { times } from '../../../test/services/runner/times.ts';
import { testDatabase } from '../../../test/services/servers/postgres.ts';
import type { PlannedTable } from './plan.ts';

type Row = Record<string, unknown>;

const keys = { 'silver.vendas': 'id', 'gold.receita': 'dia', 'loja.estornos': 'id', 'gold.painel': 'dia' };

const dayOf = (id: number): string => `2027-01-0${1 + (id % 7)}`;
const ids = Array.from({ length: 30 }, (_, at) => at + 1);
const sales = ids.map((id) => ({
  id,
  dia: dayOf(id),
  bruto: id * 10.25,
  liquido: id * (id % 3 ? 9.5 : 10.25),
  loja: id % 4,
}));
const refunds = ids.map((id) => JSON.stringify({ id, estorno: { dia: dayOf(id * id), valor: id / 4 } }));
const data = {
  'files/vendas.json': JSON.stringify(sales),
  'files/inbox/estornos+0+0000000000.json': refunds.join('\n'),
};

const pipelines = fc
  .record({
    from: fc.constantFrom('bruto', 'liquido'),
    columns: fc.constantFrom('', "loja: { type: 'int' }", "filial: { type: 'long', from: 'loja' }"),
    total: fc.constantFrom('sum(valor)', 'max(valor)', 'count(*) AS n, sum(valor) * 0.9'),
    more: fc.constantFrom('', "checks: [{ kind: 'range', column: 'id', max: 29, onFail: 'quarantine' }]"),
  })
  .map(salesPipeline);

const domains = fc
  .tuple(fc.constantFrom(undefined, '2.5', 'kafka_offset'), fc.integer({ min: 2, max: 5 }))
  .map(([amount, skipped]) => `${refundsDomain(amount)} WHERE id % ${skipped} > 0`);

const files = fc
  .tuple(
    fc.constantFrom('r.*', 'dia, total - valor AS saldo', 'dia, valor, total'),
    fc.constantFrom('JOIN', 'LEFT JOIN'),
  )
  .map(
    ([list, join]) => `-- key: dia
SELECT ${list} FROM gold.receita r ${join} (SELECT dia, sum(valor) AS valor FROM loja.estornos GROUP BY 1) USING (dia)`,
  );

const changes = fc.record(
  {
    'pipelines/vendas.ts': pipelines,
    'files/domains/estornos.sql': domains,
    'transforms/gold/painel.sql': files,
  },
  { requiredKeys: [] },
);

const rowsOf = async (project: LakeProject, table: string): Promise<Row[]> => {
  const own = table === 'silver.vendas' ? '* EXCLUDE (valido_desde, captura_id, posicao, hash_linha)' : '*';
  const rows: Row[] = JSON.parse(
    (await project.lastro('sql', '--json', `SELECT ${own} FROM ${table}`)).stdout,
  );

  const parsed = (name: string, value: unknown): unknown =>
    name === 'dia' || value === null ? value : Number(value);
  return rows.map((row) =>
    Object.fromEntries(Object.entries(row).map(([name, value]) => [name, parsed(name, value)])),
  );
};

const sumOf = (rows: readonly Row[], column: string): string =>
  rows.reduce((sum, row) => sum + Number(row[column] ?? 0), 0).toFixed(3);

/** What happened to a table, from its rows before and after. */
const observed = (key: string, before: readonly Row[], after: readonly Row[]) => {
  const [old, now] = [Object.keys(before[0] ?? {}), Object.keys(after[0] ?? {})];
  const common = now.filter((column) => old.includes(column));
  const pairs = after.flatMap((row) =>
    before.filter((each) => each[key] === row[key]).map((each) => [each, row] as const),
  );
  const numbers = now.filter((column) => column !== key && column !== 'dia');

  return {
    addedColumns: now.filter((column) => !old.includes(column)),
    removedColumns: old.filter((column) => !now.includes(column)),
    added: after.length - pairs.length,
    removed: before.length - pairs.length,
    changed: pairs.filter(([one, other]) => common.some((column) => one[column] !== other[column])).length,
    sums: numbers
      .map((column) => [column, sumOf(before, column), sumOf(after, column)])
      .filter(([, a, b]) => a !== b),
  };
};

const predicted = (planned: PlannedTable | undefined): ReturnType<typeof observed> => {
  const { added = 0, removed = 0, changed = 0, columns = [], sums = [] } = planned?.difference ?? {};
  return {
    addedColumns: columns.flatMap(({ column, before }) => (before === null ? column : [])),
    removedColumns: columns.flatMap(({ column, after }) => (after === null ? column : [])),
    added,
    removed,
    changed,
    sums: sums
      .map(({ column, before, after }) => [column, Number(before).toFixed(3), Number(after).toFixed(3)])
      .filter(([, a, b]) => a !== b),
  };
};

const pass = ({ settings }: LakeProject) => {
  const args = [join(import.meta.dirname, '../../entry/lastro.ts'), 'worker', '--role', 'data', '--once'];
  return promisify(execFile)(process.execPath, args, { env: { ...process.env, ...settings } });
};

it('a pass prints no JSON log lines among its text', async () => {
  const database = await testDatabase();
  onTestFinished(() => database.drop());
  const env = { DATABASE_URL: database.url, PERSON_ID_KEY: 'ab'.repeat(32) };
  await using project = await openLakeProject(salesProject, { pool: database.pool, env });

  const { stdout, stderr } = await pass(project);
  expect(stdout).toContain('vendas');
  expect(stdout + stderr).not.toContain('{"level":"info"');
});

it("a plan's columns, counts and sums are those that the next pass stores", {
  timeout: times(600_000, 1_500_000),
}, async () => {
  const database = await testDatabase();
  onTestFinished(() => database.drop());
  const env = { DATABASE_URL: database.url, PERSON_ID_KEY: 'ab'.repeat(32) };
  await using project = await openLakeProject({ ...salesProject, ...data }, { pool: database.pool, env });
  await project.build();

  const stored = new Map<string, Row[]>();
  for (const table of Object.keys(keys)) stored.set(table, await rowsOf(project, table));

  const changedTables = new Set<string>();
  for (const change of fc.sample(changes, times(3, 40))) {
    await project.write(change);
    const tables: PlannedTable[] = JSON.parse((await project.lastro('plan', '--json')).stdout).tables;
    await pass(project);

    for (const [table, key] of Object.entries(keys)) {
      const rows = await rowsOf(project, table);
      const planned = tables.find((each) => each.table === table);
      expect(predicted(planned), `${table} after ${JSON.stringify(change)}`).toEqual(
        observed(key, stored.get(table) ?? [], rows),
      );

      stored.set(table, rows);
      if (planned?.state === 'changed') changedTables.add(table);
    }
  }
  expect([...changedTables].sort()).toEqual(Object.keys(keys).sort());
});
