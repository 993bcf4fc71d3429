import {
  type DataFile,
  findTable,
  quarantineKinds,
  scan,
  selectQuarantined,
  type Table,
  writeDataFiles,
} from '../../../lake/lake.ts';
import { isRecord, jsonText, parseExact } from '../../../platform/columns/json.ts';
import { allRows, quoteText } from '../../../platform/duckdb/session.ts';
import type { Tx } from '../../../platform/postgres/pool.ts';
import type { Pipeline } from '../../definition/declaration.ts';
import { type CaptureSet, capturesOf } from '../../extract/capture-sets.ts';
import { listAt, textOf } from '../../extract/records.ts';
import { quarantineTable, silverTable } from '../../schema/silver-tables.ts';
import { withSession } from '../../session.ts';
import type { ReadDeps } from '../../table-files.ts';
import type { PipelineDeps } from '../../types.ts';
import { recordsPerResponse } from '../1-type/read-records.ts';
import type { SilverDeps } from '../2-select/lines.ts';
import type { MergedSilver } from '../3-merge/merge-lines.ts';
import { bodiesOf } from '../bodies.ts';

/** A run's quarantine files, stored but not yet committed. */
export type WrittenQuarantine = {
  readonly add: readonly DataFile[];
  /**
   * `replayed`: ids of the quarantine entries whose records are now valid (found only by a rebuild, which
   * sees every record). `faulty`: ids of the entries whose records are invalid.
   */
  readonly replayed: readonly string[];
  readonly faulty: readonly string[];
  /** The relation with an entry for each fault of each response. Absent if there are none. */
  readonly entries?: string;
};

const idSql = `'q_' || left(sha256(concat_ws('|', l.registro, coalesce(v.field, ''), v.reason)), 24)`;

/**
 * Writes a merge's validation errors as quarantine rows, each with its original record. An error that is
 * already stored is not added again, however often the API repeats the record.
 */
export const writeQuarantine = async (
  deps: SilverDeps,
  pipeline: Pipeline,
  table: Table,
  { faults, captures, rebuild }: Pick<MergedSilver, 'faults' | 'captures' | 'rebuild'>,
  { sets, codeHash }: { sets: readonly CaptureSet[]; codeHash: string },
): Promise<WrittenQuarantine> => {
  const { connection } = deps.session;
  const [hit] = await allRows(connection, `SELECT 1 AS hit FROM ${faults} LIMIT 1`);
  if (!hit && !rebuild) return { add: [], replayed: [], faulty: [] };
  const located = `(SELECT *, (_registro % ${recordsPerResponse})::INTEGER AS posicao FROM ${faults}
    JOIN ${captures} ON response = _registro // ${recordsPerResponse})`;
  await stageRecords(deps, pipeline, located, sets);
  await connection.run(
    `CREATE OR REPLACE TABLE all_quarantined AS
     SELECT ${idSql} AS id, l.captura_id, l.posicao, v.scope AS alcance, v.field AS coluna, v.reason AS motivo, v.detail AS detalhe,
       l.registro, v._seen_at AS visto_em, ${quoteText(codeHash)} AS modelo
     FROM ${located} v JOIN raw_records l USING (captura_id, posicao);
     CREATE OR REPLACE VIEW quarantined AS FROM all_quarantined
     QUALIFY row_number() OVER (PARTITION BY id ORDER BY visto_em, captura_id, posicao) = 1`,
  );
  return withQuarantine(deps, pipeline, async (relation) => {
    const known = relation === undefined ? 'SELECT NULL AS id WHERE false' : `SELECT id FROM ${relation}`;
    const add = await writeDataFiles(deps, table, `(SELECT * FROM quarantined WHERE id NOT IN (${known}))`);
    const ids = async (sql: string): Promise<string[]> =>
      (await allRows(connection, sql)).map(({ id }) => String(id));
    const replayed = rebuild ? await ids(`${known} EXCEPT SELECT id FROM quarantined`) : [];
    const faulty = await ids('SELECT id FROM quarantined');
    return { add, replayed, faulty, ...(hit && { entries: 'all_quarantined' }) };
  });
};

