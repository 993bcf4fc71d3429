import {
  type Change,
  type DataFile,
  planFiles,
  projectToTable,
  type RowCondition,
  removedRowsProperty,
  scanRanges,
  stageRemoval,
  streamDataFiles,
  type Table,
} from '../../lake/lake.ts';
import { sumOf } from '../../shared/sum.ts';
import type { UnchangedFiles } from '../inputs/precedence.ts';
import type { Schema } from '../inputs/schema.ts';
import type { Work } from '../work.ts';
import type { Part } from './relations.ts';
import { retypedRows, retypeSummary, type SchemaPlan } from './retype.ts';
import { upsertChange } from './upsert.ts';

export type LoadedRows = {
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

const scanWithout = async ({ deps, session }: Work, table: Table, removed: readonly DataFile[]) => {
  const paths = new Set(removed.map(({ path }) => path));
  const plan = await planFiles(deps.lake, table);
  return scanRanges(
    { ...deps, session },
    { ...plan, files: plan.files.filter(({ file }) => !paths.has(file.path)) },
  );
};

/**
 * Builds a load's table changes: the schema changes, a rewrite of existing rows if their types change, and
 * the new rows.
 */
export const tableChanges = async (
  work: Work,
  basis: Table,
  plan: SchemaPlan,
  { schema, parts, data, replaced, unchanged }: LoadedRows,
): Promise<TableChanges> => {
  const { deps, request, session, runId } = work;
  const { table, changes: columns, retyped } = plan;
  const replace = request.replace === true;
  const corrected = parts.flatMap(({ version }) => version?.replaces ?? []);
  const removed = corrected.flatMap(({ files }) => files.map(({ file }) => file));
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
    const kept = rewritten ? await streamDataFiles({ lake: deps.lake, session }, table, rewritten) : [];
    const summary = { [removedRowsProperty]: String(sumOf(corrected, ({ rows }) => rows)) };
    const change: Change = {
      table,
      schema: columns,
      replace: rewritten ? 'all' : removed,
      with: [...kept, ...data],
      summary,
    };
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
