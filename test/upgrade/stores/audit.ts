import assert from 'node:assert/strict';
import { type Lastro, until } from '../driver.ts';
import type { Store } from './store.ts';

/** Waits until the audit trail is intact with more sealed records than `records`, and returns their number. */
export const waitForSeal = ({ json }: Lastro, records = 0): Promise<number> =>
  until('a seal of the audit trail', async () => {
    const trail = await json('audit', 'verify');
    assert.equal(trail.intact, true);

    return trail.records > records && trail.records;
  });

/** The sealed audit trail of all the stores above. */
export const audit: Store<number> = {
  since: '0.1.0',
  isServed: true,
  fill: (old) => waitForSeal(old),

  read: async (current, records) => {
    await waitForSeal(current, records - 1);
  },

  write: async (current, records) => {
    await waitForSeal(current, records);
  },
};
