// @module-tag slow
// @module-tag extended
import { afterAll, beforeAll, expect, it } from 'vitest';
import {
  jsonResponse,
  type PipelineFixture,
  pipelineFixture,
} from '../../test/services/builders/pipelines.ts';
import { type TestDatabase, testDatabase } from '../../test/services/servers/postgres.ts';
import { definePipeline } from './define.ts';
import type { Cadence } from './definition/declaration.ts';
import { backfillWindows } from './due-windows.ts';
import { rollbackPipeline } from './rollback.ts';
import type { RunOptions } from './run.ts';

let database: TestDatabase;
let fixture: PipelineFixture;
let charges: { chargeId: string; day: string; version: number }[];
let envelope: object;

beforeAll(async () => {
  database = await testDatabase();
  fixture = await pipelineFixture(database.pool, {
    api: ({ url }) => {
      const [from = '', to = ''] = new URL(url).searchParams.values();
      return jsonResponse({ ...envelope, data: charges.filter(({ day }) => day >= from && day < to) });
    },
  });
});

afterAll(async () => {
  await fixture.close();
  await database.drop();
});

/** Loads two charges for each of four days. */
const loaded = async (name: string, cadence: Partial<Cadence>, newest?: string[]) => {
  envelope = {};
  charges = [1, 2, 3, 4].flatMap((day) =>
    ['a', 'b'].map((part) => ({ chargeId: `${day}${part}`, day: `2024-01-0${day}`, version: 1 })),
  );
  const pipeline = definePipeline({
    name,
    about: 'charges by day',
    source: {
      kind: 'http',
      base: { env: 'X', default: 'https://api.example' },
      path: '/?from={from:date}&to={to:date}',
      records: 'data',
    },
    windows: [{ every: 'day', from: '2024-01-01', ...cadence }],
    silver: {
      columns: { id: { type: 'string', from: 'chargeId' }, day: { type: 'date' }, version: { type: 'int' } },
      key: ['id'],
      newest,
    },
  });

  let minute = 10;
  const run = (options: Partial<RunOptions> = {}) => {
    fixture.setClock(`2024-01-05T02:${minute++}:00Z`);
    return fixture.run(pipeline, options);
  };
  const backfill = async (from: number, to: number, lostKeys: 'report' | 'remove') => {
    const range = {
      cadence: 'daily',
      from: new Date(`2024-01-0${from}`),
      to: new Date(`2024-01-0${to}`),
    } as const;
    return run({ windows: await backfillWindows(database.pool, pipeline, range), lostKeys });
  };
  await run();
  const ids = async (): Promise<string> =>
    (await fixture.rows(`silver.${name}`, 'id')).map(({ id }) => id).join(' ');
  return { pipeline, run, backfill, ids };
};

const deleteCharges = (...ids: string[]): void => {
  charges = charges.filter(({ chargeId }) => !ids.includes(chargeId));
};

it.each([
  ['plain', undefined],
  ['versioned', ['version']],
])(
  'a backfill reports the keys that its range has lost, and removes them on request (%s)',
  async (name, newest) => {
    const { pipeline, run, backfill, ids } = await loaded(name, { catchUpSpan: 1 }, newest);
    deleteCharges('2a', '4a');
    // A charge that moved to another day of the range is not lost.
    charges = charges.map((charge) =>
      charge.chargeId === '1a' ? { ...charge, day: '2024-01-03', version: 2 } : charge,
    );

    expect((await backfill(1, 4, 'report')).lost).toEqual({
      count: 1,
      keys: [{ id: '2a' }],
      isRemoved: false,
    });
    expect(await ids()).toBe('1a 1b 2a 2b 3a 3b 4a 4b');

    const { windows } = await backfill(1, 4, 'remove');
    expect(await ids()).toBe('1a 1b 2b 3a 3b 4a 4b');
    const history = await fixture.rows(`silver.${name}_historico`);
    await run({ rebuild: true });
    expect(await ids()).toBe('1a 1b 2b 3a 3b 4a 4b');
    expect(await fixture.rows(`silver.${name}_historico`)).toEqual(history);

    const removal = { run: windows.at(-1)?.runId ?? '', before: true, signal: AbortSignal.timeout(60_000) };
    await rollbackPipeline({ ...fixture.deps, pipelines: [pipeline] }, pipeline, removal);
    expect(await ids()).toContain('2a');
  },
);

it('a removed row comes back when the source has it again', async () => {
  const { backfill, ids } = await loaded('returning', {});
  const all = charges;
  deleteCharges('2a');
  await backfill(1, 5, 'remove');
  expect(await ids()).not.toContain('2a');

  charges = all;
  await backfill(1, 5, 'remove');
  expect(await ids()).toContain('2a');
});

it('rows of a wider request are not removed, and the backfill names the range that would check them', async () => {
  const { backfill, ids } = await loaded('wider', {});
  deleteCharges('2a');

  expect((await backfill(2, 3, 'remove')).lost).toMatchObject({
    count: 0,
    unchecked: { count: 7, from: '2024-01-01T00:00:00.000Z', to: '2024-01-05T00:00:00.000Z' },
  });
  expect(await ids()).toContain('2a');
});

it('a response that states more records than it has removes nothing', async () => {
  const { backfill, ids } = await loaded('short', {});
  deleteCharges('2a');
  envelope = { totalCount: 8 };

  expect((await backfill(1, 5, 'remove')).windows[0]?.error).toContain('"totalCount" is 8');
  expect(await ids()).toContain('2a');
});
