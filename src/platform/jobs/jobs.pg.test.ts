// @module-tag slow
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { eventually } from '../../../test/services/builders/desk.ts';
import { type TestDatabase, testDatabase } from '../../../test/services/servers/postgres.ts';
import { silentLog } from '../log.ts';
import { openMetrics } from '../metrics.ts';
import { transaction } from '../postgres/pool.ts';
import { type DeadJob, type Jobs, PermanentJobError, type Queue } from './jobs.ts';
import { openJobs } from './open-jobs.ts';
import { watchStuckJobs } from './stuck-jobs.ts';

type Work = { name: string };

const queueOf = (name: string): Queue<Work> => ({
  name,
  role: 'any',
  retryLimit: 1,
  retryDelaySeconds: 1,
  retryDelayMaxSeconds: 1,
  expireInSeconds: 60,
  urgent: true,
});

// Opening the job system takes longer than most of these tests, so they share one and each gets its own
// queue.
const queues = Array.from({ length: 17 }, (_, index) => queueOf(`work_${index}`));
const unused = [...queues];
const newQueue = (): Queue<Work> => unused.pop() ?? expect.unreachable('expected a queue for each test');
const grouped: Queue<Work> = { ...queueOf('grouped'), maxPerGroup: 2 };
const ordered: Queue<Work> = { ...queueOf('ordered'), orderedByKey: true };
const sequenced: Queue<Work> = { ...queueOf('sequenced'), orderedByKey: true };

let database: TestDatabase;
let jobs: Jobs;
const metrics = openMetrics('test');

const open = (works: boolean): Promise<Jobs> =>
  openJobs({
    url: database.url,
    queues: [...queues, grouped, ordered, sequenced],
    works,
    log: silentLog(),
    ...(works ? { metrics } : {}),
  });

beforeAll(async () => {
  database = await testDatabase();
  jobs = await open(true);
});
afterAll(async () => {
  await jobs.close();
  await database.drop();
});

const add = (to: Queue<Work>, name: string, options = {}) =>
  transaction(database.pool, (tx) => jobs.enqueue(tx, to, { name }, options));

const deadOf = async ({ name }: Queue<Work>): Promise<DeadJob[]> =>
  (await jobs.dead(100)).filter(({ queue }) => queue === name);

const deadAfter = (count: number, of: Queue<Work>) =>
  eventually(`${count} dead jobs`, async () => {
    const dead = await deadOf(of);
    return dead.length === count ? dead : undefined;
  });

const overviewOf = async ({ name }: Queue<Work>) =>
  (await jobs.overview()).find(({ queue }) => queue === name);

it('polls all queues with one statement while idle', { tags: ['long'] }, async () => {
  await jobs.work(newQueue(), 64, async () => {});
  await jobs.work(grouped, 16, async () => {});
  const count = async (): Promise<number> => {
    const { rows } = await database.pool.query<{ n: number }>(
      'SELECT xact_commit::int AS n FROM pg_stat_database WHERE datname = current_database()',
    );
    return rows[0]?.n ?? 0;
  };
  // PostgreSQL's statistics lag by up to ten seconds, so the first samples may include earlier activity.
  await eventually('three seconds with few statements', async () => {
    const before = await count();
    await sleep(3_000);
    return (await count()) - before < 20 || undefined;
  });
});

