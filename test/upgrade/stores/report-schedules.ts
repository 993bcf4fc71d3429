import assert from 'node:assert/strict';
import type { Lastro } from '../driver.ts';
import { reportRequest, reportScopes } from './reports.ts';
import type { Store } from './store.ts';

const path = '/v1/reports/schedules';

const schedule = async ({ call }: Lastro, period: object): Promise<string> => {
  const until = new Date(Date.now() + 90 * 86_400_000).toISOString();
  const body = { ...period, until, report: reportRequest };

  return (await call('POST', path, { scope: reportScopes, body })).scheduleId;
};

const periodOf = async ({ call }: Lastro, id: string) => {
  const { items } = await call('GET', path, { scope: reportScopes });
  const { every, covers, days } = items.find(({ scheduleId }) => scheduleId === id);

  return { every, covers, days };
};

/** Scheduled reports, and the period that each covers. */
export const reportSchedules: Store<{ monthly: string; weekly: string }> = {
  since: '0.2.0',
  isServed: true,

  fill: async (old) => ({
    monthly: await schedule(old, { every: 'month', days: 30 }),
    weekly: await schedule(old, { every: 'week', days: 10 }),
  }),

  // The portal stored 30 days for a report on the previous month.
  read: async (current, { monthly, weekly }) => {
    assert.deepEqual(await periodOf(current, monthly), { every: 'month', covers: 'previous', days: null });
    assert.deepEqual(await periodOf(current, weekly), { every: 'week', covers: 'days', days: 10 });
  },

  write: async (current) => {
    const id = await schedule(current, { every: 'week' });
    assert.deepEqual(await periodOf(current, id), { every: 'week', covers: 'previous', days: null });
  },
};
