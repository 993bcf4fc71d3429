import fc from 'fast-check';
import { expect } from 'vitest';
import { definePipeline } from '../../src/pipelines/define.ts';
import type { Pipeline } from '../../src/pipelines/definition/declaration.ts';
import { jsonResponse, pipelineFixture } from '../services/builders/pipelines.ts';
import { testDatabase } from '../services/servers/postgres.ts';

type Op = { op: 'insert' | 'delete'; id: number; valor: number } | { op: 'truncate' };

let made = 0;
/** Defines a pipeline over a change log that may contain truncations. */
export const newTruncated = (): Pipeline =>
  definePipeline({
    name: `esvazia${++made}`,
    about: 'a log with truncations',
    source: {
      kind: 'http',
      base: { env: 'X', default: 'http://127.0.0.1:9' },
      path: '/log?day={from:date}&offset={offset}&limit={limit}',
      pagination: { kind: 'offset', size: 2 },
    },
    windows: [{ every: 'day', from: '2024-01-01', catchUpSpan: 1 }],
    silver: {
      columns: {
        id: { type: 'int' },
        valor: { type: 'int', required: true },
        lsn: { type: 'int' },
        seq: { type: 'int' },
      },
      key: ['id'],
      newest: ['lsn', 'seq'],
      deletes: { field: 'op', value: 'delete', all: 'truncate' },
    },
  });

const change: fc.Arbitrary<Op> = fc.oneof(
  {
    weight: 5,
    arbitrary: fc.record({
      op: fc.constant('insert' as const),
      id: fc.integer({ min: 1, max: 4 }),
      valor: fc.integer({ min: 1, max: 3 }),
    }),
  },
  {
    weight: 2,
    arbitrary: fc.record({
      op: fc.constant('delete' as const),
      id: fc.integer({ min: 1, max: 4 }),
      valor: fc.constant(0),
    }),
  },
  { weight: 1, arbitrary: fc.constant({ op: 'truncate' as const }) },
);

/** Returns the rows that result from applying a change log. */
const stateOf = (changes: readonly Op[]): [number, number][] => {
  const rows = new Map<number, number>();
  for (const each of changes) {
    if (each.op === 'truncate') rows.clear();
    else if (each.op === 'delete') rows.delete(each.id);
    else rows.set(each.id, each.valor);
  }
  return [...rows].sort(([a], [b]) => a - b);
};

/** A fixed example: over three days, rows are deleted and reinserted around truncations. */
const fixedExample: Op[][] = [
  [
    { op: 'insert', id: 1, valor: 1 },
    { op: 'insert', id: 2, valor: 2 },
    { op: 'delete', id: 2, valor: 0 },
    { op: 'insert', id: 3, valor: 3 },
  ],
  [{ op: 'insert', id: 4, valor: 1 }, { op: 'truncate' }, { op: 'insert', id: 1, valor: 2 }],
  [{ op: 'insert', id: 3, valor: 3 }, { op: 'truncate' }, { op: 'insert', id: 2, valor: 2 }],
];

/**
 * Checks that a truncation deletes all earlier rows, and that merging and rebuilding silver give the same
 * rows and history.
 */
export const truncatesAgree = async (numRuns: number): Promise<void> => {
  /** The change log's entries by day. The pipeline fetches one day at a time, in pages of two changes. */
  let log: Op[][] = [];
  const database = await testDatabase();
  const fixture = await pipelineFixture(database.pool, {
    api: ({ url }) => {
      const { searchParams } = new URL(url);
      const day = Number(searchParams.get('day')?.slice(8)) - 1;
      const offset = Number(searchParams.get('offset'));
      const records = (log[day] ?? []).map((change, n) => ({ ...change, lsn: day + 1, seq: n }));
      return jsonResponse(records.slice(offset, offset + 2));
    },
  });
  try {
    await fc.assert(
      fc.asyncProperty(
        fc.array(fc.array(change, { maxLength: 6 }), { minLength: 1, maxLength: 3 }),
        async (drawn) => {
          log = drawn;
          const pipeline = newTruncated();
          const silver = `silver.${pipeline.name}`;
          const shown = async () => ({
            rows: await fixture.rows(silver, 'id, valor'),
            history: await fixture.rows(`${silver}_historico`, 'id, valor, valido_desde, valido_ate, motivo'),
            quarantine: await fixture.rows(`${silver}_quarentena`, 'motivo'),
          });
          for (const [day] of drawn.entries()) {
            fixture.setClock(`2024-01-0${day + 2}T02:00:00Z`);
            let page = 0;
            // Advance the clock on every call, so that each page has its own fetch time.
            const clock = () => new Date(Date.parse(`2024-01-0${day + 2}T02:00:00Z`) + page++);
            const { windows } = await fixture.run(pipeline, {}, { clock });
            expect(windows.map(({ state, error }) => error ?? state)).not.toContain('failed');
          }
          const merged = await shown();
          expect(merged.rows.map((row) => [row['id'], row['valor']])).toEqual(stateOf(drawn.flat()));
          expect(merged.quarantine).toEqual([]);
          await fixture.run(pipeline, { rebuild: true });
          expect(await shown()).toEqual(merged);
        },
      ),
      { numRuns, examples: [[fixedExample]], endOnFailure: true },
    );
  } finally {
    await fixture.close();
    await database.drop();
  }
};