describe.concurrent('jobs', () => {
  it('runs a job only if the transaction that enqueued it commits', async () => {
    const queue = newQueue();
    const ran: string[] = [];
    await jobs.work(queue, 4, async ({ name }) => void ran.push(name));
    await expect(
      transaction(database.pool, async (tx) => {
        await jobs.enqueue(tx, queue, { name: 'undone' });
        throw new Error('undo');
      }),
    ).rejects.toThrow('undo');
    await add(queue, 'done');
    await eventually('the job', async () => (ran.length > 0 ? true : undefined));
    expect(ran).toEqual(['done']);
  });

  it('enqueues several jobs at once', async () => {
    const queue = newQueue();
    const ran: string[] = [];
    await jobs.work(queue, 4, async ({ name }) => void ran.push(name));
    await transaction(database.pool, async (tx) => {
      await jobs.enqueueAll(tx, queue, []);
      await jobs.enqueueAll(
        tx,
        queue,
        ['one', 'two', 'three'].map((name) => ({ name })),
      );
    });
    await eventually('all of them', async () => (ran.length === 3 ? true : undefined));
    expect(ran.sort()).toEqual(['one', 'three', 'two']);
  });

  it('enqueues from a non-worker process, and defers a job by afterSeconds', async () => {
    const queue = newQueue();
    const adder = await open(false);
    try {
      await transaction(database.pool, (tx) => adder.enqueue(tx, queue, { name: 'from the API' }));
    } finally {
      await adder.close();
    }
    expect(await overviewOf(queue)).toMatchObject({ waiting: 1, deferred: 0 });
    await add(queue, 'later', { afterSeconds: 3_600 });
    expect(await overviewOf(queue)).toMatchObject({ waiting: 1, deferred: 1 });
  });

  it('retries a failed job and passes it the attempt number', async () => {
    const queue = newQueue();
    const tries: number[] = [];
    await jobs.work(queue, 1, async (_, { attempt }) => {
      tries.push(attempt);
      if (attempt === 0) throw new Error('not yet');
    });
    await add(queue, 'second time lucky');
    await eventually('the second try', async () => (tries.length === 2 ? true : undefined));
    expect(tries).toEqual([0, 1]);
    expect(await deadOf(queue)).toEqual([]);
  });

  it('runs a higher-priority job before earlier ones', async () => {
    const queue = newQueue();
    const ran: string[] = [];
    await transaction(database.pool, (tx) =>
      jobs.enqueueAll(tx, queue, [{ name: 'flood' }, { name: 'few' }], [-1, 0]),
    );
    await jobs.work(queue, 1, async ({ name }) => void ran.push(name));
    await eventually('both', async () => (ran.length === 2 ? true : undefined));
    expect(ran).toEqual(['few', 'flood']);
  });

  it('runs jobs with the same key one at a time in order, and continues past a dead-lettered job', async () => {
    const ran: string[] = [];
    let atOnce = 0;
    let most = 0;
    await jobs.work(ordered, 8, async ({ name }) => {
      most = Math.max(most, ++atOnce);
      await sleep(20);
      ran.push(name);
      atOnce--;
      if (name === 'bad') throw new PermanentJobError('no');
    });
    for (const name of ['1', '2', 'bad', '4']) await add(ordered, name, { key: 'ord_1' });
    await eventually('all of them', async () => (ran.length === 4 ? true : undefined));
    expect(ran).toEqual(['1', '2', 'bad', '4']);
    expect(most).toBe(1);
    expect(await deadOf(ordered)).toHaveLength(1);
  });

  it('runs jobs with the same key in the order of enqueueing, also within a transaction that began earlier', async () => {
    const names = ['1', '2', '3', '4', '5', '6'];
    const ran: string[] = [];
    await transaction(database.pool, async (tx) => {
      await add(sequenced, '0', { key: 'ord_1' });
      for (const name of names) await jobs.enqueue(tx, sequenced, { name }, { key: 'ord_1' });
    });

    await jobs.work(sequenced, 8, async ({ name }) => void ran.push(name));

    await eventually('all of them', async () => (ran.length === 7 ? true : undefined));
    expect(ran).toEqual(['0', ...names]);
  });
});

describe.concurrent('dead jobs', () => {
  it('dead-letters a job after its last retry, with its payload and error', async () => {
    const queue = newQueue();
    await jobs.work(queue, 1, async () => {
      throw new TypeError('the poison');
    });
    await add(queue, 'poisoned');
    const [dead] = await deadAfter(1, queue);
    expect(dead).toEqual({
      id: expect.any(String),
      queue: queue.name,
      data: { name: 'poisoned' },
      error: expect.objectContaining({ message: 'the poison', name: 'TypeError' }),
      diedAt: expect.stringMatching(/^\d{4}-\d\d-\d\dT/),
    });
    expect(await overviewOf(queue)).toMatchObject({ dead: 1 });
  });

  it('dead-letters a job at once on PermanentJobError, without affecting the rest of its batch', async () => {
    const queue = newQueue();
    const ran: string[] = [];
    await jobs.work(queue, 8, async ({ name }) => {
      ran.push(name);
      if (name === 'unwanted') throw new PermanentJobError('nobody wants it, says maria@example.com');
    });
    await transaction(database.pool, async (tx) => {
      for (const name of ['one', 'unwanted', 'two']) await jobs.enqueue(tx, queue, { name });
    });
    const [dead] = await deadAfter(1, queue);
    expect(dead?.error).toMatchObject({ message: 'nobody wants it, says m***@example.com' });
    await eventually('the others', async () => (ran.length === 3 ? true : undefined));
    expect(ran.toSorted()).toEqual(['one', 'two', 'unwanted']);
  });

  it('redrives one dead job, or all dead jobs of a queue', async () => {
    const [queue, other] = [newQueue(), newQueue()];
    let well = false;
    const ran: string[] = [];
    const handler = async ({ name }: Work): Promise<void> => {
      if (!well) throw new PermanentJobError('ill');
      ran.push(name);
    };
    await jobs.work(queue, 4, handler);
    await jobs.work(other, 4, handler);
    for (const name of ['a', 'b', 'c']) await add(queue, name);
    await add(other, 'of another queue');
    const dead = await deadAfter(3, queue);
    await deadAfter(1, other);
    well = true;

    const one = dead.find(({ data }) => (data as Work).name === 'b');
    expect(await jobs.redrive(queue.name, [one?.id ?? ''])).toBe(1);
    await eventually('the redriven job', async () => (ran.length === 1 ? true : undefined));
    expect(ran).toEqual(['b']);
    expect(await jobs.redrive(queue.name)).toBe(2);
    await eventually('the others', async () => (ran.length === 3 ? true : undefined));
    expect(ran.toSorted()).toEqual(['a', 'b', 'c']);
    expect([await deadOf(queue), await deadOf(other)]).toEqual([[], [expect.anything()]]);
    expect(await jobs.redrive(queue.name)).toBe(0);
  });

  it('keeps only the newest dead job of a schedule, until the schedule succeeds', async () => {
    const queue = newQueue();
    let well = false;
    let tries = 0;
    await jobs.work(queue, 1, async ({ name }) => {
      tries++;
      if (!well) throw new PermanentJobError(`ill, as is ${name}`);
    });
    await jobs.schedule({ queue, cron: '0 0 1 1 *', data: { name: 'yearly' } });
    await add(queue, 'not scheduled');
    for (const name of ['yearly', 'yearly', 'yearly']) await add(queue, name);
    await eventually('the four tries', async () => (tries === 4 ? true : undefined));
    await deadAfter(2, queue);
    well = true;
    await add(queue, 'yearly');
    const [left] = await deadAfter(1, queue);
    expect(left?.data).toEqual({ name: 'not scheduled' });
  });
});

