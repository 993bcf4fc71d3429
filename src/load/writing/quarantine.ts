import {
  type Change,
  ensureTable,
  rawColumns,
  screenRows,
  type TableDefinition,
  writeDataFiles,
} from '../../lake/lake.ts';
import { allRows, type DuckSession, quoteText } from '../../platform/duckdb/session.ts';
import { loadKind } from '../journal.ts';
import type { Work } from '../work.ts';
import type { Part } from './relations.ts';

export type Reject = { readonly line: number; readonly reason: string; readonly message: string };

/** The rows of one file that go to quarantine: their count, and the first few. */
export type Rejects = { readonly count: number; readonly first: readonly Reject[] };

/** Returns the name of the quarantine table that holds the rows rejected by loads into `table`. */
export const quarantineOf = (table: string): string => `${table}_quarantine`;

export const quarantineOwner = `${loadKind} quarantine`;

const definition: TableDefinition = {
  owner: quarantineOwner,
  readers: 'admin',
  columns: [
    { name: 'run_id', type: 'string', required: true },
    { name: 'source', type: 'string', required: true, doc: 'The file, as it was named' },
    {
      name: 'line',
      type: 'long',
      required: true,
      doc: 'Line of the file, or row of the sheet, Parquet file or query',
    },
    { name: 'reason', type: 'string', required: true },
    { name: 'message', type: 'string', required: true },
    {
      name: rawColumns.loadQuarantine.cells,
      type: 'string',
      required: true,
      doc: 'The row as a JSON array of texts',
    },
    { name: rawColumns.loadQuarantine.arrivedAt, type: 'timestamptz', required: true },
  ],
};

/** SQL that matches a quarantined row's `source`, which is as the user typed it, with `/` plus a recorded path. */
export const isOfFileSql = (pathSql: string): string =>
  `ends_with(${pathSql}, '/' || regexp_replace(source, '^(.*/)?\\.\\.?/', ''))`;

const union = ({ rejects }: Part): string =>
  `(${rejects.map((relation) => `FROM ${relation}`).join(' UNION ALL ')})`;

export const rejectsOf = async ({ connection }: DuckSession, part: Part): Promise<Rejects> => {
  if (part.rejects.length === 0) return { count: 0, first: [] };
  const [found] = await allRows(
    connection,
    `SELECT count(*) AS count, min_by({line: line::DOUBLE, reason: reason, message: message}, line, 5) AS first FROM ${union(part)}`,
  );
  return { count: Number(found?.['count']), first: (found?.['first'] ?? []) as Reject[] };
};

export type LastReject = {
  /** The line on which the row ends. A quoted cell may span lines. */
  readonly endLine: number;
  readonly reason: string;
  readonly cells: readonly (string | null)[];
  /** The one of `Part.rejects` that has it. */
  readonly relation: string;
};

export const lastReject = async ({ connection }: DuckSession, part: Part): Promise<LastReject> => {
  const numbered = part.rejects.map((relation, at) => `SELECT *, ${at} AS origin FROM ${relation}`);
  const [last = {}] = await allRows(connection, `${numbered.join(' UNION ALL ')} ORDER BY line DESC LIMIT 1`);

  const cells: LastReject['cells'] = JSON.parse(String(last['cells']));
  const lineBreaks = part.assumptions?.format === 'csv' ? cells.join('').split('\n').length - 1 : 0;

  return {
    endLine: Number(last['line']) + lineBreaks,
    reason: String(last['reason']),
    cells,
    relation: part.rejects[Number(last['origin'])] ?? '',
  };
};

const filesPerStatement = 100;

/**
 * Writes the files' rejected rows for the quarantine table, and returns the change to include in the load's
 * commit.
 */
export const quarantineChange = async (
  { deps: { lake }, session, screening }: Work,
  load: { readonly table: string; readonly runId: string; readonly at: Date },
  parts: readonly Part[],
): Promise<Change> => {
  const table = await ensureTable(lake, quarantineOf(load.table), definition, () => false);
  const run = `${quoteText(load.runId)} AS run_id, ${quoteText(load.at.toISOString())}::TIMESTAMPTZ AS quarantined_at`;
  const rowsOf = (part: Part): string =>
    `SELECT ${run}, ${quoteText(part.input.file.name)} AS source, * FROM ${union(part)}`;

  const append = [];
  for (let first = 0; first < parts.length; first += filesPerStatement) {
    const all = `(${parts
      .slice(first, first + filesPerStatement)
      .map(rowsOf)
      .join(' UNION ALL ')})`;
    const { rows } = await screenRows({ lake, session, screening }, quarantineOf(load.table), all);
    append.push(...(await writeDataFiles({ lake, session }, table, rows)));
  }
  return { table, append };
};
