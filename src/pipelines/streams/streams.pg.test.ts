import { Registry } from 'prom-client';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { type PipelineFixture, pipelineFixture } from '../../../test/services/builders/pipelines.ts';
import { type TestDatabase, testDatabase } from '../../../test/services/servers/postgres.ts';
import { acquireLease, LeaseHeldError } from '../../platform/ledger/leases.ts';
import { type ConsumeDeps, consumeStream } from './consume-stream.ts';
import type { EventSource } from './event-source.ts';
import { watchStreams } from './metrics.ts';
import { openOutbox } from './outbox-source.ts';

let database: TestDatabase;
let fixture: PipelineFixture;

beforeAll(async () => {
  database = await testDatabase();
  fixture = await pipelineFixture(database.pool);
});

afterAll(async () => {
  await fixture.close();
  await database.drop();
});

const at = new Date('2024-01-10T01:59:00Z');

/** A one-partition source that returns these documents two at a time, and calls `end` after the last. */
const listSource = (documents: readonly (string | Uint8Array)[], end: () => void): EventSource => ({
  read: async (positions) => {
    const from = Number(positions.get('0') ?? 0);
    if (from >= documents.length) end();
    const to = Math.min(from + 2, documents.length);
    return {
      events: documents.slice(from, to).map((document, n) => ({
        partition: '0',
        position: BigInt(from + n),
        publishedAt: at,
        key: Buffer.from('k'),
        headers: [['type', 'changed']],
        value: Buffer.from(document),
      })),
      reached: new Map([['0', { next: String(to), readUntil: at, lost: 0n }]]),
    };
  },
  close: async () => {},
});

/** Consumes the documents as a stream until all are read. */
const follow = async (
  name: string,
  documents: readonly (string | Uint8Array)[],
  deps: Partial<ConsumeDeps> = {},
): Promise<void> => {
  const ended = new AbortController();
  const open = () => listSource(documents, () => ended.abort());
  await consumeStream({ ...fixture.deps, gatherMs: 0, ...deps }, name, open, ended.signal);
};

const documents = ['{"n":1}', '{"n":2}', '{"n":3}', '{"n":4}', '{"n":5}'];

it('commits each event exactly once despite failures during and after a commit', async () => {
  let commits = 0;
  const onCommit = (): void => {
    commits += 1;
    if (commits === 2) throw new Error('the process ended');
  };
  await expect(follow('orders', documents, { onCommit })).rejects.toThrow('the process ended');
  const { catalog } = fixture.lake;
  const swap: typeof catalog.swap = async (...change) => {
    await catalog.swap(...change);
    throw new Error('the database went away');
  };
  const broken = { ...fixture.lake, catalog: { ...catalog, swap } };
  await expect(follow('orders', documents, { lake: broken })).rejects.toThrow('the database went away');
  await follow('orders', documents);
  expect(await fixture.rows('bronze.orders', 'posicao, documento, chave, cabecalhos')).toEqual(
    documents.map((documento, n) => ({
      posicao: String(n),
      documento,
      chave: 'k',
      cabecalhos: '[["type","changed"]]',
    })),
  );
});

it('quarantines invalid JSON with its bytes and continues', async () => {
  await follow('mixed', ['{"n":1}', '{"n":', Buffer.from([0xff, 0x00]), '{"n":2}']);
  expect(await fixture.rows('bronze.mixed', 'documento')).toEqual([
    { documento: '{"n":1}' },
    { documento: '{"n":2}' },
  ]);
  expect(await fixture.rows('bronze.mixed_quarentena', 'posicao, hex(corpo) AS corpo, motivo')).toEqual([
    { posicao: '1', corpo: '7B226E223A', motivo: 'the value is not valid JSON' },
    { posicao: '2', corpo: 'FF00', motivo: 'the value is not valid UTF-8' },
  ]);
  const { rows } = await database.pool.query("SELECT * FROM stream_positions WHERE stream = 'mixed'");
  expect(rows).toEqual([
    expect.objectContaining({
      next_position: '4',
      quarantined: '2',
      quarantined_at: expect.any(Date),
      lost: '0',
      read_until: at,
    }),
  ]);
});

