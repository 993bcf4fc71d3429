/** What a run does and says about an edit of its consolidation's source, partitioning or schemas. */

import { hash } from 'node:crypto';
import {
  changePartitioning,
  hasHiveManifests,
  type Lake,
  type PartitionBy,
  partitionFields,
  setProperties,
  type Table,
} from '../lake/lake.ts';
import { quoteText } from '../platform/duckdb/session.ts';
import type { Db } from '../platform/postgres/pool.ts';
import type { Notice } from '../shared/notice.ts';
import {
  partitioningChangedNotice,
  partitioningKeptNotice,
  rejectedEventsStayNotice,
  schemaChangedNotice,
  sourceChangedNotice,
} from './notices.ts';
import type { EventSchemas } from './parsing/event-schemas.ts';
import { pipeline } from './runs.ts';
import { defaultPartitionBy } from './writing/tables.ts';

export type RunDetails = {
  /** Marks a run that follows its table's entry in `consolidations.yml`. Only such a run has `schemaHash`. */
  readonly followsEntry?: true;
  /** The table's earlier sources, the latest first. A file that was loaded from one of them is not loaded again. */
  readonly formerSources: readonly string[];
  readonly schemaHash?: string | null;
};

/** A configuration folder in S3 has a new local path in every pass, and so has a source inside it. */
const maxFormerSources = 10;

/** Earlier releases marked no run, but only a schedule started one from an entry. */
const ofEntry = `kind = $1 AND subject = $2 AND (details ? 'followsEntry' OR trigger = 'schedule')`;

/** Whether the entry had a schema in such a run. */
const hadSchema = `CASE WHEN details ? 'followsEntry' THEN details ->> 'schemaHash' ELSE input ->> 'schema' END IS NOT NULL`;

/** Whether any run of the table's entry has checked events against a schema of that entry. */
export const entryHadSchema = async (db: Db, table: string): Promise<boolean> => {
  const { rowCount } = await db.query(`SELECT FROM runs WHERE ${ofEntry} AND ${hadSchema} LIMIT 1`, [
    pipeline,
    table,
  ]);
  return rowCount === 1;
};

export const formerSources = async (db: Db, table: string, source: string): Promise<string[]> => {
  const { rows } = await db.query<{ source: string }>(
    `SELECT source FROM runs WHERE kind = $1 AND subject = $2 AND source <> $3 AND state <> 'rolled_back'
     GROUP BY source ORDER BY max(seq) DESC LIMIT $4`,
    [pipeline, table, source, maxFormerSources],
  );
  return rows.map((row) => row.source);
};

export const declaredDetails = async (
  db: Db,
  { table, source, schemas }: { table: string; source: string; schemas: EventSchemas | undefined },
): Promise<RunDetails> => ({
  followsEntry: true,
  formerSources: await formerSources(db, table, source),
  schemaHash: schemas ? hash('sha256', JSON.stringify(schemas)).slice(0, 24) : null,
});

type Previous = { readonly source: string; readonly hadSchema: boolean; readonly schemaHash: string | null };

const schemaNotices = async (
  db: Db,
  table: string,
  previous: Previous,
  schemaHash: string | null,
): Promise<Notice[]> => {
  // An earlier release stored no hash, so its schemas count as the current ones.
  const previousHash = previous.hadSchema ? (previous.schemaHash ?? schemaHash ?? 'unknown') : null;
  if (previousHash === schemaHash) {
    return [];
  }

  const { rowCount: hasRejected } = await db.query(
    `SELECT FROM runs JOIN consolidate_batches b USING (run_id)
     WHERE kind = $1 AND subject = $2 AND b.quarantined > 0 AND b.counts ->> 'reasons' LIKE '%"schema: %' LIMIT 1`,
    [pipeline, table],
  );
  const notices: Notice[] = [];
  if (schemaHash !== null) {
    notices.push(schemaChangedNotice({ table }));
  }
  if (hasRejected && previous.hadSchema) {
    notices.push(rejectedEventsStayNotice({ table }));
  }
  return notices;
};

/**
 * Compares a run with the entry's previous one that loaded its events.
 * @param recognised the number of files that the run read and found unchanged
 */
export const editNotices = async (
  db: Db,
  { table, source, runId }: { table: string; source: string; runId: string },
  { schemaHash, recognised }: { schemaHash: string | null; recognised: number },
): Promise<Notice[]> => {
  const { rows } = await db.query<Previous>(
    `SELECT source, ${hadSchema} AS "hadSchema", details ->> 'schemaHash' AS "schemaHash" FROM runs
     WHERE ${ofEntry} AND run_id <> $3 AND counts IS NOT NULL AND state <> 'rolled_back' ORDER BY seq DESC LIMIT 1`,
    [pipeline, table, runId],
  );
  const [previous] = rows;
  if (!previous) {
    return [];
  }

  // A recognised file's events still name the earlier source, so only those of another folder can be removed by it.
  const removal = `; to remove them: lastro table delete ${table} --where "source = ${quoteText(previous.source)}"`;
  const moved = sourceChangedNotice({ source: previous.source, recognised, removal });
  return [
    ...(previous.source === source ? [] : [moved]),
    ...(await schemaNotices(db, table, previous, schemaHash)),
  ];
};

/** Marks a partitioning that an entry declared. Unlike one that a command set, it ends when the entry omits it. */
const declaredProperty = 'lastro.declared-partition';

const partitionText = (fields: readonly { column: string; transform: string }[]): string =>
  fields
    .map(({ column, transform }) => (transform === 'identity' ? column : `${transform}(${column})`))
    .join(', ');

/** Gives an existing table the requested partitioning for its new files. Returns the table, and a notice if they differed. */
export const applyPartitioning = async (
  lake: Lake,
  table: Table,
  request: {
    table: string;
    partitionBy?: readonly PartitionBy[] | undefined;
    isDeclared?: boolean | undefined;
  },
): Promise<{ table: Table; notices: Notice[] }> => {
  const { table: name, partitionBy, isDeclared = false } = request;
  const wasDeclared = declaredProperty in table.metadata.properties;
  const wanted = partitionBy ?? (isDeclared && wasDeclared ? defaultPartitionBy : undefined);
  if (wanted === undefined) {
    return { table, notices: [] };
  }

  const text = partitionText(wanted.map(({ column, transform = 'identity' }) => ({ column, transform })));
  const differs = text !== partitionText(partitionFields(table));
  if (differs && hasHiveManifests(table)) {
    const notice = partitioningKeptNotice({ name, text });
    return { table, notices: [notice] };
  }

  let changed = differs ? await changePartitioning(lake, name, wanted) : table;

  const declares = isDeclared && partitionBy !== undefined;
  if (declares !== wasDeclared) {
    changed = await setProperties(lake, name, { [declaredProperty]: declares ? 'true' : null });
  }
  return {
    table: changed,
    notices: differs ? [partitioningChangedNotice({ name, text })] : [],
  };
};
