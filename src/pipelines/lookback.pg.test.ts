// @module-tag slow

import { afterAll, expect, it } from 'vitest';
import { jsonResponse, pipelineFixture } from '../../test/services/builders/pipelines.ts';
import { testDatabase } from '../../test/services/servers/postgres.ts';
import { skip } from '../platform/ledger/ledger.ts';
import { findHoles } from '../platform/ledger/queries.ts';
import { transaction } from '../platform/postgres/pool.ts';
import type { Notice } from '../shared/notice.ts';
import { definePipeline } from './define.ts';
import { pipelineStatus } from './monitoring/status.ts';
import { rollbackPipeline } from './rollback.ts';

const { pool, drop } = await testDatabase();

/** The API has one row for each day of January 2024. */
const fixture = await pipelineFixture(pool, {
  api: ({ url }) => {
    const [from = 0, to = 0] = url
      .split('/')
      .slice(-2)
      .map((day) => new Date(day).getUTCDate());
    return jsonResponse(Array.from({ length: to - from }, (_, at) => ({ dia: from + at })));
  },
});
afterAll(() => fixture.close().then(drop));

/** Loads the days 1 and 2, then those up to `last` in one window, and rolls that back. */
const rolledBack = async (name: string, { last = 3, keepsOut = false } = {}) => {
  const pipeline = definePipeline({
    name,
    about: 'days',
    source: {
      kind: 'http',
      base: { env: 'X', default: 'http://127.0.0.1:9' },
      path: '/{from:date}/{to:date}',
    },
    windows: [{ every: 'day', from: '2024-01-01', lookback: 2 }],
    silver: {
      columns: { dia: { type: 'int' } },
      key: ['dia'],
      expects: ({ from, to }) => to.getUTCDate() - from.getUTCDate(),
    },
  });
  const loadUpTo = (day: number, refill = false) => {
    fixture.setClock(`2024-01-0${day + 1}T03:00:00Z`);
    return fixture.run(pipeline, { refill });
  };

  await loadUpTo(2);
  const run = (await loadUpTo(last)).windows[0]?.runId ?? '';
  const notices: string[] = [];
  const deps = { ...fixture.deps, notice: ({ message }: Notice) => notices.push(message) };
  await rollbackPipeline(deps, pipeline, {
    run,
    before: true,
    keepsOut,
    signal: new AbortController().signal,
  });

  const state = async () => ({
    days: (await fixture.rows(`silver.${name}`, 'dia')).map(({ dia }) => dia),
    holes: (await findHoles(pool, { pipeline: name })).map(
      ({ from, to }) => `${from.getUTCDate()}-${to.getUTCDate()}`,
    ),
  });
  return { pipeline, loadUpTo, state, notices };
};

it('a rolled-back day returns with the lookback, as the rollback says, and is then no hole', async () => {
  const { loadUpTo, state, notices } = await rolledBack('volta');
  await loadUpTo(4);

  expect(notices).toEqual([expect.stringMatching(/lookback of volta will request.*--keep-out/)]);
  expect(await state()).toEqual({ days: [1, 2, 3, 4], holes: [] });
});

it('the days of a hole that the lookback does not reach stay a hole', async () => {
  const { loadUpTo, state } = await rolledBack('parte', { last: 6 });
  await loadUpTo(7);

  expect(await state()).toEqual({ days: [1, 2, 5, 6, 7], holes: ['3-5'] });
});

it('a day that is kept out stays out until a refill', async () => {
  const { loadUpTo, state, notices } = await rolledBack('fora', { keepsOut: true });
  await loadUpTo(4);
  expect({ ...(await state()), notices }).toEqual({ days: [1, 2, 4], holes: ['3-4'], notices: [] });

  await loadUpTo(5, true);
  expect(await state()).toEqual({ days: [1, 2, 3, 4, 5], holes: [] });
});

it('a hole can be kept out afterwards', async () => {
  const { loadUpTo, state } = await rolledBack('depois');
  const id = (await findHoles(pool, { pipeline: 'depois' }))[0]?.interval?.id ?? '';
  await transaction(pool, (tx) => skip(tx, { id, reason: 'still wrong', keepsOut: true }));
  await loadUpTo(4);

  expect(await state()).toEqual({ days: [1, 2, 4], holes: ['3-4'] });
});

it('the status shows what is kept out', async () => {
  const { pipeline } = await rolledBack('visto', { keepsOut: true });
  const { cadences } = await pipelineStatus(fixture.deps, pipeline, []);

  expect(cadences[0]?.keptOut).toEqual([
    { from: '2024-01-03T00:00:00.000Z', to: '2024-01-04T00:00:00.000Z' },
  ]);
});
