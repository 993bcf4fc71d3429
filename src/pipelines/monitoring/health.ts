import { findHoles } from '../../platform/ledger/queries.ts';
import type { Db } from '../../platform/postgres/pool.ts';
import type { Pipeline } from '../definition/declaration.ts';
import { failingChecks } from '../quality/outcomes.ts';
import { tableAges, windowAge } from './freshness.ts';

export type PipelineHealth = Awaited<ReturnType<typeof pipelineHealth>>;

/**
 * Returns a pipeline's ages against their targets, its failing checks and its missing windows. Unlike
 * `pipelineStatus`, it reads only PostgreSQL.
 */
export const pipelineHealth = async (db: Db, pipeline: Pipeline, now: Date) => {
  const hours = await windowAge(db, pipeline, now);
  const target = pipeline.freshness?.hours ?? null;
  const tables = await tableAges(db, pipeline, now);
  const checks = await failingChecks(db, pipeline);

  return {
    freshness: {
      ageHours: Number.isFinite(hours) ? Math.round(hours * 10) / 10 : null,
      targetHours: target,
      isLate: target !== null && hours > target,
      staleTables: [...new Set(tables.filter(({ stale }) => stale).map(({ table }) => table))],
    },
    failingChecks: checks.map(({ failsStatus: _, ...check }) => check),
    missingWindows: (await findHoles(db, { pipeline: pipeline.name })).length,
  };
};
