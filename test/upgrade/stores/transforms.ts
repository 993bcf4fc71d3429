import assert from 'node:assert/strict';
import { join } from 'node:path';
import { put } from '../driver.ts';
import { releasesSince } from '../releases.ts';
import type { Store } from './store.ts';

const balancesByDay = `-- key: data
SELECT data, sum(saldo) AS saldo FROM banco.saldos GROUP BY data
-- test: no day is negative
SELECT * FROM result WHERE saldo < 0
`;

/** A SQL file over the table of `loads`. */
export const transforms: Store = {
  since: '0.8.0',

  fill: async ({ site, text }) => {
    put(site, 'inputs/transforms/gold/saldos.sql', balancesByDay);
    site.env.LASTRO_TRANSFORMS = join(site.folder, 'inputs/transforms');

    await text('transform', 'run');
  },

  read: async ({ json }, _, version) => {
    // The upgrade has a table that 0.9.0 or earlier built computed once more.
    const expected = releasesSince('0.10.0').includes(version) ? 'current' : 'stale';

    const { tables } = await json('transform', 'list');
    assert.deepEqual(
      tables.filter(({ table }) => table === 'gold.saldos').map(({ state }) => state),
      [expected],
    );
  },

  write: async ({ text, rows }) => {
    await text('transform', 'run');
    assert.deepEqual(await rows('FROM gold.saldos ORDER BY 1'), ['2025-12-30,1190.50', '2026-01-02,457.25']);
  },
};
