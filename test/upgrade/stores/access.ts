import assert from 'node:assert/strict';
import { type Lastro, words } from '../driver.ts';
import type { Store } from './store.ts';

const reportsStatus = async ({ http }: Lastro, area: string): Promise<number> =>
  (await http('GET', '/v1/reports', { area, scope: 'reports:read' })).status;

/** Rights that were withdrawn from a client. */
export const access: Store = {
  since: '0.1.0',
  isServed: true,

  fill: async ({ text }, version) => {
    const command = version === '0.1.0' ? 'report rights' : 'access';
    await text(...words(`${command} withdraw area-CRD02 --reason vazamento`));
  },

  read: async (current) => {
    assert.deepEqual(
      [await reportsStatus(current, 'CRD01'), await reportsStatus(current, 'CRD02')],
      [200, 403],
    );
  },

  write: async ({ text }) => {
    await text(...words('access withdraw area-CRD03 --reason encerramento'));
    assert.match(await text('access', 'list', '--json'), /^(?=.*vazamento)(?=.*encerramento)/s);
  },
};
