import fc from 'fast-check';
import { expect } from 'vitest';
import { definePipeline } from '../../src/pipelines/define.ts';
import type { Pagination } from '../../src/pipelines/definition/declaration.ts';
import { backfillWindows } from '../../src/pipelines/due-windows.ts';
import { jsonResponse, type PipelineFixture, type TestApi } from '../services/builders/pipelines.ts';

// A simulated change feed with a reference model of the expected result. The model ignores how data is
// fetched and reads the feed in order.

const days = 5;

type Change = { readonly id: number; readonly v: number; readonly day: number; readonly status: string };

const scenario = fc.record({
  /**
   * The simulated source's changes, by day. If the pipeline has no version column (`newest`), the source
   * returns only each key's last change of the day.
   */
  feed: fc.array(
    fc.array(
      fc.record({ id: fc.integer({ min: 1, max: 3 }), status: fc.constantFrom('open', 'paid', 'deleted') }),
      {
        maxLength: 4,
      },
    ),
    { minLength: days, maxLength: days },
  ),
  hasNewest: fc.boolean(),
  /**
   * Publication delays in days. If the pipeline has a version column (`newest`), a change may be published
   * late, after newer changes.
   */
  delays: fc.array(fc.constantFrom(0, 0, 0, 1, 2), { minLength: 7, maxLength: 7 }),
  style: fc.constantFrom('page', 'total', 'offset', 'cursor', 'lastId'),
  size: fc.integer({ min: 1, max: 5 }),
  cap: fc.integer({ min: 1, max: 5 }),
  order: fc.constantFrom('oldest', 'newest', 'mixed'),
  lookback: fc.integer({ min: 0, max: 2 }),
  span: fc.integer({ min: 1, max: 3 }),
  /**
   * The days to load, picked at random, so some are skipped and some repeated. The days that are still
   * missing are loaded afterwards.
   */
  loads: fc.array(
    fc.record({
      day: fc.integer({ min: 0, max: days - 1 }),
      isDown: fc.constantFrom(false, false, false, true),
    }),
    {
      minLength: 2,
      maxLength: 5,
    },
  ),
});

type Scenario = typeof scenario extends fc.Arbitrary<infer Drawn> ? Drawn : never;

const changesOf = ({ feed, hasNewest, delays }: Scenario): Change[] =>
  feed
    .flatMap((changes, day) =>
      changes
        .filter(({ id }, at) => hasNewest || changes.findLastIndex((other) => other.id === id) === at)
        .map((change) => ({ ...change, day })),
    )
    .map((change, v) => ({
      ...change,
      v,
      day: Math.min(days - 1, change.day + (hasNewest ? (delays[v % 7] ?? 0) : 0)),
    }));

/** Returns the expected rows and history after applying these changes in the order in which they happened. */
const truthOf = (changes: readonly Change[], shown: (change: Change) => string) => {
  const rows = new Map<number, string>();
  const history: string[] = [];
  for (const change of changes) {
    const [old, isDeleted] = [rows.get(change.id), change.status === 'deleted'];
    if (old !== undefined && old !== shown(change))
      history.push(`${old} ${isDeleted ? 'removida' : 'atualizada'}`);
    if (isDeleted) rows.delete(change.id);
    else rows.set(change.id, shown(change));
  }
  return { rows: [...rows.values()].sort(), history: history.sort() };
};

const dateOf = (day: number): Date => new Date(Date.UTC(2024, 0, 1 + day));

const serve =
  (
    { style, size, cap, order, hasNewest }: Scenario,
    changes: readonly Change[],
    isDown: () => boolean,
  ): TestApi =>
  ({ url }) => {
    const query = new URL(url).searchParams;
    const [from, to] = [Number(query.get('from')) - 1, Number(query.get('to')) - 1];
    const rank = ({ v }: Change): number => ({ oldest: v, newest: -v, mixed: (v * 7) % 23 })[order];
    const all = changes.filter(({ day }) => day >= from && day < to).sort((a, b) => rank(a) - rank(b));
    const [at, given] = [query.get('at') ?? '', Math.min(size, cap)];
    const numbered = (Number(at) - 1) * given;
    const afterId = all.findIndex(({ v }) => String(v) === at) + 1;
    const start = {
      page: numbered,
      total: numbered,
      offset: Number(at),
      cursor: Number(at),
      lastId: afterId,
    }[style];
    const more = start + given < all.length;
    if (isDown() && !more) return jsonResponse({}, 503);
    const data = all
      .slice(start, start + given)
      .map(({ id, status, v }) => ({ id, status, ...(hasNewest && { v }), ref: v }));
    return jsonResponse({ data, count: all.length, more, next: more ? start + given : null });
  };

