import assert from 'node:assert/strict';
import { type Lastro, put } from '../driver.ts';
import type { Store } from './store.ts';

const sql = 'SELECT count(*) AS n FROM banco.saldos WHERE saldo >= $minimo';

const apply = ({ site, json }: Lastro, name: string) => {
  put(site, 'inputs/mesa.yaml', {
    id: 'mesa',
    name,
    sharedWith: 'CRD01',
    panels: [{ query: 'saldos', show: 'table' }],
    queries: [
      { id: 'saldos', name: 'Saldos', sql, parameters: [{ name: 'minimo', type: 'integer', value: '100' }] },
    ],
  });

  return json('dashboard', 'apply', 'inputs/mesa.yaml');
};

/** A shared dashboard with a saved query over the table of `loads`. */
export const dashboards: Store = {
  since: '0.6.0',
  isServed: true,

  fill: async (old) => {
    await apply(old, 'Mesa');
  },

  read: async (current) => {
    const { applied } = await apply(current, 'Mesa');
    assert.deepEqual(
      applied.map(({ outcome }) => outcome),
      ['unchanged', 'unchanged'],
    );
  },

  write: async (current) => {
    await apply(current, 'Mesa de crédito');

    const { name } = await current.call('GET', '/v1/dashboards/mesa', { scope: 'lake:read' });
    assert.equal(name, 'Mesa de crédito');
  },
};
