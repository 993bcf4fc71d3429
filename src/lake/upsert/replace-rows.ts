import { randomUUID } from 'node:crypto';
import { createReadStream } from 'node:fs';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { allRows, quoteText } from '../../platform/duckdb/session.ts';
import { hasHiveManifests } from '../catalog/hive-manifests.ts';
import { pathBounds, positionFields, rowsIn, targetOf } from '../iceberg/deletes.ts';
import { writeLocation } from '../iceberg/io.ts';
import type { DataFile, LiveFile } from '../iceberg/manifests/data-file.ts';
import { fileColumn, readSql, rowColumn, type ScanFile, type ScanPlan } from '../iceberg/scan/scan.ts';
import { fieldIdsSql } from '../iceberg/schema/duckdb-types.ts';
import type { Table } from '../iceberg/table.ts';
import type { RewriteDeps } from '../maintenance/compact.ts';
import { inFewestGroups } from '../maintenance/matching-files.ts';
import { streamDataFiles } from '../parquet/stream-writer.ts';
import { writeDataFiles } from '../parquet/writer.ts';
import { scanPlan } from '../scan.ts';

/** The files that a `replace` change removes from a table, and those that it adds. */
export type RowReplacement = { readonly replace: readonly LiveFile[]; readonly with: readonly DataFile[] };

export type ReplaceRequest = {
  /** The table to write to. It is the table that `plan` scanned, perhaps with added columns. */
  readonly table: Table;
  /** The scan that found the rows to remove. It must have been opened with the `positions` option. */
  readonly plan: ScanPlan;
  /** A relation with `fileColumn` and `rowColumn` of each row to remove. */
  readonly remove: string;
  /** A relation with the rows to add. */
  readonly add: string;
  /** Files of the table to rewrite, whether or not they lose a row. */
  readonly rewrite?: readonly ScanFile[];
  /** Stream the rows to Parquet (`streamDataFiles`) instead of first holding them all in DuckDB. */
  readonly streaming?: boolean;
  /** Rewrite no file by choice, so that the rows that stay keep their positions. */
  readonly keepsPositions?: boolean;
};

/**
 * Every change may rewrite data files up to this many rows and bytes in total, so that small tables never get
 * delete files.
 */
const rewriteAllowance = { rows: 20_000, bytes: 2 * 1024 * 1024 };

/**
 * Whether a table must be changed by rewriting data files, because the engines that read it may not support
 * delete files.
 */
export const isCopyOnWrite = (table: Table): boolean =>
  hasHiveManifests(table) || table.metadata.properties['write.merge.mode'] === 'copy-on-write';

/**
 * Writes the files that replace some of a table's rows, at a cost proportional to the change. Only files that
 * lose a row are touched: one that is small or loses at least half its rows is rewritten, and any other gets
 * a position delete file.
 */
export const replaceRows = async (deps: RewriteDeps, request: ReplaceRequest): Promise<RowReplacement> => {
  const { table, plan, remove, add, rewrite = [] } = request;
  const write = request.streaming ? streamDataFiles : writeDataFiles;
  const counted = await allRows(
    deps.session.connection,
    `SELECT ${fileColumn} AS at, count(*) AS n FROM ${remove} GROUP BY ALL`,
  );
  const hits = counted.map(({ at, n }) => ({
    ...(plan.files[Number(at)] as ScanFile),
    at: Number(at),
    rows: Number(n),
  }));
  const required = new Map(
    rewrite.map((each): [string, Hit] => [each.file.path, { ...each, at: -1, rows: 0 }]),
  );
  for (const hit of hits) if (required.has(hit.file.path)) required.set(hit.file.path, hit);
  const others = hits.filter(({ file }) => !required.has(file.path));
  const chosen = request.keepsPositions ? [] : chooseRewrites(others);
  const rewritten = [...required.values(), ...(isCopyOnWrite(table) ? others : chosen)];
  const replace = rewritten.map(({ file }) => file);
  const deletes: DataFile[] = [];
  for (const hit of hits.filter((each) => !rewritten.includes(each))) {
    // Keep one delete file per data file, so that scanning the table does not get slower with each upsert.
    const earlier = hit.deletes.filter((file) => targetOf(file) !== undefined);
    const positions = `SELECT ${rowColumn} AS pos FROM ${remove} WHERE ${fileColumn} = ${hit.at}`;
    deletes.push(await writeDeleteFile(deps, table, hit.file, { positions, earlier }));
    replace.push(...earlier);
  }
  const partial = rewritten.filter(({ file, rows }) => rows < file.records);
  if (partial.length === 0) return { replace, with: [...deletes, ...(await write(deps, table, add))] };

  const written: DataFile[] = [];
  for (const [index, files] of inFewestGroups(deps, partial).entries()) {
    using old = await scanPlan(deps, { ...plan, files }, { positions: true });
    const kept = `SELECT * EXCLUDE (${fileColumn}, ${rowColumn}) FROM ${old.relation} o ANTI JOIN ${remove} r
      ON r.${rowColumn} = o.${rowColumn} AND r.${fileColumn} = [${files.map(({ at }) => at).join(', ')}][o.${fileColumn} + 1]`;
    // The new rows go with the first group. The others take only their columns, which the table may have gained.
    const added = `SELECT * FROM ${add} WHERE ${index === 0}`;
    written.push(...(await write(deps, table, `(${added} UNION ALL BY NAME ${kept})`)));
  }
  return { replace, with: [...deletes, ...written] };
};

/**
 * A data file with its index in the scan plan (-1 if none of its rows is removed) and the number of rows to
 * remove from it.
 */
type Hit = ScanFile & { readonly at: number; readonly rows: number };

const chooseRewrites = (hits: readonly Hit[]): Hit[] => {
  const left = { ...rewriteAllowance };
  return hits
    .toSorted((a, b) => a.file.bytes - b.file.bytes)
    .filter(({ file, deletes, rows }) => {
      if (2 * (rows + rowsIn(deletes.filter((each) => targetOf(each) !== undefined))) >= file.records)
        return true;
      left.rows -= file.records;
      left.bytes -= file.bytes;
      return left.rows >= 0 && left.bytes >= 0;
    });
};

/**
 * Writes the position delete file for one data file. It combines the new `positions` (a SELECT of `pos`) with
 * those in the data file's earlier delete files.
 */
const writeDeleteFile = async (
  { lake, session, files }: RewriteDeps,
  table: Table,
  target: LiveFile,
  { positions, earlier }: { positions: string; earlier: readonly LiveFile[] },
): Promise<DataFile> => {
  using held = await files.hold(earlier.map(({ path }) => path));
  const before = earlier.map(
    ({ path }) => ` UNION SELECT pos FROM ${readSql([held.localPath(path)], positionFields)}`,
  );
  const name = `${randomUUID()}-deletes.parquet`;
  const local = join(session.folder, name);
  try {
    const copied = await session.connection.run(
      `COPY (SELECT ${quoteText(target.path)} AS file_path, pos::BIGINT AS pos FROM (${positions}${before.join('')}) ORDER BY pos)
       TO ${quoteText(local)} (FORMAT parquet, COMPRESSION zstd, FIELD_IDS ${fieldIdsSql(positionFields)})`,
    );
    const path = `${table.metadata.location}/data/${name}`;
    return {
      content: 'position-deletes',
      path,
      format: 'PARQUET',
      specId: target.specId,
      partition: target.partition,
      records: Number((await copied.getRows())[0]?.[0]),
      bytes: await writeLocation(lake.store, path, createReadStream(local)),
      ...pathBounds(target.path),
    };
  } finally {
    await rm(local, { force: true });
  }
};
