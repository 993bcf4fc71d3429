import fc from 'fast-check';
import { expect } from 'vitest';
import type { Pipeline } from '../../src/pipelines/definition/declaration.ts';
import { dayMs, hourMs } from '../../src/pipelines/definition/windows.ts';
import { pipelineFixture } from '../services/builders/pipelines.ts';
import { testDatabase } from '../services/servers/postgres.ts';
import {
  expectedVersions,
  instantOf,
  type Reading,
  type Recording,
  recordedApi,
  recordedPipeline,
  recordings,
  start,
  windowOf,
} from './pipeline-inputs.ts';

/**
 * Opens a fixture whose `replay` runs a pipeline over recorded fetches and returns its silver and gold rows.
 */
const openReplays = async () => {
  const database = await testDatabase();
  let recording: Recording = { publications: [], readings: [] };
  let now = 0;
  const fixture = await pipelineFixture(database.pool, {
    api: (request) => recordedApi(recording, () => now)(request),
  });
  const replay = async (pipeline: Pipeline, recorded: Recording, readings: readonly Reading[]) => {
    const { name } = pipeline;
    recording = recorded;
    for (const reading of readings) {
      now = reading.at;
      fixture.setClock(instantOf(reading).toISOString());
      const { windows } = await fixture.run(pipeline, { windows: [windowOf(reading)] });
      expect(windows.map(({ state }) => state)).not.toContain('failed');
    }
    const track = 'data, valor, valido_desde, hash_linha';
    return {
      silver: await fixture.rows(`silver.${name}`, track),
      history: await fixture.rows(`silver.${name}_historico`, `${track}, valido_ate, motivo`),
      quarantine: await fixture.rows(`silver.${name}_quarentena`, 'id, coluna, motivo, registro'),
      total: await fixture.rows(`gold.${name}_total`),
      perDay: await fixture.rows(`gold.${name}_por_dia`),
    };
  };
  const close = async (): Promise<void> => {
    await fixture.close();
    await database.drop();
  };
  return { replay, close };
};

const hourOf = (text: unknown): number =>
  Math.floor(
    (Date.parse(`${String(text).replace(' ', 'T').replace('+00', 'Z')}`) - start - 30 * dayMs) / hourMs,
  );

const shuffled = (readings: readonly Reading[], seed: number): Reading[] =>
  readings.toSorted((a, b) => ((a.at * 7919 + seed) % 101) - ((b.at * 7919 + seed) % 101));

/**
 * A fixed daily series in which values change, disappear or are not numeric, fetched three times. Shuffling
 * with seed 15 replays the last fetch first.
 */
const fixedExample: Recording = {
  publications: [
    { day: 0, value: '1.10', at: 0 },
    { day: 0, value: '2.20', at: 5 },
    { day: 0, value: '1.10', at: 10 },
    { day: 1, value: '3.30', at: 0 },
    { day: 1, value: 'n/d', at: 6 },
    { day: 2, value: '4.4000', at: 6 },
    { day: 2, value: null, at: 11 },
  ],
  readings: [
    { at: 2, cadence: 'daily', from: 0, to: 5 },
    { at: 7, cadence: 'hourly', from: 0, to: 3 },
    { at: 12, cadence: 'daily', from: 0, to: 4 },
  ],
};

/**
 * Checks that replaying overlapping fetches in order, twice or shuffled gives identical silver and gold, and
 * that current rows and history match a naive oracle.
 */
export const replaysAgree = async ({
  full,
  numRuns,
  maxReadings = 5,
}: {
  full: boolean;
  numRuns: number;
  maxReadings?: number;
}): Promise<void> => {
  const { replay, close } = await openReplays();
  let runs = 0;
  try {
    await fc.assert(
      fc.asyncProperty(recordings(maxReadings), fc.integer({ min: 0, max: 100 }), async (drawn, seed) => {
        const recorded: Recording = {
          ...drawn,
          readings: drawn.readings.map((reading) => (full ? { ...reading, cadence: 'full' } : reading)),
        };
        const inOrder = recorded.readings.toSorted((a, b) => a.at - b.at);
        const [one, other] = [recordedPipeline(`r${++runs}`, full), recordedPipeline(`r${++runs}`, full)];
        const once = await replay(one, recorded, inOrder);
        expect(await replay(one, recorded, inOrder), 'twice').toEqual(once);
        expect(await replay(other, recorded, shuffled(inOrder, seed)), 'shuffled').toEqual(once);

        const expected = expectedVersions(recorded, full);
        const shown = (rows: typeof once.silver) =>
          rows.map((row) => [row['data'], row['valor'], hourOf(row['valido_desde'])]);
        const wanted = (open: boolean) =>
          expected
            .filter(({ ate }) => (ate === null) === open)
            .map(({ data, valor, desde }) => [data, valor, desde])
            .sort();
        expect(shown(once.silver).sort()).toEqual(wanted(true));
        expect(shown(once.history).sort()).toEqual(wanted(false));
      }),
      {
        numRuns,
        examples: [[{ ...fixedExample, readings: fixedExample.readings.slice(-maxReadings) }, 15]],
        endOnFailure: true,
      },
    );
  } finally {
    await close();
  }
};
