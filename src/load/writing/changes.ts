import {
  type Change,
  type DataFile,
  fileColumn,
  planFiles,
  projectToTable,
  type RowCondition,
  removedRowsProperty,
  replaceRows,
  rowColumn,
  scanRanges,
  stageRemoval,
  streamDataFiles,
  type Table,
  TableConflictError,
} from '../../lake/lake.ts';
import { sumOf } from '../../shared/sum.ts';
import type { UnchangedFiles } from '../inputs/precedence.ts';
import type { Schema } from '../inputs/schema.ts';
import type { Work } from '../work.ts';
import type { Part } from './relations.ts';
import { retypedRows, retypeSummary, type SchemaPlan } from './retype.ts';
import { isStoredSql, type StoredRows } from './stored-rows.ts';
import { type KeyCheck, upsertChange } from './upsert.ts';

export type LoadedRows = {
  readonly checkKeys: KeyCheck;
  readonly schema: Schema;
  readonly parts: readonly Part[];
  /** The data files already written, if the load has no key. */
  readonly data: readonly DataFile[];
  /** The rows that `--replace-by` removes. Undefined if there are none, as when the load only adds a new day. */
  readonly replaced: RowCondition | undefined;
  readonly unchanged?: UnchangedFiles | undefined;
};

export type TableChanges = {
  readonly changes: Change[];
  /** The data files that contain the load's rows. */
  readonly written: readonly DataFile[];
  /** The number of rows written. Set only for an upsert (a load with key columns). */
  readonly rows?: number;
  readonly updated?: number;
};

/**
 * Stages the removal of the rows that `--replace-by` replaces. If column types change, `rewritten` is a relation with
 * all existing rows converted to the new types.
 */
const withoutReplaced = async (
  { deps, request, session, signal, step }: Work,
  table: Table,
  { sql, filter }: RowCondition,
  rewritten: string | undefined,
) => {
  const tools = { ...deps, session };
  step(`rewriting ${request.table}`, 'statement');
  if (rewritten)
    return {
      replace: 'all' as const,
      with: await streamDataFiles(tools, table, `(FROM ${rewritten} WHERE NOT (${sql}))`),
    };

  const { rows, ...files } = await stageRemoval(
    tools,
    await planFiles(deps.lake, table, { filter }),
    sql,
    signal,
  );
  return { ...files, summary: { [removedRowsProperty]: String(rows) } };
};

/** Scans a table without the earlier rows of its corrected files. */
const scanWithout = async ({ deps, session }: Work, table: Table, removed: readonly StoredRows[]) => {
  const plan = await planFiles(deps.lake, table);
  const scanned = await scanRanges({ ...deps, session }, plan, { positions: removed.length > 0 });
  if (removed.length === 0) return scanned;

  const kept = `(SELECT * EXCLUDE (${fileColumn}, ${rowColumn}) FROM ${scanned.relation} WHERE NOT ${isStoredSql(plan, removed)})`;
  return { ...scanned, relation: kept };
};

/** Stages the removal of corrected files' earlier rows. Those of other files keep their positions in a shared data file. */
const withoutCorrected = async ({ deps, session }: Work, table: Table, removed: readonly StoredRows[]) => {
  const whole = removed.filter(({ range }) => !range).map(({ file }) => file);
  const ranges = removed.filter(({ range }) => range);
  if (ranges.length === 0) return { replace: whole, with: [] };

  const tools = { ...deps, session };
  const all = await planFiles(deps.lake, table);
  const paths = new Set(ranges.map(({ file }) => file.path));
  const plan = { ...all, files: all.files.filter(({ file }) => paths.has(file.path)) };
  if (plan.files.length < paths.size)
    throw new TableConflictError(`${table.name} was rewritten during the load`);

  using shared = await scanRanges(tools, plan, { positions: true });
  const staged = await replaceRows(tools, {
    table,
    plan,
    remove: `(FROM ${shared.relation} WHERE ${isStoredSql(plan, ranges)})`,
    add: `(SELECT * EXCLUDE (${fileColumn}, ${rowColumn}) FROM ${shared.relation} WHERE false)`,
    keepsPositions: true,
  });
  return { replace: [...whole, ...staged.replace], with: staged.with };
};

/**
 * Builds a load's table changes: the schema changes, a rewrite of existing rows if their types change, and
 * the new rows.
 */
export const tableChanges = async (
  work: Work,
  basis: Table,
  plan: SchemaPlan,
  { schema, parts, data, replaced, unchanged, checkKeys }: LoadedRows,
): Promise<TableChanges> => {
  const { deps, request, session, runId } = work;
  const { table, changes: columns, retyped } = plan;
  const replace = request.replace === true;
  const corrected = parts.flatMap(({ version }) => version?.replaces ?? []);
  const removed = corrected.flatMap(({ stored }) => stored);
  using existing = retyped.length > 0 && !replace ? await scanWithout(work, basis, removed) : undefined;

  let rewritten: string | undefined;
  if (existing && existing.plan.files.length > 0) {
    const converted = await retypedRows(session, request.table, existing.relation, retyped);
    rewritten = `(${await projectToTable(session.connection, table, converted)})`;
  }

  if (request.key) {
    const { change, ...counts } = await upsertChange(work, table, {
      schema,
      replace,
      parts,
      rewritten,
      unchanged,
      checkKeys,
    });
    return {
      changes: [{ ...change, schema: columns }],
      written: 'with' in change ? change.with : [],
      ...counts,
    };
  }
  if (replace) return { changes: [{ table, schema: columns, replace: 'all', with: data }], written: data };
  if (replaced) {
    const { with: kept, ...removal } = await withoutReplaced(work, table, replaced, rewritten);
    return { changes: [{ table, schema: columns, ...removal, with: [...kept, ...data] }], written: data };
  }

  if (corrected.length > 0) {
    const removal = rewritten
      ? {
          replace: 'all' as const,
          with: await streamDataFiles({ lake: deps.lake, session }, table, rewritten),
        }
      : await withoutCorrected(work, table, removed);
    const summary = { [removedRowsProperty]: String(sumOf(corrected, ({ rows }) => rows)) };
    const change: Change = { table, schema: columns, ...removal, with: [...removal.with, ...data], summary };
    return { changes: [change], written: data };
  }

  if (!rewritten) return { changes: [{ table, schema: columns, append: data }], written: data };
  work.step(`rewriting ${request.table}`, 'statement');
  const files = await streamDataFiles({ lake: deps.lake, session }, table, rewritten);
  // Use two snapshots in one commit, so that the new rows can be rolled back separately from the rewrite.
  const rewrite: Change = {
    id: `${runId}-retype`,
    table,
    schema: columns,
    replace: 'all',
    with: files,
    summary: retypeSummary,
  };
  return { changes: [rewrite, { table, append: data }], written: data };
};
