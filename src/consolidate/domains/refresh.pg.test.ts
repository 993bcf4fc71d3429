// @module-tag slow
import { describe, expect, it } from 'vitest';
import {
  type ConsolidateFixture,
  eachTestConsolidates,
  liveLocations,
} from '../../../test/services/builders/consolidate.ts';
import type { TestDatabase } from '../../../test/services/servers/postgres.ts';
import { staleReaders } from '../../lake/lake.ts';
import { previewRollback, rollbackRun } from '../rollback.ts';
import { parseDomain } from './models.ts';

let database: TestDatabase;
let fixture: ConsolidateFixture;

eachTestConsolidates((made) => {
  ({ database, fixture } = made);
});

const dayLater = (days: number) => () => new Date(Date.UTC(2026, 10, 22 + days, 12));

const messages = async (): Promise<{ topic: string; key: string; body: Record<string, unknown> }[]> =>
  (await database.pool.query('SELECT topic, key, body FROM consolidate_feedback ORDER BY seq')).rows;

const simple = parseDomain(
  'simple.sql',
  `-- key: day, n
   -- feedback: changes
   SELECT day, CAST(payload ->> '$.n' AS BIGINT) AS n, max(payload ->> '$.v') AS v FROM events GROUP BY ALL
   -- test: no bad value
   SELECT * FROM result WHERE v = 'bad'`,
);

describe('SQL model refresh', () => {
  it('a SQL model refreshes only changed days, reports changed records, resumes after a crash, and is rebuilt if its SQL changes', async () => {
    const deps = { domains: [simple], feedbackTopic: 'lake' };
    await fixture.put('a.json', '{"n":1,"v":"a"}\n{"n":9007199254740993,"v":"b"}');
    await fixture.run({ ...deps, clock: dayLater(0) });
    await fixture.put('b.json', '{"n":3,"v":"c"}');
    await fixture.run({ ...deps, clock: dayLater(1) });
    const files = await liveLocations(fixture.lake, 'kconnect.simple');
    await fixture.put('c.json', '{"n":3,"v":"d"}\n{"n":4,"v":"e"}');
    const crash = (point: string) => {
      if (point === 'after-commit') throw new Error('crash');
    };
    await expect(fixture.run({ ...deps, clock: dayLater(1), failpoint: crash })).rejects.toThrow('crash');
    expect(await liveLocations(fixture.lake, 'kconnect.simple')).toEqual(files);
    await fixture.run({ ...deps, clock: dayLater(2) });
    const after = await liveLocations(fixture.lake, 'kconnect.simple');
    expect(after.filter((file) => files.includes(file))).toHaveLength(1);
    const rows = (await fixture.rows('kconnect.simple')).map((row) => `${row.n} ${row.v}`);
    expect(rows.sort()).toEqual(['1 a', '3 d', '4 e', '9007199254740993 b']);
    const changes = (
      await database.pool.query(
        `SELECT body::text FROM consolidate_feedback WHERE topic = 'lake.simple' ORDER BY seq`,
      )
    ).rows;
    expect(changes).toHaveLength(5);
    expect(changes.map(({ body }) => body as string).join()).toContain('"n":9007199254740993');

    // A changed model rebuilds the table, with new columns.
    const wider = parseDomain(
      'simple.sql',
      `-- key: day, n
       SELECT day, CAST(payload ->> '$.n' AS BIGINT) AS n, max(payload ->> '$.v') AS v,
              max(length(document)) AS size, 1.5::DECIMAL(9, 2) AS price FROM events GROUP BY day, n`,
    );
    await fixture.run({ domains: [wider] });
    await fixture.run({ domains: [{ ...wider, hash: 'another' }] });
    const wide = (await fixture.rows('kconnect.simple')).map(({ n, v, size }) => `${n} ${v} ${size}`);
    expect(wide.sort()).toEqual(['1 a 15', '3 d 15', '4 e 15', '9007199254740993 b 30']);
  });

  it('a SQL model whose test, key check or query fails is reported and left unchanged, while events and other models are committed', async () => {
    await fixture.put('a.json', '{"n":1,"v":"bad"}');
    const broken = parseDomain('broken.sql', '-- key: day\nSELECT day, nothing FROM events');
    const twice = parseDomain('twice.sql', '-- key: day\nSELECT day, n FROM events, range(2) AS r (n)');
    const fine = parseDomain('fine.sql', '-- key: day\nSELECT day, count(*) AS n FROM events GROUP BY ALL');
    const late = parseDomain(
      'late.sql',
      '-- key: day\nSELECT day + 1 AS day, count(*) AS n FROM events GROUP BY ALL',
    );
    await expect(fixture.run({ domains: [simple, fine, late] })).rejects.toThrow(
      /simple: test "no bad value" found a row/,
    );
    await expect(fixture.run({ domains: [broken] })).rejects.toThrow(/broken: its model failed.*nothing/);
    await expect(fixture.run({ domains: [twice] })).rejects.toThrow(/twice: its key is not unique/);
    await fixture.put('b.json', '{"n":2}');
    await expect(fixture.run({ domains: [late] })).rejects.toThrow(
      /late: expected only rows for 2026-11-22 .*found a row for 2026-11-23/,
    );
    expect(await fixture.rows()).toHaveLength(2);
    expect(await fixture.rows('kconnect.fine')).toHaveLength(1);
    expect(await fixture.rows('kconnect.simple')).toHaveLength(0);
  });
});

