import { readFile } from 'node:fs/promises';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { type Desk, openDesk } from '../../test/services/builders/desk.ts';
import { silentLog } from '../platform/log.ts';
import { workOnReports } from './jobs.ts';
import { submitScheduledReports } from './schedules.ts';

let desk: Desk;
let as: string;

beforeAll(async () => {
  desk = await openDesk({ worker: false });
  as = await desk.token('CRD01', 'reports:read reports:write');
});
afterAll(() => desk.close());

const inDays = (days: number): string => new Date(Date.now() + days * 86_400_000).toISOString();
const report = { kind: 'order-trends', format: 'csv', purpose: 'Acompanhamento mensal' };

const schedule = (change: object = {}) =>
  desk.call<{ scheduleId: string; next: string }>('POST', '/v1/reports/schedules', {
    as,
    body: { every: 'month', days: 365, until: inDays(100), report, ...change },
  });

const list = async () =>
  (
    await desk.call<{ items: { scheduleId: string; next: string; failure: string | null }[] }>(
      'GET',
      '/v1/reports/schedules',
      { as },
    )
  ).body.items;

const requests = async (): Promise<object[]> =>
  (await desk.db.query('SELECT pedido FROM relatorios ORDER BY relatorio_id')).rows;

const place = (change: object = {}) =>
  submitScheduledReports({ ...desk.parts.reports, log: silentLog(), ...change });

/** Makes a schedule overdue. */
const makeDue = (id: string) =>
  desk.db.query(`UPDATE relatorios_programados SET proximo = '2026-01-01T09:00:00Z' WHERE programa_id = $1`, [
    id,
  ]);

it("submits one report per scheduled time, even if the scheduler runs concurrently or the schedule's next time was not updated", async () => {
  const { status, body } = await schedule();
  expect(status).toBe(201);
  expect(body.next).toMatch(/-01T09:00:00.000Z$/);
  expect(await place()).toBe(0);
  await makeDue(body.scheduleId);
  await Promise.all([1, 2].map(() => place()));
  await makeDue(body.scheduleId);
  await place();
  expect(await requests()).toMatchObject([
    { pedido: { kind: 'order-trends', from: '2025-01-01T03:00:00.000Z', to: '2026-01-01T03:00:00.000Z' } },
  ]);
  expect(await list()).toMatchObject([{ next: body.next, failure: null }]);
  const other = await desk.token('CRD02', 'reports:write');
  const path = `/v1/reports/schedules/${body.scheduleId}`;
  expect((await desk.call('DELETE', path, { as: other })).status).toBe(404);
  expect((await desk.call('DELETE', path, { as })).status).toBe(204);
  expect(await list()).toEqual([]);
});

it('rejects invalid schedules, and records why a due schedule produced no report', async () => {
  const foreign = { ...report, parameters: { areaId: 'CRD02' } };
  expect((await schedule({ report: foreign })).status).toBe(403);
  expect((await schedule({ until: inDays(800) })).status).toBe(422);
  const ofPerson = { ...report, kind: 'client-orders', parameters: { clientId: '52998224725' } };
  expect((await schedule({ report: ofPerson })).status).toBe(422);
  const { scheduleId } = (await schedule()).body;
  const copies = `INSERT INTO relatorios_programados
    SELECT (jsonb_populate_record(p, jsonb_build_object('programa_id', 'prg_' || copy))).*
    FROM relatorios_programados p, generate_series(2, 100) copy`;
  await desk.db.query(copies);
  expect((await schedule()).status).toBe(409);
  await desk.db.query(`DELETE FROM relatorios_programados WHERE programa_id <> $1`, [scheduleId]);
  await desk.db.query(
    `UPDATE relatorios_programados SET direitos = jsonb_set(direitos, '{areas}', '[]') WHERE programa_id = $1`,
    [scheduleId],
  );
  await makeDue(scheduleId);
  await place();
  expect(await list()).toMatchObject([
    { scheduleId, failure: expect.stringContaining('does not grant access to any area') },
  ]);
});

it('the scheduling job submits a due scheduled report, and the housekeeping job does not', async () => {
  await desk.db.query('DELETE FROM relatorios_programados');
  await makeDue((await schedule({ days: 7 })).body.scheduleId);
  const before = (await requests()).length;
  const work = new Map<string, () => Promise<void>>();
  const context = { id: '', attempt: 0, signal: AbortSignal.timeout(60_000) };
  const { log, store, jobs } = desk.parts;
  const { stop } = await workOnReports({
    ...desk.parts.reports,
    ...{ log, store: store.store, holder: 'test', concurrency: 1 },
    jobs: {
      ...jobs,
      work: async (queue, _, handler) => void work.set(queue.name, () => handler({} as never, context)),
      schedule: async () => {},
    },
  });
  await work.get('report-housekeeping')?.();
  expect(await requests()).toHaveLength(before);
  await work.get('report-schedules')?.();
  expect(await requests()).toHaveLength(before + 1);
  stop();
});

