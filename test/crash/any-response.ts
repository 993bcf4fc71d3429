import fc from 'fast-check';
import { expect } from 'vitest';
import { definePipeline } from '../../src/pipelines/define.ts';
import type { Pipeline } from '../../src/pipelines/definition/declaration.ts';
import { dayMs } from '../../src/pipelines/definition/windows.ts';
import type { WindowOutcome } from '../../src/pipelines/load-window.ts';
import { type PipelineFixture, pipelineFixture, rawResponse } from '../services/builders/pipelines.ts';
import { testDatabase } from '../services/servers/postgres.ts';

export type AnyResponses = Pick<PipelineFixture, 'rows' | 'close'> & {
  /** Defines a pipeline over the stub API. With `full`, each response is the complete list of records. */
  readonly make: (name: string, full: boolean) => Pipeline;
  /** Advances the clock by a day and runs the pipeline with this response. */
  readonly take: (pipeline: Pipeline, answer: string) => Promise<WindowOutcome | undefined>;
  /**
   * Runs the pipeline on the API response `answer`, then checks that a valid response is still ingested a day
   * later. Returns the outcome of the first run's window.
   */
  readonly survives: (pipeline: Pipeline, answer: string) => Promise<WindowOutcome | undefined>;
  /**
   * Checks, as a property test, that no arbitrary JSON response stops the pipeline from ingesting later valid
   * ones.
   */
  readonly surviveAll: (full: boolean, numRuns: number) => Promise<void>;
};

/** An API that returns whatever a test specifies, and pipelines over it. */
export const openAnyResponses = async (): Promise<AnyResponses> => {
  const database = await testDatabase();
  let answer = '[]';
  let day = Date.parse('2024-01-02T02:00:00Z');
  const fixture = await pipelineFixture(database.pool, { api: () => rawResponse(answer) });

  const make: AnyResponses['make'] = (name, full) =>
    definePipeline({
      name,
      about: 'an API that may say anything',
      source: { kind: 'http', base: { env: 'X', default: 'http://127.0.0.1:9' }, path: '/' },
      // The default guard would rightly refuse the two valid records that follow a longer list.
      windows: full
        ? { full: true, every: 'day', guard: { minShare: 0 } }
        : [{ every: 'day', from: '2024-01-01' }],
      silver: { columns: { id: { type: 'long' } }, key: ['id'], budget: { share: 1 } },
    });

  const take: AnyResponses['take'] = async (pipeline, text) => {
    day += dayMs;
    fixture.setClock(new Date(day).toISOString());
    answer = text;
    return (await fixture.run(pipeline)).windows.at(-1);
  };

  const survives: AnyResponses['survives'] = async (pipeline, hostile) => {
    const outcome = await take(pipeline, hostile);
    const id = Math.floor(day / dayMs) + 1;
    const plain = await take(pipeline, `[{"id":1},{"id":${id}}]`);
    expect([plain?.state, plain?.error]).toEqual(['done', undefined]);
    expect(await fixture.rows(`silver.${pipeline.name}`, 'id')).toContainEqual({ id: String(id) });
    return outcome;
  };

  return {
    make,
    take,
    survives,
    surviveAll: async (full, numRuns) => {
      const pipeline = make(`tudo_${full}`, full);
      await fc.assert(
        fc.asyncProperty(fc.array(anyJson, { maxLength: 12 }), async (all) => {
          expect((await survives(pipeline, `[${all.join()}]`))?.error ?? '').not.toContain('cannot merge');
        }),
        { numRuns, endOnFailure: true },
      );
    },
    rows: fixture.rows,
    close: async () => {
      await fixture.close();
      await database.drop();
    },
  };
};

/**
 * Generates field names, including those with a special meaning in SQL, JSON, JavaScript or silver tables.
 */
const name = fc.oneof(
  fc.constantFrom(
    'id',
    '',
    '_registro',
    '__proto__',
    'motivo',
    'visto',
    'Id',
    'a',
    'A',
    'á',
    'id.x',
    '"',
    "'",
    '$',
    '\0',
  ),
  fc.string({ unit: 'grapheme', maxLength: 80 }),
);
const scalar = fc.oneof(
  fc.constantFrom(
    'null',
    'true',
    '1e400',
    '-0',
    '1E-400',
    '123456789012345678901234567890.5',
    '"\\ud800"',
    '"\\u0000"',
  ),
  fc.double().map((value) => JSON.stringify(value)),
  fc.string({ maxLength: 300 }).map((value) => JSON.stringify(value)),
);
const { value: anyJson } = fc.letrec<{ value: string }>((tie) => ({
  value: fc.oneof(
    { depthSize: 'small' },
    { weight: 4, arbitrary: scalar },
    { weight: 2, arbitrary: fc.array(tie('value'), { maxLength: 4 }).map((all) => `[${all.join()}]`) },
    {
      weight: 6,
      // Objects may have duplicate keys, which JSON allows.
      arbitrary: fc
        .array(fc.tuple(name, tie('value')), { maxLength: 8 })
        .map((all) => `{${all.map(([key, value]) => `${JSON.stringify(key)}:${value}`).join()}}`),
    },
  ),
}));
