import { randomUUID } from 'node:crypto';
import { createReadStream, createWriteStream } from 'node:fs';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { pipeline as pipe } from 'node:stream/promises';
import { findTable, newWorkPrefix } from '../../../lake/lake.ts';
import { ExpectedError } from '../../../platform/errors.ts';
import {
  type Assistance,
  addTask,
  removeTasks,
  taskResults,
  workOnTasks,
} from '../../../platform/jobs/run-tasks.ts';
import type { LeasedRun } from '../../../platform/jobs/runs.ts';
import type { Pipeline } from '../../definition/declaration.ts';
import { silverHash } from '../../definition/fingerprints.ts';
import { silverTable } from '../../schema/silver-tables.ts';
import type { ReadDeps } from '../../table-files.ts';
import type { PipelineDeps } from '../../types.ts';
import {
  type Batch,
  type BatchSummary,
  type BatchTarget,
  batchFiles,
  type TypedBatch,
  typeBatch,
} from './type-batch.ts';
import { type TypedField, withTypedFields } from './typed-fields.ts';

type TypingTask = {
  readonly pipeline: string;
  readonly codeHash: string;
  readonly typedFields?: readonly TypedField[];
  readonly known: readonly (readonly [string, string])[];
  /** The object store prefix under which an assisting worker puts its files. */
  readonly prefix: string;
  readonly batch: Batch;
};

/**
 * `key` is the object store key of an assisting worker's files, without their extensions. It is absent if the
 * run's own process converted the batch.
 */
type TypingResult = { readonly key?: string; readonly summary?: string };

export type SharingDeps = ReadDeps &
  Pick<PipelineDeps, 'pool'> & { readonly assistance: Assistance; readonly run: LeasedRun };

const filesOf = ({ counts }: BatchSummary) => batchFiles.filter((kind) => counts[kind] > 0);

/**
 * Converts the batches to typed Parquet files with the help of other workers, and returns the results in
 * order.
 */
export const typeShared = async (
  deps: SharingDeps,
  pipeline: Pipeline,
  batches: readonly Batch[],
  target: BatchTarget,
  typedFields: readonly TypedField[],
): Promise<TypedBatch[]> => {
  const { pool, run, lake } = deps;
  const common = {
    pipeline: pipeline.name,
    codeHash: silverHash(pipeline),
    typedFields,
    known: [...target.known],
    prefix: newWorkPrefix(lake),
  };
  const download = async ({ key, summary = '' }: TypingResult): Promise<TypedBatch> => {
    const typed = { path: join(target.folder, randomUUID()), summary: JSON.parse(summary) as BatchSummary };
    for (const kind of filesOf(typed.summary))
      await pipe(
        (await lake.store.get(`${key}.${kind}`)).stream(),
        createWriteStream(`${typed.path}.${kind}`),
      );
    return typed;
  };
  await removeTasks(pool, run);
  try {
    for (const [index, batch] of batches.entries())
      await addTask(pool, run, index, { ...common, batch } satisfies TypingTask);
    await deps.assistance.request(run.runId, batches.length - 1);
    const own = new Map<number, TypedBatch>();
    await workOnTasks<TypingTask>(
      { pool, runId: run.runId, signal: run.signal, role: 'owner' },
      async ({ index, input, finish }) => {
        own.set(index, await typeBatch(deps, pipeline, revived(input.batch), target));
        await finish(pool, {} satisfies TypingResult);
      },
    );
    const typed: TypedBatch[] = [];
    for (const result of await taskResults<TypingResult>(pool, run.runId, batches.length))
      typed.push(own.get(typed.length) ?? (await download(result)));
    return typed;
  } finally {
    await removeTasks(pool, run);
    for (const { key } of await Array.fromAsync(lake.store.list(common.prefix))) await lake.store.remove(key);
  }
};

/** Restores a batch's dates, which JSON serialisation turned into strings. */
const revived = ({ first, captures }: Batch): Batch => ({
  first,
  captures: captures.map((capture) => ({
    ...capture,
    rangeFrom: new Date(capture.rangeFrom),
    rangeTo: new Date(capture.rangeTo),
    fetchedAt: new Date(capture.fetchedAt),
  })),
});

/**
 * Converts batches to typed files for another process's run until none is left, and returns how many it
 * converted.
 * @throws ExpectedError if this process has another version of the pipeline
 * @throws ContractError on a contract violation, which the other process then encounters too
 */
export const assistTyping = (
  deps: PipelineDeps & ReadDeps,
  runId: string,
  signal: AbortSignal,
): Promise<number> =>
  workOnTasks<TypingTask>(
    { pool: deps.pool, runId, signal, role: 'assistant' },
    async ({ input, finish }) => {
      const declared = deps.pipelines.find(({ name }) => name === input.pipeline);
      const pipeline = declared && withTypedFields(declared, input.typedFields ?? []);
      if (!pipeline || silverHash(pipeline) !== input.codeHash) {
        throw new ExpectedError(
          `this worker has a different definition of pipeline ${input.pipeline} than run ${runId}; check LASTRO_PIPELINES`,
          1,
        );
      }
      const { path, summary } = await typeBatch(deps, pipeline, revived(input.batch), {
        known: new Map(input.known),
        table: await findTable(deps.lake, silverTable(pipeline.name)),
        folder: deps.session.folder,
      });
      const key = `${input.prefix}${randomUUID()}`;
      for (const kind of filesOf(summary)) {
        await deps.lake.store.put(`${key}.${kind}`, createReadStream(`${path}.${kind}`));
        await rm(`${path}.${kind}`);
      }
      // The summary is stored as text, because a field name may contain NUL, which jsonb rejects.
      await finish(deps.pool, { key, summary: JSON.stringify(summary) } satisfies TypingResult);
    },
  );
