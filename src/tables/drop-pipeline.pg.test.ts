// @module-tag slow
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { openLakeProject, salesPipeline, salesProject } from '../../test/services/builders/lake-project.ts';
import { testDatabase } from '../../test/services/servers/postgres.ts';

const openProject = async (pipeline: string, more: Record<string, string> = {}) => {
  const { pool, drop } = await testDatabase();
  const files = {
    'pipelines/vendas.ts': pipeline,
    'files/vendas.json': salesProject['files/vendas.json'],
    ...more,
  };
  const project = await openLakeProject(files, { pool });
  onTestFinished(() => project[Symbol.asyncDispose]().then(drop));

  const json = async (command: string, ...args: string[]) =>
    JSON.parse((await project.lastro(command, ...args, '--json')).stdout);
  const run = await json('pipeline', 'run', 'vendas');
  const tables = async (): Promise<string[]> => {
    const { rows } = await pool.query(
      `SELECT table_namespace || '.' || table_name AS name FROM iceberg_tables ORDER BY 1`,
    );
    return rows.map(({ name }) => name);
  };
  return { ...project, pool, json, tables, runId: run[0].runId };
};

it('drops everything of a pipeline whose file is gone, and the name starts again from nothing', async () => {
  const checked = salesPipeline({ more: `checks: [{ kind: 'range', column: 'valor', max: 100 }]` });
  const project = await openProject(checked);
  const before = await project.tables();
  await rm(join(project.config, 'pipelines/vendas.ts'));

  await expect(project.lastro('pipeline', 'drop', 'vendas')).rejects.toThrow(
    /gold.receita, 1 window.*pass --yes/,
  );
  expect((await project.lastro('pipeline', 'drop', 'vendas', '--dry-run')).stdout).toContain(
    'Would drop pipeline vendas: 6 tables',
  );
  expect(await project.tables()).toEqual(before);

  await project.lastro('pipeline', 'drop', 'vendas', '--yes');
  expect(await project.tables()).toEqual(['qualidade.linhas_reprovadas', 'qualidade.resultados']);
  expect(await project.json('sql', 'FROM qualidade.linhas_reprovadas')).toEqual([]);
  for (const records of [
    'intervals',
    'pipeline_sets',
    'pipeline_captures',
    'pipeline_silver',
    'pipeline_checks',
    'sql_models',
  ]) {
    expect((await project.pool.query(`SELECT FROM ${records}`)).rowCount, records).toBe(0);
  }
  await expect(project.lastro('pipeline', 'drop', 'vendas', '--yes')).rejects.toThrow(
    'has no tables or windows',
  );

  await project.write({ 'pipelines/vendas.ts': salesPipeline({ from: 'liquido' }) });
  expect((await project.lastro('pipeline', 'run', 'vendas')).stdout).toContain('3 new, 0 restated');
  expect(await project.json('sql', 'SELECT sum(total)::INT AS total FROM gold.receita')).toEqual([
    { total: 1125 },
  ]);
  await expect(project.lastro('pipeline', 'rollback', 'vendas', '--to', project.runId)).rejects.toThrow(
    'has no run',
  );
});

it('leaves a gold table that a renamed pipeline has taken, and refuses while another model reads a table', async () => {
  const project = await openProject(salesPipeline(), {
    'transforms/gold/ids.sql': 'SELECT id FROM silver.vendas',
  });
  await project.lastro('transform', 'run');
  await project.write({
    'pipelines/vendas.ts': salesPipeline()
      .replace(`'vendas'`, `'nova'`)
      .replace('silver.vendas', 'silver.nova'),
  });
  await expect(project.lastro('pipeline', 'run', 'nova')).rejects.toThrow('lastro table keep silver.vendas');
  await project.lastro('table', 'keep', 'silver.vendas');
  await project.lastro('pipeline', 'run', 'nova');

  await expect(project.lastro('pipeline', 'drop', 'vendas', '--yes')).rejects.toThrow(
    'gold.ids read silver.vendas',
  );
  expect(await project.json('pipeline', 'drop', 'vendas', '--yes', '--keep-models')).toMatchObject({
    waiting: ['gold.ids'],
  });
  expect((await project.tables()).filter((name) => !name.includes('nova'))).toEqual([
    'gold.ids',
    'gold.receita',
  ]);
});

it('keeps the rows under a legal hold, and an erased person stays out of the next load', async () => {
  const personal = `personal: { cpf: { shown: 'masked', erase: 'delete' } }`;
  const project = await openProject(salesPipeline({ columns: `cpf: { type: 'string' }`, more: personal }));
  await project.lastro('erase', '52998224725', '--reference', 'L1');
  await project.lastro('hold', '11144477735', '--reason', 'Processo 123');

  const { held } = await project.json('pipeline', 'drop', 'vendas', '--yes');
  expect(held).toContainEqual(
    expect.objectContaining({ table: expect.stringContaining('silver_vendas_'), rows: 2 }),
  );

  await project.lastro('pipeline', 'run', 'vendas');
  expect(await project.json('sql', 'SELECT id::INT AS id FROM silver.vendas ORDER BY id')).toEqual([
    { id: 2 },
    { id: 3 },
  ]);
});
