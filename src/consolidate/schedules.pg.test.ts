// @module-tag slow

import { randomUUID } from 'node:crypto';
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { runCommand } from '../../test/services/builders/command-line.ts';
import { type TestDatabase, testDatabase } from '../../test/services/servers/postgres.ts';
import { register as registerSchedules } from '../entry/commands/schedules.ts';
import { parseConfig } from '../platform/config.ts';
import { openRunLastro } from '../platform/jobs/child-process.ts';
import type { Jobs } from '../platform/jobs/jobs.ts';
import { openJobs } from '../platform/jobs/open-jobs.ts';
import { enqueueRun, scheduledRuns } from '../platform/jobs/run-kinds.ts';
import { listRuns } from '../platform/jobs/runs.ts';
import { workOnRuns } from '../platform/jobs/work.ts';
import { acquireLease, releaseLease } from '../platform/ledger/leases.ts';
import { silentLog } from '../platform/log.ts';
import { transaction } from '../platform/postgres/pool.ts';
import { register } from './cli.ts';
import { consolidateQueues, consolidateRun } from './jobs.ts';
import { leaseName } from './runs.ts';

let database: TestDatabase;
let folder: string;
let jobs: Jobs;

beforeAll(async () => {
  database = await testDatabase();
  folder = await mkdtemp(join(tmpdir(), 'lastro-schedules-'));
  await mkdir(join(folder, 'inbox'));
  await writeFile(join(folder, 'inbox', 'a.json'), '{"a":1}');
  jobs = await openJobs({ url: database.url, queues: consolidateQueues, works: true, log: silentLog() });
});

afterAll(async () => {
  await jobs.close();
  await database.drop();
  await rm(folder, { recursive: true, force: true });
});

const lastro = async (...args: string[]): Promise<string> =>
  (await runCommand(register, ['consolidate', 'schedule', ...args], { pool: database.pool })).stdout;
const schedules = async (...args: string[]): Promise<string> =>
  (await runCommand(registerSchedules, ['schedules', ...args], { pool: database.pool })).stdout;
const inbox = (): string => join(folder, 'inbox');

describe('consolidation schedules', () => {
  it('adds, lists, replaces and removes schedules, one per table', async () => {
    await lastro('add', inbox(), '--table', 'kconnect.events', '--cron', '*/5 * * * *', '--wait-mb', '50');
    await lastro('add', inbox(), '--table', 'kconnect.other', '--cron', '0 2 * * *');
    await lastro('add', inbox(), '--table', 'kconnect.events', '--cron', '*/10 * * * *', '--batch-mb', '5');
    const source = `file://${inbox()}`;
    const listed = async () =>
      JSON.parse(await schedules('--kind', 'consolidate', '--json')).map(({ cron, input }) => ({
        cron,
        ...input,
      }));
    const events = { source, table: 'kconnect.events', cron: '*/10 * * * *', batchMb: 5 };
    expect(await listed()).toEqual([events, { source, table: 'kconnect.other', cron: '0 2 * * *' }]);
    await schedules('remove', 'consolidate', 'kconnect.other');
    expect(await listed()).toEqual([events]);
    await expect(schedules('remove', 'consolidate', 'kconnect.other')).rejects.toThrow('not found');
  });

  it('finds the domains of a schedule in the current configuration folder', async () => {
    onTestFinished(() => void vi.unstubAllEnvs());
    const domainsIn = (config: string): string => join(folder, config, 'files', 'domains');
    for (const config of ['old', 'old-2', 'new']) await mkdir(domainsIn(config), { recursive: true });
    const schedule = async (domains: string, workerConfig: string) => {
      vi.stubEnv('LASTRO_CONFIG_ROOT', join(folder, 'old'));
      await lastro('add', inbox(), '--table', 'a.moved', '--cron', '0 2 * * *', '--domains', domains);
      const [added] = await scheduledRuns(jobs, consolidateRun);
      await schedules('remove', 'consolidate', 'a.moved');

      vi.stubEnv('LASTRO_CONFIG_ROOT', join(folder, workerConfig));
      return added && consolidateRun.command(added.input);
    };

    expect(await schedule(domainsIn('old'), 'new')).toContain(domainsIn('new'));
    expect(await schedule(domainsIn('old'), 'without-domains')).toContain(domainsIn('old'));
    expect(await schedule(domainsIn('old-2'), 'new')).toContain(domainsIn('old-2'));
  });

  it.each([
    [['--table', 'kconnect.x', '--cron', 'often'], '--cron: expected five fields'],
    [['--table', 'events', '--cron', '* * * * *'], 'expected namespace.name'],
    [['--table', 'kconnect.x'], 'expected --table namespace.name and --cron'],
    [['--table', 'k.x', '--cron', '* * * * *', '--domains', 'nowhere'], 'folder of SQL models not found'],
    [['--table', 'k.x', '--cron', '* * * * *', '--partition', 'b'], '--partition: expected'],
  ])(
    'refuses to add a consolidation schedule with a missing or invalid option: %j',
    async (options, message) => {
      await expect(lastro('add', inbox(), ...options)).rejects.toThrow(message);
    },
  );

  it('a scheduled consolidation passes its source, table and limits as arguments to `lastro consolidate`', () => {
    const run = { source: 's3://b/p', table: 'k.e', waitMb: 5, waitMinutes: 60, maxBatchSeconds: 9 };
    expect(consolidateRun.command(run).join(' ')).toBe(
      'consolidate s3://b/p --table k.e --wait-mb 5 --wait-minutes 60 --max-batch-seconds 9 --json',
    );
  });
});