const requestOf = ({ style, size }: Scenario): [placeholder: string, pagination: Pagination] => {
  if (style === 'offset') return ['offset', { kind: 'offset', size }];
  if (style === 'cursor') return ['cursor', { kind: 'cursor', at: 'next' }];
  if (style === 'lastId') return ['cursor', { kind: 'cursor', at: 'data.-1.ref', hasMore: 'more' }];
  return ['page', { kind: 'page', size, ...(style === 'total' && { total: 'count' }) }];
};

let made = 0;

const pipelineFor = (drawn: Scenario) => {
  const { hasNewest, span, lookback } = drawn;
  const [placeholder, pagination] = requestOf(drawn);
  return definePipeline({
    name: `truth_${++made}`,
    about: 'a simulated feed',
    source: {
      kind: 'http',
      base: { env: 'X', default: 'http://api.test' },
      path: `/feed?from={from:dd}&to={to:dd}&at={${placeholder}}`,
      records: 'data',
      pagination,
      retry: { tries: 1 },
    },
    // Without a version column (`newest`), request one day at a time: only the day tells which of a key's
    // changes is later.
    windows: [
      { every: 'day', from: '2024-01-01', lookback, catchUpSpan: span, requestSpan: hasNewest ? span : 1 },
    ],
    silver: {
      columns: { id: { type: 'int' }, status: { type: 'string' }, ...(hasNewest && { v: { type: 'int' } }) },
      key: ['id'],
      ignore: ['ref'],
      ...(hasNewest && { newest: ['v'] }),
      deletes: { field: 'status', value: 'deleted' },
    },
  });
};

const check = async (fixture: PipelineFixture, drawn: Scenario): Promise<void> => {
  const changes = changesOf(drawn);
  const pipeline = pipelineFor(drawn);
  const silver = `silver.${pipeline.name}`;
  const state = { isDown: false, now: dateOf(days).getTime() };
  const api = serve(drawn, changes, () => state.isDown);
  const deps = {
    send: async (request: Parameters<TestApi>[0]) => api(request),
    clock: () => new Date(++state.now),
  };
  const shown = ({ id, status, v }: Change): string => `${id} ${status}${drawn.hasNewest ? ` ${v}` : ''}`;
  const lines = async (table: string, more = ''): Promise<string[]> =>
    (await fixture.rows(table, `concat_ws(' ', id, status${drawn.hasNewest ? ', v' : ''}${more}) AS line`))
      .map(({ line }) => String(line))
      .sort();
  const loaded = new Set<number>();
  const run = async (options: Parameters<PipelineFixture['run']>[1]): Promise<void> => {
    state.now += 60_000;
    for (const { state: outcome, error, from, to } of (await fixture.run(pipeline, options, deps)).windows) {
      if (!state.isDown) expect(error).toBeUndefined();
      if (outcome === 'failed' || !from || !to) continue;
      for (let day = from.getUTCDate() - 1 - drawn.lookback; day < to.getUTCDate() - 1; day++)
        loaded.add(day);
    }
    const truth = truthOf(
      changes.filter(({ day }) => loaded.has(day)),
      shown,
    );
    expect({ rows: await lines(silver), history: await lines(`${silver}_historico`, ', motivo') }).toEqual(
      truth,
    );
  };
  for (const { day, isDown } of drawn.loads) {
    state.isDown = isDown;
    const range = { cadence: 'daily', from: dateOf(day), to: dateOf(day + 1) } as const;
    await run({ windows: await backfillWindows(fixture.deps.pool, pipeline, range) });
  }
  state.isDown = false;
  await run({ refill: true });
  expect([...loaded].filter((day) => day >= 0)).toHaveLength(days);
  const periods = async () => [
    await lines(silver, ', valido_desde'),
    await lines(`${silver}_historico`, ', valido_desde, valido_ate'),
  ];
  const merged = await periods();
  await run({ rebuild: true });
  expect(await periods()).toEqual(merged);
};

/**
 * Checks that after every run, silver and its history match the reference model for the days loaded so far.
 */
export const silverEqualsTruth = (fixture: PipelineFixture, numRuns: number, seed: number): Promise<void> =>
  fc.assert(
    fc.asyncProperty(scenario, (drawn) => check(fixture, drawn)),
    { numRuns, seed, endOnFailure: true },
  );