/** Fills `raw_records` with the original invalid records, rereading only the responses that contain them. */
const stageRecords = async (
  deps: SilverDeps,
  pipeline: Pipeline,
  located: string,
  sets: readonly CaptureSet[],
): Promise<void> => {
  const { connection } = deps.session;
  await connection.run(
    'CREATE OR REPLACE TABLE raw_records (captura_id VARCHAR, posicao INTEGER, registro VARCHAR)',
  );
  const faults = await allRows(
    connection,
    `SELECT captura_id, list(DISTINCT posicao) AS at FROM ${located} GROUP BY ALL`,
  );
  if (faults.length === 0) return;
  const wanted = new Map(faults.map((row) => [String(row['captura_id']), new Set(row['at'] as number[])]));
  const captures = deps.responses ?? (await capturesOf(deps.pool, sets));
  const appender = await connection.createAppender('raw_records');
  const bodies = bodiesOf(
    deps,
    pipeline,
    captures.filter(({ captureId }) => wanted.has(captureId)),
  );
  for await (const body of bodies) {
    const list = listAt(parseExact(textOf(body.body)), pipeline.source.records);
    for (const position of wanted.get(body.captureId) ?? []) {
      appender.appendVarchar(body.captureId);
      appender.appendInteger(position);
      appender.appendVarchar(jsonText(withoutFields(list[position], pipeline.silver.ignore ?? [])));
      appender.endRow();
    }
  }
  appender.closeSync();
};

const withoutFields = (record: unknown, paths: readonly string[]): unknown => {
  if (paths.length === 0 || !isRecord(record) || Array.isArray(record)) return record;
  const kept = Object.entries(record).filter(([name]) => !paths.includes(name));
  const below = (name: string): string[] =>
    paths.flatMap((path) => (path.startsWith(`${name}.`) ? [path.slice(name.length + 1)] : []));
  return Object.fromEntries(kept.map(([name, value]) => [name, withoutFields(value, below(name))]));
};

/**
 * Runs `work` with the quarantine table as a relation of the session, or with undefined if the table does not
 * exist.
 */
const withQuarantine = async <T>(
  deps: ReadDeps,
  { name }: Pipeline,
  work: (relation: string | undefined) => Promise<T>,
): Promise<T> => {
  const table = await findTable(deps.lake, quarantineTable(name));
  if (!table) return work(undefined);
  using rows = await scan(deps, table);
  return await work(rows.relation);
};

/** Counts the quarantined rows and values that no later run has accepted, and nobody has dismissed. */
export const countQuarantine = (deps: PipelineDeps, pipeline: Pipeline): Promise<number> =>
  withSession(deps, async (session) => {
    const stored = await findTable(deps.lake, quarantineTable(pipeline.name));
    if (!stored) return 0;

    const [counted] = await selectQuarantined<{ entries: number }>(
      { ...deps, session },
      { kind: quarantineKinds.pipeline, table: silverTable(pipeline.name), stored },
      { columns: 'count(*)::DOUBLE AS entries', filter: {} },
    );
    return counted?.entries ?? 0;
  });

/**
 * Records which quarantine entries are fixed, without duplicates, and unmarks those whose error has recurred.
 * Runs in the transaction that commits the silver rows.
 */
export const recordReplays = async (
  tx: Tx,
  { pipeline, runId, faulty, replayed }: { pipeline: string; runId: string } & WrittenQuarantine,
): Promise<void> => {
  await tx.query('DELETE FROM pipeline_replays WHERE pipeline = $1 AND quarantine_id = ANY ($2)', [
    pipeline,
    faulty,
  ]);
  await tx.query(
    `INSERT INTO pipeline_replays (quarantine_id, pipeline, run_id)
     SELECT id, $2, $3 FROM unnest($1::text[]) AS q (id) ON CONFLICT DO NOTHING`,
    [replayed, pipeline, runId],
  );
};
