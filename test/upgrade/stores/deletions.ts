import assert from 'node:assert/strict';
import { put, words } from '../driver.ts';
import type { Store } from './store.ts';

/** A deletion that can be undone, and a table's retention period. */
export const deletions: Store<string> = {
  since: '0.8.0',

  fill: async ({ site, text, json }) => {
    const today = new Date().toISOString().slice(0, 10);
    put(site, 'inputs/contas-1.csv', `conta,dia\nA,${today}\nTESTE,${today}\n`);
    await text(...words('load inputs/contas-1.csv --table banco.contas'));
    await text(...words('retention banco.contas --period 5y --column dia --confirm 0'));

    return (await json(...words('table delete banco.contas --where'), "conta = 'TESTE'")).runId;
  },

  read: async ({ text, rows }, runId) => {
    await text('table', 'undelete', runId);
    assert.deepEqual(await rows('SELECT conta FROM banco.contas ORDER BY 1'), ['A', 'TESTE']);
  },

  write: async ({ site, text, rows }) => {
    put(
      site,
      'inputs/contas-2.csv',
      `conta,dia\nB,${new Date().toISOString().slice(0, 10)}\nVELHA,2010-01-31\n`,
    );
    await text(...words('load inputs/contas-2.csv --table banco.contas'));
    await text(...words('retention banco.contas --apply'));

    assert.deepEqual(await rows('SELECT conta FROM banco.contas ORDER BY 1'), ['A', 'B', 'TESTE']);
  },
};
