import assert from 'node:assert/strict';
import { queryHome } from '../database.ts';
import { type Lastro, put, readFile, words } from '../driver.ts';
import { branches, serveSources, writeBranchesPipeline } from '../sources.ts';
import type { Store } from './store.ts';

const branchesSql = `SELECT codigo, nome, saldo FROM silver.agencias
  UNION ALL SELECT 'total', NULL, saldo FROM gold.agencias_total ORDER BY 1`;

const storedBranches = [
  '0001,São João del-Rei,1200.50',
  '0002,Maringá,98765432109876.01',
  '0003,Ilhéus,0.00',
];

/** Renames the pipeline `agencias`, whose table must keep its rows and remember its first name. */
const renameBranches = async ({ site, text, rows }: Lastro): Promise<void> => {
  const before = await rows(branchesSql);

  const path = 'inputs/pipelines/agencias.mjs';
  const definition = String(readFile(site, path));
  put(site, path, definition.replace("'agencias'", "'filiais'").replace('silver.agencias', 'silver.filiais'));
  await text(...words('rename agencias filiais'));

  assert.deepEqual(await rows(branchesSql.replace('silver.agencias', 'silver.filiais')), before);
  assert.deepEqual(
    await queryHome(site, "SELECT first_name FROM renamed_tables WHERE table_name = 'silver.filiais'"),
    [{ first_name: 'silver.agencias' }],
  );
};

/** A pipeline of the bank's own with a gold table, a refill and a new name, and a built-in pipeline with windows. */
export const pipelines: Store = {
  since: '0.1.0',
  prepare: writeBranchesPipeline,

  fill: async ({ site, text }) => {
    await using _ = await serveSources(site);
    await text(...words('pipeline run agencias'));
    await text(...words('pipeline backfill bcb_sgs --from 2024-01-01 --to 2024-02-01'));
  },

  // The source is not served, so only the stored responses can give these rows.
  read: async ({ text, rows }) => {
    await text(...words('pipeline run agencias --rebuild'));
    assert.deepEqual(await rows(branchesSql), [...storedBranches, 'total,,98765432111076.51']);
  },

  write: async (current) => {
    const { site, run, text, rows } = current;

    // The refill fails while the source is away, so the next run repeats it.
    assert.equal((await run(...words('pipeline run agencias --refill'))).code, 1);
    await using _ = await serveSources(site, [...branches, { codigo: '0004', nome: 'Crato', saldo: '0.49' }]);
    await text(...words('pipeline run agencias'));
    await text(...words('pipeline backfill bcb_sgs --from 2024-01-20 --to 2024-02-10'));

    assert.deepEqual(await rows(branchesSql), [
      ...storedBranches,
      '0004,Crato,0.49',
      'total,,98765432111077.00',
    ]);

    // The daily series has 30 weekdays in both windows together.
    const days = "SELECT count(*) FROM silver.bcb_sgs WHERE serie = 11 AND data >= '2024-01-01'";
    assert.deepEqual(await rows(days), ['30']);

    await renameBranches(current);
  },
};