it('the stuck-jobs metric counts a dead-lettered job of an hourly schedule only after 15 minutes of failures', async () => {
  const queue = newQueue();
  const registry = openMetrics('stuck');
  watchStuckJobs({ db: database.pool, metrics: registry, log: silentLog() });
  const stuck = async (): Promise<number> =>
    (await registry.getSingleMetric('lastro_jobs_stuck')?.get())?.values.find(
      ({ labels }) => labels['queue'] === `${queue.name}_dead`,
    )?.value ?? 0;
  await jobs.work(queue, 1, async () => {
    throw new PermanentJobError('ill');
  });
  const cron = `${(new Date().getUTCMinutes() + 30) % 60} * * * *`;
  await jobs.schedule({ queue, cron, data: { name: 'hourly' } });
  await add(queue, 'hourly');
  await add(queue, 'once');
  await deadAfter(2, queue);
  expect(await stuck()).toBe(1);
  await database.pool.query(
    `UPDATE pgboss.job SET created_on = created_on - interval '1 hour', start_after = start_after - interval '1 hour'
     WHERE name = $1`,
    [`${queue.name}_dead`],
  );
  expect(await stuck()).toBe(1);
  await add(queue, 'hourly');
  await expect.poll(stuck).toBe(2);
});

it('lists dead jobs newest first, up to the limit', async () => {
  const queue = newQueue();
  await jobs.work(queue, 1, async () => {
    throw new PermanentJobError('ill');
  });
  for (const [index, name] of ['a', 'b', 'c'].entries()) {
    await add(queue, name);
    await deadAfter(index + 1, queue);
  }
  expect((await jobs.dead(2)).map(({ data }) => (data as Work).name)).toEqual(['c', 'b']);
});

it('exports metrics for job duration, outcome and queue depth', async () => {
  const queue = newQueue();
  await jobs.work(queue, 1, async ({ name }) => {
    if (name === 'bad') throw new PermanentJobError('no');
  });
  await add(queue, 'good');
  await add(queue, 'bad');
  await deadAfter(1, queue);
  const text = await metrics.metrics();
  for (const outcome of ['done', 'failed'])
    expect(text).toMatch(
      new RegExp(`lastro_job_duration_seconds_count\\{.*queue="${queue.name}",outcome="${outcome}".*\\} 1`),
    );
  expect(text).toMatch(new RegExp(`lastro_jobs\\{.*queue="${queue.name}_dead",state="waiting".*\\}`));
});

it('finishes running jobs on close, and leaks no connections on close or a failed start', async () => {
  const queue = newQueue();
  let finished = false;
  const started = Promise.withResolvers<void>();
  await jobs.work(queue, 1, async () => {
    started.resolve();
    await sleep(300);
    finished = true;
  });
  await add(queue, 'slow');
  await started.promise;
  await jobs.close();
  expect(finished).toBe(true);

  const unnamed = [queueOf('no name of a queue')];
  await expect(
    openJobs({ url: database.url, queues: unnamed, works: true, log: silentLog() }),
  ).rejects.toThrow();

  const connections = async () => {
    const { rows } = await database.pool.query(
      "SELECT pid, query FROM pg_stat_activity WHERE application_name = 'lastro-jobs' AND datname = current_database()",
    );
    return rows;
  };
  // A pool ends before its backends have exited. The timeout must stay below the ten seconds after which a leaked pool
  // would close its idle connections by itself.
  await expect.poll(connections, { timeout: 5_000 }).toEqual([]);
});