describe('scheduled consolidation runs', () => {
  it('runs consolidation in a child process, retries a failed one, and skips a table that is leased', async () => {
    const stopping = new AbortController();
    const run = openRunLastro({ home: join(folder, 'home'), stopping: stopping.signal });
    const ended: number[] = [];
    const refused = { code: 2, stdout: '', stderr: 'lastro: expected namespace.name' };
    let deaths = 1;
    process.env.DATABASE_URL = database.url;
    await workOnRuns(
      {
        config: parseConfig({}),
        jobs,
        db: database.pool,
        log: silentLog(),
        runLastro: async (args, options) => {
          if (deaths-- > 0) return { code: 1, stdout: '', stderr: 'lastro: the disk is full' };
          const answer = args.includes('wrong') ? refused : await run(args, options);
          ended.push(answer.code);
          return answer;
        },
      },
      consolidateRun,
    );
    const round = { source: inbox(), table: 'kconnect.events' };
    const start = (data = round) =>
      transaction(database.pool, (tx) => enqueueRun(jobs, tx, consolidateRun, data));
    const states = async (): Promise<string[]> =>
      (await listRuns(database.pool)).map(
        ({ state, counts, error }) => `${state} ${error ?? (counts as { rows: number }).rows}`,
      );

    await start();
    await expect.poll(jobs.overview).toContainEqual(expect.objectContaining({ deferred: 1, active: 0 }));
    const full = 'failed the disk is full';
    expect(await states()).toEqual([full]);

    await start();
    await expect.poll(() => ended, { timeout: 60_000 }).toEqual([0]);
    expect(await states()).toEqual(['done 1', full]);

    const lease = { name: leaseName(round.table), holder: 'someone', ttlMs: 60_000 };
    const taken = await acquireLease(database.pool, lease);
    await start();
    await start({ ...round, table: 'wrong' });
    // A usage error is not retried.
    await expect
      .poll(() => jobs.dead(10), { timeout: 60_000 })
      .toMatchObject([{ error: { message: expect.stringContaining('expected namespace.name') } }]);
    expect(ended).toEqual([0, 2]);
    expect(await states()).toEqual(['failed expected namespace.name', 'done 1', full]);
    if (taken.acquired) await releaseLease(database.pool, taken.lease);

    const gone = { ...round, source: `file://${join(folder, 'gone')}` };
    await start(gone);
    await expect
      .poll(() => listRuns(database.pool, { limit: 1 }), { timeout: 60_000 })
      .toMatchObject([
        {
          subject: round.table,
          state: 'failed',
          trigger: 'schedule',
          input: gone,
          error: expect.stringContaining('no directory at'),
        },
      ]);
    delete process.env.DATABASE_URL;
  });
});

it('a data worker leaves a consolidation whose folder it lacks to others, and runs it if nobody else does', async () => {
  const queued: object[] = [];
  const runLastro = vi.fn(async () => ({ code: 0, stdout: '{}', stderr: '' }));
  let handle = async (_job: object) => {};
  const context = { id: randomUUID(), attempt: 0, signal: new AbortController().signal, setOrder: () => {} };
  const inMemory: Jobs = {
    ...jobs,
    enqueue: async (_tx, _queue, job) => void queued.push(job),
    work: async (_queue, _slots, handler) => {
      handle = (job) => handler(job, context);
    },
  };
  const deps = { config: parseConfig({}), jobs: inMemory, db: database.pool, log: silentLog(), runLastro };
  await workOnRuns({ ...deps, permanentRole: 'data' }, consolidateRun);
  const table = 'kconnect.elsewhere';

  await handle({ input: { table, source: `file://${inbox()}-elsewhere` } });
  await handle({ input: { table, source: 's3://b/p', domains: join(folder, 'elsewhere') } });
  expect(queued).toHaveLength(2);
  expect(runLastro).not.toHaveBeenCalled();

  await handle({ input: { table, source: `file://${inbox()}` } });
  await handle({ input: { table, source: 's3://b/p' } });
  expect(runLastro).toHaveBeenCalledTimes(2);

  for (const job of queued) await handle(job);
  expect(runLastro).toHaveBeenCalledTimes(4);
});
