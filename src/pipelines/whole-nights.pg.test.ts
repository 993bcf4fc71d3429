// @module-tag slow
import fc from 'fast-check';
import { afterAll, beforeEach, describe, expect, it } from 'vitest';
import { jsonResponse, pipelineFixture, type TestApi } from '../../test/services/builders/pipelines.ts';
import { runs, times } from '../../test/services/runner/times.ts';
import { testDatabase } from '../../test/services/servers/postgres.ts';
import { dateOf, simulatedShop } from '../../test/services/servers/simulated-shop.ts';
import { dismissEntries } from '../lake/lake.ts';
import { judgeRun } from './commands/run-result.ts';
import { definePipeline } from './define.ts';
import type { Pipeline, Silver } from './definition/declaration.ts';
import { findOutdated } from './outdated/outdated.ts';
import { windowsToReload } from './outdated/reload.ts';
import { isEditedSinceFailure } from './runs.ts';

let shop = simulatedShop();
let api: TestApi;
const database = await testDatabase();
const fixture = await pipelineFixture(database.pool, { api: (request) => api(request) });

beforeEach(() => {
  shop = simulatedShop();
  api = (request) => shop.api(request);
});
afterAll(async () => {
  await fixture.close();
  await database.drop();
});

/** Runs in the night after a day. Returns the failure, or else what the run left undone. */
const night = async (pipeline: Pipeline, day: number): Promise<string> => {
  fixture.setClock(`${dateOf(day + 1)}T02:00:00Z`);
  const { error, incomplete = [] } = await judgeRun(database.pool, pipeline, await fixture.run(pipeline), {});
  return error ? String(error) : incomplete.join();
};

const totals = async ({ name }: Pipeline): Promise<unknown[]> =>
  (await fixture.rows(`silver.${name}`, 'id, total::DOUBLE AS total')).map(({ total }) => total);
const sold = (): number[] => shop.sales.map(({ total }) => Number(total));
const edited = (pipeline: Pipeline, silver: object): Pipeline =>
  definePipeline({ ...pipeline, silver: { ...pipeline.silver, ...(silver as Partial<Silver>) } });
const renamedTotal = (pipeline: Pipeline): Pipeline =>
  edited(pipeline, {
    columns: { ...pipeline.silver.columns, total: { type: 'decimal(18,2)', from: ['amount', 'total'] } },
  });

it('silver equals the source, or a night fails and changes nothing, whichever way the API misbehaves', async () => {
  const nights = fc.array(fc.constantFrom('ordinary', 'ordinary', 'missed', 'blank', 'renamed'), {
    minLength: 4,
    maxLength: 5,
  });
  let made = 0;

  const property = fc.asyncProperty(nights, fc.boolean(), fc.nat(2), async (events, takesRange, lookback) => {
    shop = simulatedShop();
    const path = `/sales?day={from:date}${takesRange ? '&until={last:date}' : ''}`;
    let pipeline = shop.pipeline(`random_${++made}`, { path, lookback });
    const blankNights = new Set<number>();

    for (const [day, event] of ['ordinary', ...events, 'ordinary'].entries()) {
      shop.sell(day, 4);
      shop.isBlank = event === 'blank' && blankNights.size < 3 && blankNights.add(day).has(day);
      if (event === 'renamed') shop.totalField = 'amount';
      if (event === 'missed') continue;

      const before = await totals(pipeline);
      const failure = await night(pipeline, day);
      if (failure) {
        expect(failure).toContain("declare total with from: ['NEW_NAME', 'total']");
        expect(await totals(pipeline)).toEqual(before);
        pipeline = renamedTotal(pipeline);
        expect(await night(pipeline, day)).toBe('');
      }
      if (!shop.isBlank) expect(await totals(pipeline)).toEqual(sold());
    }
  });
  await fc.assert(property, { numRuns: runs(3), seed: 5, endOnFailure: true });
}, 600_000);

