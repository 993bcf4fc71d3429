// @module-tag slow
import { afterAll, beforeAll, expect, it } from 'vitest';
import { type PipelineFixture, pipelineFixture } from '../../../test/services/builders/pipelines.ts';
import { type TestDatabase, testDatabase } from '../../../test/services/servers/postgres.ts';
import { definePipeline } from '../define.ts';
import { consumeStream } from './consume-stream.ts';
import type { EventSource } from './event-source.ts';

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

const pipeline = definePipeline({
  name: 'limites',
  about: 'limits of clients, by their events',
  source: { kind: 'stream', name: 'limits' },
  windows: [{ every: 'minute', from: '2024-01-01', catchUpSpan: 100_000 }],
  silver: {
    columns: {
      cliente: { type: 'string', from: 'chave' },
      limite: { type: 'decimal(38,10)', from: 'documento.limite', required: true },
      desde: { type: 'timestamptz', from: 'publicado_em' },
    },
    key: ['cliente'],
    deletes: { field: 'apagado', value: 'true' },
    budget: { rows: 1 },
  },
  gold: [
    {
      name: 'limite_total',
      sql: 'SELECT count(*) AS clientes, sum(limite) AS limite FROM silver.limites',
      key: ['clientes'],
    },
  ],
});

type Event = readonly [key: string, document: string | null];
const log: Event[] = [];

/** Sets the clock to `at` and writes the events to bronze in one commit. */
const publish = async (at: string, ...events: Event[]): Promise<void> => {
  fixture.setClock(at);
  log.push(...events);
  const ended = new AbortController();
  const source: EventSource = {
    read: async (positions) => {
      const from = Number(positions.get('0') ?? 0);
      return {
        events: log.slice(from).map(([key, document], n) => ({
          partition: '0',
          position: BigInt(from + n),
          publishedAt: new Date(at),
          key: Buffer.from(key),
          headers: [],
          value: document === null ? null : Buffer.from(document),
        })),
        reached: new Map([['0', { next: String(log.length), readUntil: new Date(at), lost: 0n }]]),
      };
    },
    close: async () => {},
  };
  const onCommit = (): void => ended.abort();
  await consumeStream({ ...fixture.deps, gatherMs: 0, onCommit }, 'limits', () => source, ended.signal);
};

const run = async (at: string, options = {}): Promise<(string | undefined)[]> => {
  fixture.setClock(at);
  const { windows } = await fixture.run(pipeline, options);
  return windows.map(({ state, error }) => error ?? state);
};

const silver = (): Promise<object[]> => fixture.rows('silver.limites', 'cliente, limite');
const history = (): Promise<object[]> => fixture.rows('silver.limites_historico', 'cliente, limite, motivo');

it('builds silver and gold from stream events, in windows of their commit time', async () => {
  await publish(
    '2024-01-01T00:10:00Z',
    ['ana', '{"limite": 10.10, "canal": "app"}'],
    ['bia', '{"limite": 1}'],
    // Within one commit, the later event wins.
    ['bia', '{"limite": 12345678901234567890.1234567891}'],
    ['rui', '{"limite": "muito"}'],
  );
  await publish('2024-01-01T00:20:00Z', ['ana', '{"limite": 20}'], ['leo', '{"limite": 5}']);
  await publish('2024-01-01T01:10:00Z', ['leo', null]);
  expect(await run('2024-01-01T01:10:00Z')).toEqual(['done']);
  expect(await silver()).toEqual([
    { cliente: 'ana', limite: '20.0000000000' },
    { cliente: 'bia', limite: '12345678901234567890.1234567891' },
    { cliente: 'leo', limite: '5.0000000000' },
  ]);
  expect(await fixture.rows('silver.limites_quarentena', 'coluna, registro')).toMatchObject([
    { coluna: 'limite', registro: expect.stringContaining('"documento":{"limite":"muito"}') },
  ]);
  await publish('2024-01-01T02:05:00Z', ['ana', '{"limite": 30}']);
  expect(await run('2024-01-01T02:05:00Z')).toEqual(['done']);
  expect((await silver()).length).toBe(2);
  expect(await fixture.rows('gold.limite_total', 'clientes')).toEqual([{ clientes: '2' }]);
  const before = [await silver(), await history()];
  expect(before[1]).toEqual([
    { cliente: 'ana', limite: '10.1000000000', motivo: 'atualizada' },
    { cliente: 'leo', limite: '5.0000000000', motivo: 'removida' },
  ]);
  expect(await run('2024-01-01T02:05:30Z', { rebuild: true })).toEqual(['done']);
  expect([await silver(), await history()]).toEqual(before);
});

it("a window fails if the stream has not yet been ingested up to the window's end time, and the error says how far it has been read", async () => {
  expect(await run('2024-01-01T05:05:00Z')).toEqual([
    expect.stringMatching(/^stream limits has been read up to 2024-01-01T02:05:00/),
  ]);
  await publish('2024-01-01T05:06:00Z', ['ana', '{"limite": 40}']);
  expect(await run('2024-01-01T05:06:30Z')).toEqual(['done', 'skipped']);
});
