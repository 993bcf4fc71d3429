import type { Pool } from 'pg';
import { forgetConsolidation, scheduleWriting } from '../consolidate/consolidate.ts';
import { forgetModel, formatTableName, type Table } from '../lake/lake.ts';
import { forgetLoadedFiles } from '../load/load.ts';
import { goldTable, loadPipelines } from '../pipelines/pipelines.ts';
import type { Config } from '../platform/config.ts';
import { ExpectedError } from '../platform/errors.ts';
import { runLease } from '../platform/jobs/run-lease.ts';
import type { Tx } from '../platform/postgres/pool.ts';
import { transformFileOf } from '../transforms/transforms.ts';
import { ownerText, removalAdvice, writerOf } from './writers.ts';

/** How to drop a table. The rule depends on what writes the table, such as a load or a transform. */
export type DropRule = {
  /** The name of the lease that the table's writer uses. The drop acquires it to exclude concurrent writes. */
  readonly lease: string;
  readonly needsForce: boolean;
  /** If a schedule or definition still writes the table, says which one and how to stop it. */
  readonly activeWriter?: () => Promise<string | undefined>;
  /**
   * Deletes the writer's state, such as its list of loaded files, so that a new table of this name starts from scratch.
   */
  readonly forget: (tx: Tx) => Promise<void>;
};

const pipelineWriting = async (config: Config, name: string): Promise<string | undefined> => {
  const { listed, broken } = await loadPipelines(config.LASTRO_PIPELINES, config.LASTRO_HOME);
  const found = listed.find(({ pipeline }) => pipeline.gold?.some((model) => goldTable(model.name) === name));

  if (found)
    return `the pipeline ${found.pipeline.name} still writes it; remove the model from ${found.file} first`;
  return broken[0] && `${broken[0].file} cannot be read and may still define it; repair that file first`;
};

/** @throws ExpectedError if a table of this writer cannot be dropped */
export const dropRuleOf = ({ config, pool }: { config: Config; pool: Pool }, table: Table): DropRule => {
  const name = formatTableName(table.name);
  const writer = writerOf(table);
  const model = {
    lease: runLease('transform', name),
    needsForce: true,
    forget: (tx: Tx) => forgetModel(tx, name),
  };

  switch (writer.kind) {
    case 'load':
    case 'saved':
      return {
        lease: runLease('load', name),
        needsForce: false,
        forget: (tx) => forgetLoadedFiles(tx, table),
      };
    case 'consolidation':
      return {
        lease: runLease('consolidate', name),
        needsForce: true,
        forget: (tx) => forgetConsolidation(tx, name),
        activeWriter: async () => {
          const schedule = await scheduleWriting({ pool, config }, name);
          if (schedule?.isDeclared) return 'consolidations.yml still declares it; first remove that entry';
          return (
            schedule &&
            `a schedule still writes it; first run \`lastro schedules remove consolidate ${name}\``
          );
        },
      };
    case 'domain':
      return {
        ...model,
        activeWriter: async () =>
          (await scheduleWriting({ pool, config }, writer.of, table.name.name))
            ? `the schedule of ${writer.of} still writes it; first remove ${table.name.name}.sql from its --domains folder, or remove the schedule`
            : undefined,
      };
    case 'gold':
      return {
        ...model,
        activeWriter: () => pipelineWriting(config, name),
      };
    case 'transform':
      return {
        ...model,
        activeWriter: async () => {
          const file = await transformFileOf({ db: pool, folder: config.LASTRO_TRANSFORMS }, name);
          return file && `${file} still writes it; remove that file first`;
        },
      };
    default:
      throw new ExpectedError(
        `${ownerText(table)}; this command applies only to tables that \`lastro load\` created and, with --force, to those of consolidations and SQL models. ${removalAdvice(table)}`,
        1,
      );
  }
};