it('ordinary nights have no stop, with holidays, sparse fields and a shrinking list', async () => {
  const days = times(12, 366);
  const sales = shop.pipeline('ordinary', { path: '/sales?day={from:date}&until={last:date}', lookback: 1 });
  const source = { kind: 'http', base: 'https://shop.example', path: '/stores' } as const;
  const stores = definePipeline({ ...sales, name: 'stores', source, windows: { full: true, every: 'day' } });
  const [seeded = []] = fc.sample(fc.array(fc.nat(9), { minLength: days, maxLength: days }), {
    seed: 1,
    numRuns: 1,
  });
  let open = days + 2;
  api = (request) =>
    request.url.endsWith('/stores')
      ? jsonResponse(Array.from({ length: open }, (_, id) => ({ id })))
      : shop.api(request);

  for (const [day, luck] of seeded.entries()) {
    for (const sale of shop.sales.filter((each) => each.day === day - 1 && luck > 1))
      sale.paid_at = dateOf(day);
    const isHoliday = day % 7 >= 5 || day % 31 === 9;
    shop.sell(day, isHoliday ? 0 : 1 + luck);
    Object.assign(shop.sales.at(-1) ?? {}, luck % 3 === 0 && !isHoliday && { coupon: 'TEN' });
    open--;

    expect([day, await night(sales, day), await night(stores, day)]).toEqual([day, '', '']);
  }
  expect(await totals(sales)).toEqual(sold());
}, 1_200_000);

it('an empty day is requested on three more nights, unless such a day is usually empty', async () => {
  const pipeline = shop.pipeline('empty');
  for (const day of [0, 1, 2, 3, 4, 7, 8, 9, 10, 14, 15, 16]) shop.sell(day, 1);
  await night(pipeline, 10);
  shop.requested = [];

  for (let day = 11; day <= 16; day++) await night(pipeline, day);
  const count = (day: number): number => shop.requested.filter((each) => each === day).length;
  expect([11, 12, 13, 14].map(count)).toEqual([4, 1, 1, 1]);
});

it("an outage in a pipeline's first week does not make its own days seem usually empty", async () => {
  const pipeline = shop.pipeline('outage');
  for (let day = 0; day <= 4; day++) {
    shop.sell(day, 1);
    shop.isBlank = day >= 1 && day <= 3;
    await night(pipeline, day);
  }

  expect(await totals(pipeline)).toEqual(sold());
});

it('the retry of a failed night also requests the empty days', async () => {
  const pipeline = shop.pipeline('retried');
  for (const day of [0, 1, 2]) shop.sell(day, 2);
  await night(pipeline, 0);
  shop.isBlank = true;
  await night(pipeline, 1);

  Object.assign(shop, { isBlank: false, totalField: 'amount' });
  expect(await night(pipeline, 2)).not.toBe('');
  expect([await night(renamedTotal(pipeline), 2), await totals(pipeline)]).toEqual(['', sold()]);
});

it('a stored request that named one date for several days is outdated, until the backfill', async () => {
  const pipeline = shop.pipeline('wide');
  for (let day = 0; day < 3; day++) shop.sell(day, 2);
  await night(
    definePipeline({ ...pipeline, windows: [{ every: 'day', from: dateOf(0), requestSpan: 366 }] }),
    1,
  );
  await night(pipeline, 2);

  const outdated = await findOutdated(fixture.deps, pipeline);
  expect(outdated?.notice).toMatch(/2024-01-01 to 2024-01-02 were.*backfill wide --outdated/);

  fixture.setClock(`${dateOf(3)}T03:00:00Z`);
  await fixture.run(pipeline, {
    windows: await windowsToReload(fixture.deps, pipeline),
    lostKeys: 'outdated',
  });
  expect([await totals(pipeline), await findOutdated(fixture.deps, pipeline)]).toEqual([sold(), undefined]);
});

it('a field that the source no longer sends fails the night, until it is declared, and then keeps its values', async () => {
  const pipeline = shop.pipeline('dropped', { lookback: 1 });
  shop.sell(0, 2);
  await night(pipeline, 0);
  shop.sell(1, 1);
  shop.totalField = undefined;

  expect(await night(pipeline, 1)).toContain("silver.discontinued: ['total']");
  const accepted = edited(pipeline, { discontinued: ['total'] });
  expect([
    await isEditedSinceFailure(database.pool, pipeline),
    await isEditedSinceFailure(database.pool, accepted),
  ]).toEqual([false, true]);

  expect([await night(accepted, 1), await totals(accepted)]).toEqual(['', [10, 11, null]]);
  await fixture.run(accepted, { rebuild: true });
  expect(await totals(accepted)).toEqual([10, 11, null]);
});

