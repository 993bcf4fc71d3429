import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { CronExpressionParser } from 'cron-parser';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { runCommand } from '../../../test/services/builders/command-line.ts';
import { type Desk, openDesk } from '../../../test/services/builders/desk.ts';
import { archiveRun } from '../../archive/jobs.ts';
import { maintenanceRun } from '../../lake/jobs.ts';
import { scheduleRun } from '../../platform/jobs/run-kinds.ts';
import { auditCheckQueue } from '../../platform/security/audit-check.ts';
import { backupRun, drillRun } from '../../recovery/jobs.ts';
import { commandGroups } from './groups.ts';

let desk: Desk;
let as: string;

beforeAll(async () => {
  desk = await openDesk({ worker: false });
  as = await desk.token('CRD01', 'reports:read reports:write');
});
afterAll(() => desk.close());

const lastro = async (...args: string[]): Promise<string> => {
  const env = { DATABASE_URL: desk.databaseUrl, LASTRO_HOME: desk.home };
  return (await runCommand((await commandGroups[args[0]].load()).register, args, { pool: desk.db, env }))
    .stdout;
};
const json = async (...args: string[]) => JSON.parse(await lastro(...args, '--json'));

it('`lastro schedules` lists scheduled jobs with their next and last runs, and includes internal jobs only with --all', async () => {
  const { jobs } = desk.parts;
  await scheduleRun(jobs, maintenanceRun, { cron: '17 * * * *', input: { scope: 'metadata' } });
  await scheduleRun(jobs, archiveRun, { cron: '0 3 * * *', input: { table: 'ordens' } });
  for (const kind of [backupRun, drillRun]) await scheduleRun(jobs, kind, { cron: '0 4 * * 0', input: {} });
  await jobs.schedule({ queue: auditCheckQueue, cron: '40 5 * * *' });
  await lastro('table', 'maintain', '--scope', 'metadata');

  const kindsOf = async (...args: string[]) => [
    ...new Set((await json('schedules', ...args)).map(({ kind }) => kind)),
  ];
  expect(await kindsOf()).toEqual(['archive', 'backup', 'drill', 'maintenance', 'pipeline']);
  expect(await kindsOf('--all')).toContain('internal');
  expect(await json('schedules', '--kind', 'maintenance')).toMatchObject([
    {
      cron: '17 * * * *',
      timeZone: 'UTC',
      nextRunAt: expect.stringMatching(/:17:00\.000Z$/),
      lastRun: { state: 'done' },
    },
  ]);
  await expect(lastro('schedules', 'remove', 'archive', 'ordens')).rejects.toThrow('ARCHIVE_SCHEDULE=off');
});

it("`lastro schedules` lists every schedule of each pipeline, and computes the next run in the pipeline's time zone", async () => {
  const found = await json('schedules', '--kind', 'pipeline');
  const pipelines = await json('pipeline', 'list');
  expect(found).toHaveLength(pipelines.flatMap(({ windows }) => windows.split(', ')).length);
  const { cron, nextRunAt } = found.find(
    (each) => each.timeZone === 'America/Sao_Paulo' && /^\d+ \d+ /.test(each.cron),
  );
  expect(new Date(nextRunAt).getUTCHours()).toBe((Number(cron.split(' ')[1]) + 3) % 24);
});

it('`lastro schedules` lists and removes a schedule that was added with `lastro consolidate schedule add`', async () => {
  const inbox = join(desk.home, 'inbox');
  await mkdir(inbox);
  const add = () =>
    lastro('consolidate', 'schedule', 'add', inbox, '--table', 'app.events', '--cron', '30 2 * * *');
  await add();
  expect(await lastro('schedules', '--kind', 'consolidate')).toMatch(
    /consolidate +app\.events +30 2 \* \* \* +UTC .* 02:30 .*inbox/,
  );
  expect(await json('schedules', 'remove', 'consolidate', 'app.events')).toEqual({
    kind: 'consolidate',
    name: 'app.events',
  });
  expect(await json('schedules', '--kind', 'consolidate')).toEqual([]);
  await expect(lastro('schedules', 'remove', 'consolidate', 'app.events')).rejects.toMatchObject({
    exitCode: 1,
  });
});

it.each([
  ['day', 2],
  ['week', undefined],
  ['month', 23],
])('lists a report scheduled every %s, and audits its removal', async (every, hour) => {
  const until = new Date(Date.now() + 100 * 86_400_000).toISOString();
  const report = { kind: 'order-trends', format: 'csv', purpose: 'Acompanhamento mensal' };
  const { body } = await desk.call<{ scheduleId: string; next: string }>('POST', '/v1/reports/schedules', {
    as,
    body: { every, hour, until, report },
  });
  const [listed] = await json('schedules', '--kind', 'report');
  expect(listed).toMatchObject({
    name: body.scheduleId,
    nextRunAt: body.next,
    details: expect.stringContaining('order-trends (csv)'),
  });
  expect(
    CronExpressionParser.parse(listed.cron, { tz: listed.timeZone }).includesDate(new Date(body.next)),
  ).toBe(true);

  await lastro('schedules', 'remove', 'report', body.scheduleId);
  expect((await desk.call('GET', '/v1/reports/schedules', { as })).body).toEqual({ items: [] });
  const audit = await desk.db.query('SELECT acao FROM trilha_auditoria WHERE recurso = $1', [
    body.scheduleId,
  ]);
  expect(audit.rows).toEqual([{ acao: 'report.schedule.remove' }]);
  await expect(lastro('schedules', 'remove', 'report', body.scheduleId)).rejects.toThrow('not found');
});
