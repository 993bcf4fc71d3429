import type { Pool } from 'pg';
import type { Consolidated, Failpoint } from '../../src/consolidate/consolidate.ts';
import { deliverFeedback, type KafkaMessage } from '../../src/consolidate/feedback/deliver.ts';
import { feedbackChecks } from '../../src/consolidate/feedback/schemas.ts';
import {
  type ConsolidateFixture,
  consolidateFixture,
  eventsTable,
  type Row,
} from '../services/builders/consolidate.ts';
import { type TestDatabase, testDatabase } from '../services/servers/postgres.ts';
import { crashDomains, crashLimits } from './consolidate-inputs.ts';
import { doomedAt, expireLeases, killsItself, orphansAfterCleaning, random } from './dying.ts';

export const failpoints: readonly Failpoint[] = [
  'after-read',
  'after-parquet',
  'before-commit',
  'after-commit',
  'before-feedback',
];

/**
 * Fills the consolidation's inbox with files generated from `seed`: valid, invalid, overwritten, and with
 * duplicate Kafka offsets.
 */
const fillInbox = async (fixture: ConsolidateFixture, seed: number): Promise<void> => {
  const next = random(seed);
  const contents = ['{"a":1}', '{"a":1}\n{"a":2}', '{"a":', '{"a":1,"a":1}', '[1,\n2]', '', '"\\ud800"'];
  for (let file = 0; file < 3 + Math.floor(next() * 5); file++) {
    const content = contents[Math.floor(next() * contents.length)] ?? '';
    const offset = String(Math.floor(next() * 6)).padStart(10, '0');
    const name =
      next() < 0.3
        ? `free-${file}.json`
        : `f${Math.floor(next() * 3)}/t+${Math.floor(next() * 2)}+${offset}.json`;
    await fixture.put(name, content);
  }
};

/** Runs one consolidation that crashes at the `dieAt`-th failpoint. Returns undefined if it crashed. */
const attempt = async (
  fixture: ConsolidateFixture,
  { url, admin, dieAt }: { url: string; admin: Pool; dieAt: number },
): Promise<Consolidated | undefined> => {
  const doomed = doomedAt(dieAt, { url, admin });
  try {
    return await fixture.run({ ...deps, pool: doomed.pool, failpoint: doomed.failpoint });
  } catch (error) {
    if (!doomed.hasDied()) throw error;
    await expireLeases(admin);
    return undefined;
  } finally {
    await doomed.close();
  }
};

/** Returns the state that crashes must not affect: everything except run ids and times. */
const worldOf = async (fixture: ConsolidateFixture): Promise<Record<string, string[]>> => {
  const shown = (rows: Row[], columns: string[]): string[] =>
    rows.map((row) => JSON.stringify(columns.map((column) => String(row[column])))).sort();
  const place = ['object_key', 'position', 'topic', 'kafka_partition', 'kafka_offset'];
  return {
    // Ignore the events' source file: which of two duplicate events survives depends on batch boundaries,
    // which a crash changes.
    events: shown(await fixture.rows(), ['topic', 'kafka_partition', 'kafka_offset', 'document']),
    quarantine: shown(await fixture.rows(`${eventsTable}_quarantine`), [...place, 'reason', 'raw']),
    domain: shown(await fixture.rows('kconnect.by_topic'), ['topic', 'n']),
  };
};

/**
 * Delivers the consolidation's pending feedback (Kafka messages that announce its commits) to a stub, and
 * returns the message ids in the order sent.
 */
const deliverAll = async (pool: Pool): Promise<string[]> => {
  const sent: KafkaMessage[] = [];
  await deliverFeedback({
    pool,
    check: feedbackChecks(crashDomains),
    deadLetterTopic: 'dead',
    send: async (messages) => {
      sent.push(...messages);
    },
  });
  return sent.map(({ topic, headers }) => {
    if (topic === 'dead') throw new Error(`message ${headers.id} is not valid: ${headers.reason}`);
    return String(headers.id);
  });
};

type World = Record<string, string[]> & { readonly orphans: string[] };

export type Crashed = {
  /** The table contents after a consolidation without crashes. */
  readonly calm: World;
  /** The table contents after the crashes and a final complete consolidation. */
  readonly stormy: World;
  /**
   * Ids of the feedback messages (Kafka announcements of table commits) that were sent, and of those that
   * should have been.
   */
  readonly feedback: { readonly sent: string[]; readonly owed: string[] };
};

const deps = { limits: crashLimits, domains: crashDomains, feedbackTopic: 'lake' };

const withDeps = async <T>(
  work: (fixture: ConsolidateFixture, database: TestDatabase) => Promise<T>,
): Promise<T> => {
  const database = await testDatabase();
  const fixture = await consolidateFixture(database.pool);
  try {
    return await work(fixture, database);
  } finally {
    await fixture.close();
    await database.drop();
  }
};

const wholeWorld = async (fixture: ConsolidateFixture): Promise<World> => {
  const orphans = await orphansAfterCleaning(fixture.lake);
  return { ...(await worldOf(fixture)), orphans };
};

const calmWorld = (seed: number): Promise<World> =>
  withDeps(async (fixture) => {
    await fillInbox(fixture, seed);
    await fixture.run(deps);
    return wholeWorld(fixture);
  });

const expectedFeedback = async (pool: Pool): Promise<string[]> => {
  const { rows } = await pool.query<{ commit_id: string }>(
    'SELECT commit_id FROM consolidate_batches WHERE documents > 0',
  );
  return rows.map(({ commit_id }) => commit_id);
};

const finishRun = async (fixture: ConsolidateFixture, pool: Pool): Promise<Omit<Crashed, 'calm'>> => {
  await fixture.run(deps);
  const stormy = await wholeWorld(fixture);
  const sent = [...(await deliverAll(pool)), ...(await deliverAll(pool))];
  return { stormy, feedback: { sent, owed: await expectedFeedback(pool) } };
};

/** Runs a consolidation with up to four crashes at seeded failpoints, then to completion. */
export const crashSeed = async (seed: number): Promise<Crashed> => {
  const calm = await calmWorld(seed);
  const after = await withDeps(async (fixture, { url, pool: admin }) => {
    await fillInbox(fixture, seed);
    const next = random(seed + 1_000);
    for (let kill = 0; kill < 4; kill++) {
      if (await attempt(fixture, { url, admin, dieAt: 1 + Math.floor(next() * 9) })) break;
    }
    return finishRun(fixture, admin);
  });
  return { calm, ...after };
};

/**
 * Runs a consolidation in a process that SIGKILLs itself at the nth hit of a failpoint, then to completion.
 */
export const killedRun = async (
  seed: number,
  point: Failpoint,
  nth: number,
): Promise<Crashed & { killed: boolean }> => {
  const calm = await calmWorld(seed);
  const after = await withDeps(async (fixture, { url, pool: admin }) => {
    await fillInbox(fixture, seed);
    const killed = await killsItself('consolidate-process.ts', [url, fixture.folder, point, String(nth)]);
    await expireLeases(admin);
    return { killed, ...(await finishRun(fixture, admin)) };
  });
  return { calm, ...after };
};
