/** Tells whether a transform's table is up to date, and if not, why. */
import { hash } from 'node:crypto';
import { listRuns, type Run } from '../../../platform/jobs/runs.ts';
import type { Db } from '../../../platform/postgres/pool.ts';
import { wallClock } from '../../../shared/zones.ts';
import { freezeLake } from '../../catalog/frozen.ts';
import type { Lake } from '../../iceberg/table.ts';
import { transformOwner } from '../../model-registry/model.ts';
import { sourceWrittenOutside } from '../../model-registry/outside-writes.ts';
import {
  type ModelRecord,
  readModelRecords,
  staleModels,
  stalenessOf,
} from '../../model-registry/staleness.ts';
import { sourceTables } from '../sources.ts';
import type { BindDeps, Definition, Transform } from './transform.ts';

type Deps = { readonly pool: Db; readonly clock: () => Date };

export const latestRun = async (db: Db, table: string, state?: Run['state']): Promise<Run | undefined> =>
  (await listRuns(db, { kinds: [transformOwner], subject: table, state, limit: 1 }))[0];

/**
 * Returns the day (`2026-12-30`) or hour (`2026-12-30T09`) that contains `at`, in the time zone of a transform that is
 * refreshed daily or hourly. Returns an empty string for other transforms.
 */
const periodAt = ({ every, model }: Transform, at: Date): string =>
  every
    ? wallClock(at, model.zone)
        .toISOString()
        .slice(0, every === 'day' ? 10 : 13)
    : '';

type LastRun = Pick<Run, 'state' | 'startedAt'>;

/** The records that tell whether some tables are up to date, by table. */
export type BuildRecords = {
  readonly models: ReadonlyMap<string, ModelRecord>;
  readonly lastRuns: ReadonlyMap<string, LastRun>;
};

const readBuildRecords = async (db: Db, tables: readonly string[]): Promise<BuildRecords> => {
  const models = await readModelRecords(db, tables);
  const { rows } = await db.query<LastRun & { name: string }>(
    `SELECT name, state, started_at AS "startedAt" FROM unnest($2::text[]) AS name,
       LATERAL (SELECT state, started_at FROM runs WHERE kind = $1 AND subject = name ORDER BY seq DESC LIMIT 1) last`,
    [transformOwner, tables],
  );
  return { models, lastRuns: new Map(rows.map((row) => [row.name, row])) };
};

type StateDeps = Deps & { readonly lake: Lake; readonly records?: BuildRecords };

/**
 * For a survey that changes nothing: returns dependencies with which `whyStale` judges these tables as of this moment,
 * without a statement for each.
 */
export const withBuildRecords = async <Given extends StateDeps>(
  deps: Given,
  tables: readonly string[],
): Promise<Given & { readonly records: BuildRecords }> => {
  // The records come first, so that the lake has every snapshot that they name.
  const records = await readBuildRecords(deps.pool, tables);
  return { ...deps, records, lake: await freezeLake(deps.lake) };
};

/** Returns why a table must be refreshed, or undefined if it is up to date. */
export const whyStale = async (
  { lake, pool, clock, records }: StateDeps,
  transform: Transform,
): Promise<string | undefined> => {
  const { model, every } = transform;
  const { models, lastRuns } = records ?? (await readBuildRecords(pool, [model.table]));
  const record = models.get(model.table);
  if (!record?.hash) return 'it has not been built yet';
  if (record.hash !== model.hash) return 'its definition changed';

  const stale = stalenessOf(model, record);
  if (stale) return (stale.isRezoned ? stale.reason : stale.correction) ?? 'a source changed';

  const written = await sourceWrittenOutside(lake, record);
  if (written !== undefined) return `another engine changed ${written}`;

  // Alerts are evaluated after the table's commit, so an interrupted run may not have evaluated them.
  const last = lastRuns.get(model.table);
  if (last && last.state !== 'done') return 'its last run did not finish';

  const period = last ? periodAt(transform, last.startedAt) : '';
  return period === periodAt(transform, clock()) ? undefined : `a new ${every} has begun`;
};

/** An alert over a named source may tell that nothing has arrived, so it is evaluated after every run on that source. */
export const areAlertsDue = async ({ pool }: Deps, { model, alerts }: Transform): Promise<boolean> => {
  if (!model.input || alerts.length === 0) return false;

  const { rows } = await pool.query<{ subject: string }>(
    `SELECT subject FROM runs WHERE (kind, subject) IN (('consolidate', $1), ($2, $3)) AND state = 'done' ORDER BY seq DESC LIMIT 1`,
    [model.input.table, transformOwner, model.table],
  );
  return rows[0]?.subject !== model.table;
};

/**
 * Fingerprints of a run's SQL and source versions. Workers compare them to tell whether a retry could end differently.
 */
export type Attempt = { readonly definition: string; readonly inputs: string };

export const attemptOf = async (
  { pool, clock }: Deps,
  { table, transform, fault }: Definition,
): Promise<Attempt> => {
  if (fault !== undefined || !transform) return { definition: hash('sha256', fault ?? ''), inputs: '' };

  const version = (await staleModels(pool)).get(table) ?? '';
  return {
    definition: transform.model.hash,
    inputs: [version, periodAt(transform, clock()), transform.model.zone].join(' '),
  };
};

/** The tables and views that a model reads and that do not exist yet. */
export const missingSources = async (deps: BindDeps, reads: readonly string[]): Promise<string[]> => {
  const missing: string[] = [];
  for (const name of reads) if (!(await sourceTables(deps, { reads: [name] }))) missing.push(name);
  return missing;
};
