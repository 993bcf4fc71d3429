import { expect } from 'vitest';
import { register } from '../../../src/entry/commands/doctor.ts';
import { workNamespace } from '../../../src/lake/iceberg/catalog.ts';
import { register as transformCommands } from '../../../src/transforms/cli.ts';
import { planTransforms } from '../../../src/transforms/plan.ts';
import { runCommand } from '../builders/command-line.ts';
import type { PipelineFixture } from '../builders/pipelines.ts';
import { openTransforms } from '../builders/transforms.ts';

const sales = (bonus: number): string =>
  `SELECT range AS id, DATE '2026-01-01' + nullif(range % 4, 3)::INT AS dia,
     (range + if(range % 4 > 1, ${bonus}, 0))::DECIMAL(9, 2) AS valor FROM range(40)`;

const runningTotal = `-- partition: dia
SELECT dia, sum(sum(valor)) OVER (ORDER BY dia) AS total FROM arquivos.vendas GROUP BY dia
-- test: positive
SELECT * FROM result WHERE total < 0
-- alert: high
SELECT total FROM result WHERE total > 790`;

/**
 * Checks that a partitioned SQL transform gives the same rows on the fixture's cluster and on DuckDB, before and after
 * its source table changes.
 */
export const transformsOnCluster = async (fixture: PipelineFixture): Promise<void> => {
  const notices: string[] = [];
  await using folder = await openTransforms(
    { deps: { ...fixture.deps, notice: ({ message }) => notices.push(message) } },
    { 'arquivos/cluster.sql': runningTotal, 'arquivos/duck.sql': `-- dialect: duckdb\n${runningTotal}` },
  );

  for (const { bonus, written, alerts } of [
    { bonus: 0, written: 4, alerts: [] },
    { bonus: 1, written: 2, alerts: [{ values: 'total = 800.00' }] },
  ]) {
    await folder.put('arquivos.vendas', sales(bonus));
    const outcome = { state: 'done', partitions: { written, total: 4 }, alerts };
    expect(await folder.run()).toMatchObject([outcome, outcome]);
    expect(await fixture.rows('arquivos.cluster')).toEqual(await fixture.rows('arquivos.duck'));
  }

  // Falling back to DuckDB emits a notice, so no notices means that `cluster.sql` really ran on the cluster.
  expect(notices).toEqual([]);
  const [plan] = await planTransforms(folder.deps, {
    names: ['cluster'],
    signal: new AbortController().signal,
  });
  expect(plan?.engines).toContain('give the same rows');
};

/** Checks which models the cluster builds before and after `lastro doctor --engine`, on a source that exceeds LAKE_CACHE. */
export const checkedEngine = async (
  fixture: PipelineFixture,
  settings: Record<string, string>,
): Promise<void> => {
  await using folder = await openTransforms(fixture, {
    'grande/decimal.sql': 'SELECT count(*) AS n FROM grande.contas WHERE saldo > limite * 1.15',
    'grande/lista.sql': 'SELECT count(*) AS n FROM grande.contas WHERE id NOT IN (1, 2, NULL)',
    'grande/nan.sql': 'SELECT count(*) AS n FROM grande.contas WHERE taxa > 5',
    'grande/sem_traducao.sql': 'SELECT count(*) AS n FROM grande.contas WHERE id < ALL (SELECT 3)',
  });
  await folder.put(
    'grande.contas',
    `SELECT range AS id, if(range = 0, 'nan'::DOUBLE, 1) AS taxa, range * 0.2 AS limite, limite * 1.15 AS saldo,
    sha256(range::TEXT) AS enchimento FROM range(100000)`,
  );

  const context = {
    pool: fixture.deps.pool,
    env: { ...settings, LASTRO_TRANSFORMS: folder.folder, LAKE_CACHE: '1MB' },
  };
  const build = async (...names: string[]) => {
    const { stderr } = await runCommand(transformCommands, ['transform', 'run'], context);
    expect(stderr).not.toContain('DuckDB');
    return Array.fromAsync(names, async (name) => (await fixture.rows(`grande.${name}`))[0]?.['n']);
  };
  expect(await build('decimal', 'lista', 'nan', 'sem_traducao')).toEqual(['0', '0', '1', '3']);

  const { stdout, exitCode } = await runCommand(register, ['doctor', '--engine'], context);
  expect(stdout.match(/^ {2}\w+/gm), stdout).toEqual(Array(5).fill('  ok'));
  expect(exitCode).toBe(0);
  expect(await fixture.lake.cluster?.catalog.list(workNamespace)).toEqual([]);

  await folder.write({ 'grande/media.sql': 'SELECT round(avg(limite) / 7, 2) AS n FROM grande.contas' });
  const plan = await runCommand(transformCommands, ['transform', 'plan', 'grande.media'], context);
  expect(plan.stdout).toMatch(/a new table with 1 row\s+runs on (Trino|Athena)/);
  expect(await build('media')).toEqual([1428.56]);

  // Only DuckDB is sure to give these rows, so they are not built until their source fits its cache.
  await folder.write({
    'grande/ambos.sql': 'SELECT count(*) AS n FROM grande.contas WHERE taxa < 5 AND id < ALL (SELECT 3)',
    'grande/maiores.sql':
      'SELECT row_number() OVER () AS n, id / 2 AS metade FROM (FROM grande.contas ORDER BY id DESC LIMIT 2)',
  });
  const withRoom = { ...context, env: { ...context.env, LAKE_CACHE: '1GB' } };
  for (const table of ['grande.ambos', 'grande.maiores']) {
    const run = ['transform', 'run', table];
    await expect(runCommand(transformCommands, run, context)).rejects.toThrow('raise LAKE_CACHE');
    await runCommand(transformCommands, run, withRoom);
  }
  expect(await fixture.rows('grande.ambos')).toEqual([{ n: '2' }]);
  expect(await fixture.rows('grande.maiores')).toEqual([
    { n: '1', metade: 49999.5 },
    { n: '2', metade: 49999 },
  ]);
};
