import { z } from 'zod';
import { type Run, runColumns } from '../../platform/jobs/runs.ts';
import type { Db } from '../../platform/postgres/pool.ts';
import { identifyServer } from '../server.ts';

/** The dated result of a drill. The figures are null if it failed before it had restored and read a copy. */
export const drillResultSchema = z.object({
  runId: z.string(),
  at: z.string().describe('When the drill started. RFC 3339, UTC.'),
  passed: z.boolean(),
  problem: z.string().nullable().describe('Why it did not pass.'),
  backup: z.string().nullable().describe('The base backup that was restored.'),
  recoveryPoint: z.string().nullable().describe('The time of the last restored commit.'),
  recoverySeconds: z.number().nullable().describe('How long it took until the copy accepted writes.'),
  rows: z.number().nullable().describe('The database rows that were read from the copy.'),
});

export type DrillResult = z.output<typeof drillResultSchema>;

const countsSchema = drillResultSchema
  .pick({ backup: true, recoveryPoint: true, recoverySeconds: true, rows: true })
  .extend({ lostSeconds: z.number() })
  .partial()
  .catch({});

const resultOf = ({ runId, startedAt, state, error, counts }: Run): DrillResult => {
  const {
    lostSeconds = 0,
    backup = null,
    recoveryPoint = null,
    recoverySeconds = null,
    rows = null,
  } = countsSchema.parse(counts);
  const loss = lostSeconds > 0 ? `the backups lacked the last ${lostSeconds.toFixed(1)} s` : null;
  const passed = state === 'done' && loss === null;

  return {
    runId,
    at: startedAt.toISOString(),
    passed,
    problem: loss ?? error,
    backup,
    recoveryPoint,
    recoverySeconds,
    rows,
  };
};

const endedRuns = async (db: Db, limit: number): Promise<Run[]> => {
  const { rows } = await db.query<Run>(
    `SELECT ${runColumns} FROM runs WHERE kind = 'drill' AND subject = 'database' AND state IN ('done', 'failed')
     ORDER BY seq DESC LIMIT $1`,
    [limit],
  );
  return rows;
};

/** Lists the drills that ran to their end, newest first. */
export const listDrills = async (db: Db, limit: number): Promise<DrillResult[]> =>
  (await endedRuns(db, limit)).map(resultOf);

/** Returns the last drill's result. Null if there is none, or if it predates a major PostgreSQL upgrade. */
export const readLastDrill = async (db: Db): Promise<DrillResult | null> => {
  const [run] = await endedRuns(db, 1);
  if (!run) return null;

  // Runs of release 0.7.0 and earlier have no PostgreSQL system identifier.
  const { system } = run.details;
  return system === undefined || system === (await identifyServer(db)).system ? resultOf(run) : null;
};
