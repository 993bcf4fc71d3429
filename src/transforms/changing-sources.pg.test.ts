// @module-tag slow
// @module-tag extended
import { readFile, rename } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import fc from 'fast-check';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { openTableSite, type TableSite } from '../../test/files/table-site.ts';
import { times } from '../../test/services/runner/times.ts';
import { ensureTable } from '../lake/lake.ts';
import type { TableOutcome } from './run.ts';

let t: TableSite;
beforeAll(async () => {
  t = await openTableSite();
});
afterAll(() => t.close());

/** Makes these queries, by table, the only transforms. */
const declare = async (namespace: string, queries: Record<string, string>): Promise<string> => {
  const folder = join(t.site.folder, namespace);
  for (const [name, sql] of Object.entries(queries))
    await t.file(`${namespace}/${namespace}/${name}.sql`, sql);
  t.site.env['LASTRO_TRANSFORMS'] = folder;
  return join(folder, namespace);
};

const run = async (...flags: string[]) => {
  const { stdout, exitCode } = await t.site.attempt('transform', 'run', '--json', ...flags);
  const { tables } = JSON.parse(stdout) as { tables: TableOutcome[] };
  return { exitCode, states: Object.fromEntries(tables.map(({ table, state }) => [table, state])) };
};

const rowsOf = (query: string) => t.lastro<object[]>('sql', `FROM (${query}\n) ORDER BY id`);

it('a model loses a column with its source, and its reader fails and keeps its rows', async () => {
  await t.load('g.vendas', 'id,valor,canal\n1,10,app\n');
  await declare('g', { stg: 'SELECT * FROM g.vendas', total: 'SELECT sum(valor)::INT AS n FROM g.stg' });
  await run();

  await t.lastro('table', 'alter', 'g.vendas', '--rename', 'valor=montante');

  expect(await run()).toEqual({ exitCode: 1, states: { 'g.stg': 'done', 'g.total': 'failed' } });
  expect((await rowsOf('FROM g.stg')).map(Object.keys)).toEqual([['id', 'montante', 'canal']]);
  expect(await t.values('g.total')).toEqual([10]);

  await t.load('g.vendas', 'id,lote\n', '--evolve');
  expect(await run()).toMatchObject({ states: { 'g.stg': 'done' } });
});

it("a model follows a new order of its source's columns", async () => {
  await declare('o', { stg: 'SELECT 1 AS id, 2 AS n', tudo: 'FROM o.stg' });
  await run();
  await declare('o', { stg: 'SELECT 2 AS n, 1 AS id' });

  expect((await t.site.attempt('transform', 'run')).stderr).toBe('');
  expect((await rowsOf('FROM o.tudo')).map(Object.keys)).toEqual([['n', 'id']]);
});

it('models keep their rows while their source is rebuilt from files with two titles', async () => {
  const folder = dirname(await t.file('mov/1.csv', 'id,montante\n1,10\n'));
  await t.lastro('load', folder, '--table', 'k.mov');
  const files = await declare('k', { stg: 'FROM k.mov', total: 'SELECT sum(montante)::INT AS n FROM k.stg' });
  await run();

  await expect(t.lastro('table', 'drop', 'k.mov', '--yes')).rejects.toThrow('pass --keep-models');
  expect(await t.lastro('table', 'drop', 'k.mov', '--yes', '--keep-models')).toMatchObject({
    waiting: ['k.stg'],
  });
  expect(await run()).toMatchObject({ exitCode: 1, states: { 'k.stg': 'waiting' } });

  // A load that is killed before its commit leaves an empty table.
  await t.site.withLake((lake) =>
    ensureTable(lake, 'k.mov', { owner: 'load', columns: [{ name: 'id', type: 'long' }] }),
  );
  expect(await run()).toMatchObject({ states: { 'k.stg': 'waiting' } });
  expect(await t.values('k.total')).toEqual([10]);

  await t.file('mov/0.csv', 'id,valor\n2,20\n');
  await t.lastro('load', folder, '--table', 'k.mov', '--rename', 'valor=montante');
  expect(await run('--check')).toMatchObject({ exitCode: 0 });
  expect(await t.values('k.total')).toEqual([30]);

  await rename(join(files, 'stg.sql'), join(files, 'base.sql'));
  expect((await run()).exitCode).toBe(1);
});

