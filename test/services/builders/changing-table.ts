import { expect } from 'vitest';
import { definePipeline } from '../../../src/pipelines/define.ts';
import type { Pipeline, PipelineDeclaration } from '../../../src/pipelines/definition/declaration.ts';
import type { PipelineRun } from '../../../src/pipelines/run.ts';
import type { PipelineDeps } from '../../../src/pipelines/types.ts';
import type { PipelineFixture } from './pipelines.ts';

export type ChangeRecord = { id: number; dia?: string; estado?: string; op?: 'd' };

const dayOf = (n: number): string => new Date(Date.UTC(2024, 0, 1 + n)).toISOString().slice(0, 10);

/** Returns a source record with this id, dated in one of three months, depending on the id. */
export const record = (id: number, estado = 'a'): ChangeRecord => ({ id, dia: dayOf(31 * (id % 3)), estado });

/**
 * Returns a pipeline whose source serves the records passed to `take`, one day at a time, and tracks the rows
 * that its tables should contain.
 */
export const changingTable = (
  fixture: PipelineFixture,
  name: string,
  more: Partial<PipelineDeclaration> = {},
) => {
  let page: readonly ChangeRecord[] = [];
  let day = 0;
  const current = new Map<number, string>();
  const history: string[] = [];
  const declaration: PipelineDeclaration = {
    name,
    about: 'a table that changes',
    source: {
      kind: 'custom',
      name,
      read: async () => ({ body: Buffer.from(JSON.stringify(page)), address: 'test', next: null }),
    },
    windows: [{ every: 'day', from: dayOf(0) }],
    ...more,
    silver: {
      columns: { id: { type: 'long' }, dia: { type: 'date' }, estado: { type: 'string' } },
      key: ['id'],
      deletes: { field: 'op', value: 'd' },
      ...(more.silver?.partition && { partition: more.silver.partition }),
    },
  };
  const pipeline = definePipeline(declaration);
  const end = (id: number, reason: string): void => {
    if (current.has(id)) history.push(`${id} ${current.get(id)} ${reason}`);
    current.delete(id);
  };
  const remember = (records: readonly ChangeRecord[]): void => {
    if ('full' in pipeline.windows) {
      const listed = new Set(records.map(({ id }) => id));
      for (const id of [...current.keys()]) if (!listed.has(id)) end(id, 'removida');
    }
    for (const { id, dia, estado, op } of records) {
      if (op) end(id, 'removida');
      else if (current.get(id) !== `${dia} ${estado}`) {
        end(id, 'atualizada');
        current.set(id, `${dia} ${estado}`);
      }
    }
  };
  const lines = async (table: string, columns: string): Promise<string[]> =>
    (await fixture.rows(table, `concat_ws(' ', ${columns}) AS line`)).map(({ line }) => String(line)).sort();
  return {
    pipeline,
    /** Runs the pipeline for the next day with these records, at most one per key. */
    take: async (
      records: readonly ChangeRecord[],
      deps: Partial<PipelineDeps> = {},
      as: Pipeline = pipeline,
    ): Promise<PipelineRun> => {
      page = records;
      day++;
      remember(records);
      fixture.setClock(`${dayOf(day)}T12:00:00Z`);
      const run = await fixture.run(as, {}, deps);
      expect(run.windows.map(({ error }) => error)).toEqual([undefined]);
      return run;
    },
    /**
     * Compares the silver table and its history table with the expected rows, which are computed in
     * JavaScript.
     */
    expectRight: async (): Promise<void> => {
      expect(await lines(`silver.${name}`, 'id, dia, estado')).toEqual(
        [...current].map(([id, rest]) => `${id} ${rest}`).sort(),
      );
      expect(await lines(`silver.${name}_historico`, 'id, dia, estado, motivo')).toEqual(history.toSorted());
    },
  };
};

/**
 * Generates seeded change records, mostly for the first `keys` keys: updates, repeats, moves to another
 * month, deletes and inserts.
 */
export const randomChanges = (seed: number, keys: number, count: number): ChangeRecord[] => {
  let state = seed * 7919 + 1;
  const next = (below: number): number => {
    state = (state * 48271) % 2147483647;
    return state % below;
  };
  // Few distinct keys, so that later days hit the same ones again.
  const ids = new Set(
    Array.from({ length: count }, () => Math.floor((next(2 * count) * keys * 1.2) / (2 * count))),
  );
  return [...ids].map(
    (id) =>
      [record(id), record(id, 'b'), { ...record(id, 'c'), dia: dayOf(0) }, { id, op: 'd' as const }][
        next(4)
      ] ?? record(id),
  );
};