it('continues with the other schedules if one schedule fails, and retries the failed schedule on the next run', async () => {
  await desk.db.query('DELETE FROM relatorios_programados');
  for (const { body } of [await schedule(), await schedule()]) await makeDue(body.scheduleId);
  const { jobs } = desk.parts.reports;
  let isFirst = true;
  const enqueue: typeof jobs.enqueue = async (...job) => {
    if (!isFirst) return jobs.enqueue(...job);
    isFirst = false;
    throw new Error('the queue is away');
  };
  expect(await place({ jobs: { enqueue } })).toBe(1);
  expect(await place()).toBe(1);
});

it.each([
  [0, '03'],
  [8, '11'],
  [23, '02'],
])('a schedule for hour %i in São Paulo keeps that hour after a late run', async (hour, utcHour) => {
  await desk.db.query('DELETE FROM relatorios_programados');
  const { next } = (await schedule({ every: 'day', hour })).body;
  expect(next).toContain(`T${utcHour}:00:00`);

  const hoursLater = (hours: number): Date => new Date(Date.parse(next) + hours * 3_600_000);
  await desk.db.query('DELETE FROM relatorios');
  expect(await place({ clock: () => hoursLater(5) })).toBe(1);
  expect(await list()).toMatchObject([{ next: hoursLater(24).toISOString() }]);
});

/** Creates one schedule that was first due at `due`, and returns the periods of its reports after `runs` passes. */
const periodsOf = async (change: object, due: string, runs: number) => {
  await desk.db.query('DELETE FROM relatorios_programados; DELETE FROM relatorios');
  await schedule({ days: undefined, ...change });
  await desk.db.query('UPDATE relatorios_programados SET proximo = $1', [due]);

  for (let run = 0; run < runs; run++) {
    await place();
  }
  const { rows } = await desk.db.query<{ from: string | null; to: string }>(
    `SELECT pedido->>'from' AS from, pedido->>'to' AS to FROM relatorios ORDER BY 2`,
  );
  return rows;
};

it('twelve monthly reports have every order of the year once, even if they are all made up after downtime', async () => {
  const periods = await periodsOf({}, '2024-02-01T09:00:00Z', 12);

  // An order at the first and at the last instant of each local day, from 31 December to 1 January.
  const days = Array.from(
    { length: 368 },
    (_, day) => Date.parse('2023-12-31T00:00:00-03:00') + day * 86_400_000,
  );
  const reportsWith = (at: number): number[] =>
    periods.flatMap(({ from, to }, month) =>
      Date.parse(from ?? '') <= at && at < Date.parse(to) ? [month] : [],
    );

  for (const start of days) {
    const day = new Date(start);
    const expected = day.getUTCFullYear() === 2024 ? [day.getUTCMonth()] : [];
    expect([reportsWith(start), reportsWith(start + 86_399_999)]).toEqual([expected, expected]);
  }
});

it.each([
  [{ every: 'week' }, '2026-02-23T03:00:00.000Z'],
  [{ every: 'week', days: 10 }, '2026-02-20T03:00:00.000Z'],
  [{ every: 'week', days: 'all' }, null],
  [{ every: 'day' }, null],
])('a schedule of %o that runs late on Monday 2 March covers whole days from %s', async (change, from) => {
  expect(await periodsOf(change, '2026-03-02T23:00:00-03:00', 1)).toEqual([
    { from, to: '2026-03-02T03:00:00.000Z' },
  ]);
});

it('the upgrade turns only monthly schedules of 30 days into calendar months', async () => {
  await desk.db.query('DELETE FROM relatorios_programados');
  for (const change of [{ days: 30 }, { days: 'all' }, { days: 31 }, { every: 'week', days: 30 }]) {
    await schedule(change);
  }

  await desk.db.query('ALTER TABLE relatorios_programados DROP COLUMN cobre_anterior');
  await desk.db.query(
    await readFile(new URL('../../migrations/0136_schedule_periods.sql', import.meta.url), 'utf8'),
  );

  expect(await list()).toMatchObject([
    { covers: 'previous', days: null },
    { covers: 'all', days: null },
    { covers: 'days', days: 31 },
    { covers: 'days', days: 30 },
  ]);
});