it("a consolidation's model waits for a source that is rebuilt, but not for a misspelt one", async () => {
  const model = (table: string) =>
    t.file('domains/soma.sql', `-- key: n\nSELECT sum(peso)::INT AS n FROM events, ${table}`);
  const events = dirname(await t.file('events/1.json', '{"a":1}'));
  const domains = dirname(await model('c.pesos'));
  const consolidate = () =>
    t.site.attempt('consolidate', events, '--table', 'c.eventos', '--domains', domains);
  await t.load('c.pesos', 'id,peso\n1,10\n');
  await consolidate();

  await t.lastro('table', 'drop', 'c.pesos', '--yes', '--keep-models');
  expect(await consolidate()).toMatchObject({
    exitCode: 1,
    stdout: expect.stringContaining('c.soma waits for c.pesos'),
  });

  await t.site.withLake((lake) =>
    ensureTable(lake, 'c.pesos', { owner: 'load', columns: [{ name: 'id', type: 'long' }] }),
  );
  expect(await consolidate()).toMatchObject({ exitCode: 1 });
  expect(await t.values('c.soma')).toEqual([10]);

  await t.load('c.pesos', 'id,peso\n1,20\n');
  await consolidate();
  expect(await t.values('c.soma')).toEqual([20]);

  await model('c.pezos');
  expect((await consolidate()).error).toContain('table c.pezos not found');
});

it('a source with personal columns or a row filter is not dropped under its models', async () => {
  await t.load('p.pessoas', 'id,nome\n1,Ana\n', '--personal', 'nome');
  await t.load('p.areas', 'id,area\n1,CRD01\n');
  await declare('p', { juntas: 'SELECT area FROM p.pessoas JOIN p.areas USING (id)' });
  await run();

  const policies = JSON.parse(
    await readFile(new URL('../lake/policies/policies.json', import.meta.url), 'utf8'),
  );
  policies.tables['p.areas'] = { ...policies.tables['*'], area: 'area' };
  t.site.env['LAKE_POLICIES'] = await t.file('policies.json', JSON.stringify(policies));
  onTestFinished(() => void delete t.site.env['LAKE_POLICIES']);

  for (const table of ['p.pessoas', 'p.areas']) {
    await expect(t.lastro('table', 'drop', table, '--yes', '--keep-models')).rejects.toThrow(
      'does not apply',
    );
  }
});

const column = fc.constantFrom('a', 'b', 'c');
const change = fc.record({
  kind: fc.constantFrom('rename', 'drop', 'retype', 'load', 'load no rows', 'rebuild'),
  name: column,
  isRefreshed: fc.boolean(),
});
type Change = typeof change extends fc.Arbitrary<infer Value> ? Value : never;

/** Applies a change to a table. A column that the table lacks is added instead. */
const apply = async (table: string, { kind, name }: Change, step: number): Promise<unknown> => {
  const [row = {}] = await rowsOf(`FROM ${table}`);
  const alter = (...flags: string[]) => t.lastro('table', 'alter', table, ...flags);
  const freeName = ['a', 'b', 'c'].find((each) => !(each in row)) ?? `x${step}`;

  if (name in row && kind === 'rename') return alter('--rename', `${name}=${freeName}`);
  if (name in row && kind === 'drop') return alter('--drop-column', name);
  if (name in row && kind === 'retype') return alter('--type', `${name}=string`);
  if (kind === 'rebuild') await t.lastro('table', 'drop', table, '--yes', '--keep-models');

  const rows = kind === 'load no rows' ? '' : `${step + 3},${step}.25\n`;
  return t.load(table, `id,${name}\n${rows}`, '--evolve');
};

it("after any changes of columns, each model has its query's result, or its run failed", async () => {
  let cases = 0;
  const property = fc.asyncProperty(
    fc.array(change, { minLength: 3, maxLength: times(3, 6) }),
    async (changes) => {
      const space = `c${++cases}`;
      const queries = {
        tudo: `SELECT * FROM ${space}.fonte`,
        partes: `-- partition: id\nSELECT * FROM ${space}.tudo`,
        soma: `SELECT 1 AS id, sum(a) AS a FROM ${space}.partes`,
      };
      await t.load(`${space}.fonte`, 'id,a,b\n1,1,10\n2,2,20\n');
      await declare(space, queries);
      await run();

      for (const [step, each] of changes.entries()) {
        await apply(`${space}.fonte`, each, step);
        if (!each.isRefreshed && step < changes.length - 1) continue;

        const { exitCode, states } = await run();
        for (const [name, query] of Object.entries(queries)) {
          if (states[`${space}.${name}`] === 'failed') {
            expect(exitCode).toBe(1);
            await expect(rowsOf(query)).rejects.toThrow();
          } else {
            const asText = (sql: string) => rowsOf(`SELECT COLUMNS(*)::VARCHAR FROM (${sql}\n)`);
            expect(await asText(`FROM ${space}.${name}`)).toEqual(await asText(query));
          }
        }
      }
    },
  );
  await fc.assert(property, { numRuns: times(1, 15), unbiased: true, endOnFailure: true });
});