it('allows one consumer at a time, and rejects commits from one that lost its lease', async () => {
  const other = { name: 'stream/shared', holder: 'other', ttlMs: 60_000 };
  const replace = async (): Promise<void> => {
    await database.pool.query("UPDATE leases SET expires_at = now() WHERE name = 'stream/shared'");
    await acquireLease(database.pool, other);
  };
  const ended = new AbortController();
  const source = listSource(documents, () => ended.abort());
  const slow: EventSource = {
    ...source,
    read: async (...asked) => {
      const read = await source.read(...asked);
      await replace();
      return read;
    },
  };
  await expect(
    consumeStream({ ...fixture.deps, gatherMs: 0 }, 'shared', () => slow, ended.signal),
  ).rejects.toThrow('is no longer valid');
  await expect(follow('shared', documents)).rejects.toThrow(LeaseHeldError);
  expect(await fixture.rows('bronze.shared')).toEqual([]);
});

it('reports the lag of only the partitions that still exist', async () => {
  const readOnce = async (partition: string, readUntil: Date): Promise<void> => {
    const ended = new AbortController();
    const reached = new Map([[partition, { next: '1', readUntil, lost: 0n }]]);
    const source: EventSource = {
      read: async (positions) => {
        if (positions.has(partition)) ended.abort();
        return { events: [], reached };
      },
      close: async () => {},
    };
    await consumeStream({ ...fixture.deps, gatherMs: 0 }, 'renewed', () => source, ended.signal);
  };
  const metrics = new Registry();
  const streams = [{ name: 'renewed', source: { kind: 'outbox' } }] as const;
  watchStreams({ db: database.pool, log: { warn: () => {} } as never, metrics, streams });
  const behind = async (): Promise<number | undefined> =>
    (await metrics.getSingleMetric('lastro_stream_behind_seconds')?.get())?.values[0]?.value;
  expect(await behind()).toBe(Number.POSITIVE_INFINITY);
  await readOnce('old', new Date(Date.now() - 3_600_000));
  expect(await behind()).toBeGreaterThan(3_500);
  await readOnce('new', new Date());
  expect(await behind()).toBeLessThan(600);
});

it('rejects an existing table that is not an event table', async () => {
  await follow('taken', documents);
  await follow('taken_quarentena', documents);
  await expect(follow('taken', [...documents, 'no json'])).rejects.toThrow(
    'bronze.taken_quarentena is not an event table',
  );
});

it('ingests outbox messages in commit order', async () => {
  const post = (id: string): Promise<unknown> =>
    database.pool.query(
      `INSERT INTO mensagens (mensagem_id, area_id, envelope_id, tipo, corpo, data_criacao)
       VALUES ($1, 'cambio', 'order-1', 'order.decided', $2, $3)`,
      [id, JSON.stringify({ id }), at],
    );
  const takeUntil = async (last: string): Promise<void> => {
    const ended = new AbortController();
    const source = openOutbox(database.pool, fixture.deps.clock);
    let isTaken = false;
    const untilTaken: EventSource = {
      ...source,
      read: async (positions) => {
        // A message is visible only after all older transactions have ended, including those of other tests
        // on this server.
        const read = await source.read(positions, 20);
        if (isTaken) ended.abort();
        isTaken ||= read.events.some(({ value }) => String(value).includes(last));
        return read;
      },
    };
    await consumeStream({ ...fixture.deps, gatherMs: 0 }, 'messages', () => untilTaken, ended.signal);
  };
  await post('m1');
  await post('m2');
  await takeUntil('m2');
  await post('m3');
  await takeUntil('m3');
  expect(await fixture.rows('bronze.messages', 'posicao, chave, documento')).toEqual(
    ['m1', 'm2', 'm3'].map((id, n) => ({
      posicao: String(n + 1),
      chave: 'order-1',
      documento: JSON.stringify({ id }),
    })),
  );
});