it('if runs ingest data without refreshing a SQL model, each affected day is marked stale once and is refreshed when the model next runs', async () => {
  const marks = async () =>
    (await database.pool.query("SELECT FROM sql_model_stale WHERE table_name = 'kconnect.simple'")).rowCount;
  await fixture.put('a.json', '{"n":1}');
  await fixture.run({ domains: [simple], clock: dayLater(0) });
  expect(await marks()).toBe(0);
  for (const name of ['b1.json', 'b2.json']) {
    await fixture.put(name, '{"n":2}');
    await fixture.run({ clock: dayLater(32) });
  }
  expect(await marks()).toBe(1);
  await fixture.put('c.json', '{"n":3}');
  await fixture.run({ domains: [simple], clock: dayLater(33) });
  expect(await fixture.rows('kconnect.simple')).toHaveLength(3);
});

describe('rollback', () => {
  it.each(['', '-- partition: n\n'])(
    'leaves a domain over all days up to date (header %j)',
    async (header) => {
      const sql = "-- key: n\nSELECT (payload ->> 'n')::INT AS n, count(*) AS events FROM events GROUP BY 1";
      const deps = { domains: [parseDomain('totals.sql', header + sql)] };
      await fixture.put('a.json', '{"n":1}');
      await fixture.run(deps);
      await fixture.put('b.json', '{"n":2}');
      const { runId } = await fixture.run(deps);

      await rollbackRun({ ...fixture.deps, ...deps }, { runId });

      expect(await fixture.rows('kconnect.totals')).toHaveLength(1);
      expect((await staleReaders(fixture.deps, ['kconnect.events'])).fields).toEqual({});
    },
  );

  it('rolling back a run undoes its rows, quarantine, SQL models and ledger entry, queues a rollback message, and lets its files be ingested again', async () => {
    const deps = { domains: [simple], feedbackTopic: 'lake' };
    await fixture.put('t+0+0000000000.json', '{"n":1,"v":"a"}');
    await fixture.run({ ...deps, clock: dayLater(0) });
    await fixture.put('t+0+0000000001.json', '{"n":2,"v":"b"}');
    await fixture.put('bad.json', '{');
    const { runId } = await fixture.run({ ...deps, clock: dayLater(0) });
    expect(await fixture.rows('kconnect.simple')).toHaveLength(2);

    const preview = await previewRollback({ ...fixture.deps, ...deps }, runId);
    const undone = await rollbackRun({ ...fixture.deps, ...deps }, { runId });
    expect(preview).toEqual({ ...undone, dryRun: true });

    expect(undone).toMatchObject({ rows: 1, quarantined: 1, domains: ['simple'] });
    expect((await fixture.rows()).map((row) => row.document)).toEqual(['{"n":1,"v":"a"}']);
    expect(await fixture.rows('kconnect.events_quarantine')).toHaveLength(0);
    expect((await fixture.rows('kconnect.simple')).map((row) => row.n)).toEqual([1n]);
    const last = (await messages()).at(-1);
    expect(last?.body).toMatchObject({ status: 'rolled_back', runId, batches: [`${runId}-0`] });
    const { rows: days } = await database.pool.query('SELECT state FROM intervals');
    expect(days).toEqual([{ state: 'hole' }]);
    await expect(rollbackRun(fixture.deps, { runId })).rejects.toThrow('already been rolled back');

    const again = await fixture.run({ ...deps, clock: dayLater(0) });
    expect(again.summary).toMatchObject({ skipped: 1, rows: 1, quarantined: 1, duplicates: 0 });
    expect((await fixture.rows('kconnect.simple')).map((row) => row.n).sort()).toEqual([1n, 2n]);
    expect((await fixture.icebirdRows()).map((row) => row.document).sort()).toEqual([
      '{"n":1,"v":"a"}',
      '{"n":2,"v":"b"}',
    ]);

    // A model omitted from the rollback catches up in the next run, and a model whose SQL changed is fully
    // rebuilt.
    await rollbackRun(fixture.deps, { runId: again.runId });
    const next = await fixture.run({ ...deps, clock: dayLater(1) });
    expect((await fixture.rows('kconnect.simple')).map((row) => row.n).sort()).toEqual([1n, 2n]);
    const wider = parseDomain(
      'simple.sql',
      `-- key: day, n
       SELECT day, CAST(payload ->> '$.n' AS BIGINT) AS n, length(document) AS size FROM events`,
    );
    await rollbackRun({ ...fixture.deps, domains: [wider] }, { runId: next.runId });
    expect((await fixture.rows('kconnect.simple')).map((row) => [row.n, row.size])).toEqual([[1n, 15n]]);
  });
});