describe('a rejected version of a stored key', () => {
  const withBadUpdate = async (pipeline: Pipeline, total: number | string): Promise<string> => {
    shop.sell(0, 4);
    await night(pipeline, 0);
    Object.assign(shop.sales[0] ?? {}, { total });
    shop.sell(1, 1);
    return night(pipeline, 1);
  };

  it.each([
    ['corrected', 99],
    ['reverted', 10],
  ])('leaves the pipeline incomplete until the source has %s it', async (name, total) => {
    const pipeline = shop.pipeline(name, { lookback: 5 });
    expect(await withBadUpdate(pipeline, 'n/a')).toContain('has 1 outdated row');
    expect(await totals(pipeline)).toEqual([10, 11, 12, 13, 10]);
    expect(await night(pipeline, 2)).toContain('has 1 outdated row');

    Object.assign(shop.sales[0] ?? {}, { total });
    expect([await night(pipeline, 3), await totals(pipeline)]).toEqual(['', sold()]);
  });

  it('counts after it has left the lookback and after a rebuild, until it is dismissed', async () => {
    const pipeline = shop.pipeline('dismissed', { lookback: 1 });
    await withBadUpdate(pipeline, 'n/a');
    shop.sell(2, 1);
    expect(await night(pipeline, 2)).toContain('outdated row');
    await fixture.run(pipeline, { rebuild: true });

    const [, id = ''] = /--id (\w+)/.exec(await night(pipeline, 2)) ?? [];
    await dismissEntries(database.pool, { table: 'silver.dismissed', ids: [id], note: 'known', by: 'ana' });
    expect([id, await night(pipeline, 2)]).toEqual([expect.stringMatching(/^q_/), '']);
  });

  it('is loaded by a wider type', async () => {
    const pipeline = shop.pipeline('widened', { lookback: 1 });
    expect(await withBadUpdate(pipeline, 0.125)).toContain('outdated row');

    const wider = edited(pipeline, {
      columns: { ...pipeline.silver.columns, total: { type: 'decimal(18,4)' } },
    });
    expect([await night(wider, 1), await totals(wider)]).toEqual(['', sold()]);
  });

  it('does not count if a declared check quarantined it', async () => {
    const checks = [{ kind: 'range', column: 'total', min: 0, onFail: 'quarantine' }] as const;
    expect(
      await withBadUpdate(definePipeline({ ...shop.pipeline('checked', { lookback: 1 }), checks }), -5),
    ).toBe('');
  });
});

it('a quarantine check that cannot run fails the window', async () => {
  const checks = [{ kind: 'range', column: 'quantia', min: 0, onFail: 'quarantine' }] as const;
  const pipeline = shop.pipeline('unchecked');
  shop.sell(0, 1);

  expect(await night(definePipeline({ ...pipeline, checks }), 0)).toContain('could not be run');
  expect(await totals(pipeline)).toEqual([]);
  expect([await night(pipeline, 0), await totals(pipeline)]).toEqual(['', sold()]);
});

it('a new slice of an incremental source starts from the first window', async () => {
  const records = ['sul', 'norte'].map((store, id) => ({
    id,
    store,
    total: id,
    at: `${dateOf(id === 0 ? 2 : 0)}T10:00:00Z`,
  }));
  api = ({ url }) => {
    const query = new URL(url).searchParams;
    return jsonResponse(
      records.filter(({ store, at }) => store === query.get('store') && at >= String(query.get('since'))),
    );
  };
  const reading = (...stores: string[]): Pipeline =>
    definePipeline({
      ...shop.pipeline('sliced'),
      source: {
        kind: 'http',
        base: 'https://shop.example',
        path: '/?store={slice.store}&since={since}',
        incremental: { field: 'at' },
      },
      slices: stores.map((store) => ({ store })),
    });

  await night(reading('sul'), 2);
  await night(reading('sul', 'norte'), 3);
  expect(await totals(reading('sul'))).toEqual([0, 1]);
});
