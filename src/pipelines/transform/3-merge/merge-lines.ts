import { alteredColumns, currentSchema, findTable, isCopyOnWrite } from '../../../lake/lake.ts';
import type { DuckSession } from '../../../platform/duckdb/session.ts';
import { countSuppressed } from '../../../platform/privacy/suppressions.ts';
import type { Pipeline } from '../../definition/declaration.ts';
import { type CaptureSet, isFullList } from '../../extract/capture-sets.ts';
import { silverTable } from '../../schema/silver-tables.ts';
import { recordsPerResponse } from '../1-type/read-records.ts';
import { findAbsences, findEmptied } from '../2-select/absences.ts';
import { removeDuplicates } from '../2-select/duplicates.ts';
import type { Lines, SilverDeps } from '../2-select/lines.ts';
import { type OrderedLines, orderLines } from '../2-select/order/order-lines.ts';
import { newestOf } from '../2-select/order/rules.ts';
import { findParents, requireParentKey } from '../2-select/parents/parents.ts';
import { replaceRowsOfParents, type SelectedLines } from '../2-select/parents/replace-rows.ts';
import { guardSnapshot, recordsOfRemovedSlices } from '../changes/snapshot-diff.ts';
import { count, list, rejectedSql } from '../workspace.ts';
import type { Merge, MergeCounts } from './merge.ts';
import { mergeOnCluster } from './on-cluster.ts';
import { mergeOnDuckDb } from './on-duckdb.ts';

/**
 * The sets of captured responses to merge. With `rebuild` they cover all of bronze. With `reshape`, silver's
 * columns are also derived anew from them instead of kept from the existing tables.
 */
export type MergeScope = {
  readonly sets: readonly CaptureSet[];
  readonly rebuild: boolean;
  readonly reshape?: boolean;
};

/** The result of a merge, with the captures, validation errors and columns that it read. */
export type MergedSilver = Omit<Merge, 'counts'> &
  Pick<Lines, 'captures' | 'faults' | 'columns'> & {
    /**
     * `duplicates` counts the records that repeat, or are superseded by, another record of the same response.
     */
    readonly counts: MergeCounts & {
      readonly records: number;
      readonly duplicates: number;
      readonly quarantined: number;
    };
    /** Whether there is anything to commit to the current table or its history. */
    readonly changed: boolean;
    readonly rebuild: boolean;
    readonly deletions: OrderedLines['deletions'];
  };

const selectLines = async (
  deps: SilverDeps,
  pipeline: Pipeline,
  read: Lines,
  scope: MergeScope,
): Promise<SelectedLines> => {
  const parents = await findParents(pipeline, read.columns);
  if (parents) {
    return replaceRowsOfParents(deps, pipeline, parents, { ...scope, read });
  }

  await requireParentKey(deps.session, pipeline, read.lines);
  const distinct = await removeDuplicates(deps.session, pipeline, read);
  const ordered = await orderLines(deps, pipeline, { ...read, ...distinct }, scope);
  return { lines: read.lines, hasDistinctKeys: read.hasDistinctKeys, ...distinct, ...ordered };
};

/**
 * Step 3: computes the row versions from all captured responses (`rebuild`), or from the new responses on top
 * of silver. Call it after the quality checks have quarantined their failing rows.
 * @throws PipelineError
 * @throws LateVersionError
 */
export const mergeLines = async (
  deps: SilverDeps,
  pipeline: Pipeline,
  read: Lines,
  { sets, rebuild, reshape = false }: MergeScope,
): Promise<MergedSilver> => {
  const { session, lake } = deps;
  const { emptied, captures, faults, columns } = read;
  const { windows } = pipeline;
  const selected = await selectLines(deps, pipeline, read, { sets, rebuild });
  const { lines, duplicates, repeatedKeys, deletions } = selected;
  const lists = sets.filter((set) => isFullList(pipeline, set));
  const listed = lists.length > 0 ? await findAbsences(session, pipeline, read, lists) : undefined;
  const absences = emptied ? await findEmptied(session, pipeline, { lines, emptied }) : listed?.absences;
  const quarantined = await count(
    session,
    `(${rejectedSql(faults)}) JOIN ${captures} ON response = _registro // ${recordsPerResponse}`,
  );

  const input = { ...read, ...selected, absences, rebuild, reshape };
  const table = lake.cluster && (await findTable(lake, silverTable(pipeline.name)));
  // Columns whose values the engine would alter force a merge in DuckDB, and Athena keeps only milliseconds.
  // `valido_desde` is exempt: it comes from this process's clock, which has no finer precision.
  const stored = table
    ? currentSchema(table.metadata).fields.filter(({ name }) => name !== 'valido_desde')
    : [];
  const isAltered =
    lake.cluster && alteredColumns(lake.cluster.name, [...input.columns, ...stored]).length > 0;
  await using held = new AsyncDisposableStack();
  const merge = held.use(
    // Trino and Athena remove rows with delete files. A copy-on-write table must have none, because the
    // engines that read it may not support them, so it is merged in DuckDB.
    lake.cluster && !isAltered && !(table && isCopyOnWrite(table))
      ? await mergeOnCluster(deps, lake.cluster, pipeline, input)
      : await mergeOnDuckDb(deps, pipeline, input),
  );
  // Reject a full list that has shrunk too much: a successful response with half of the rows would delete the
  // other half from silver.
  if ('full' in windows && listed && !rebuild && !lists.every(({ progress }) => progress.partial)) {
    const erased = Math.min(read.count, await countSuppressed(deps.pool, silverTable(pipeline.name)));
    const before = (await merge.rowsBefore()) - (await recordsOfRemovedSlices(deps.pool, pipeline));
    guardSnapshot({ before, after: listed.present, erased }, windows.guard);
  }
  const { added, restated, removed } = merge.counts;
  const replaced = restated > 0 ? await replacedInResponse(session, pipeline, merge, repeatedKeys) : 0;
  held.move();
  const counts = {
    records: read.count,
    added: added - replaced,
    restated: restated - replaced,
    removed,
    duplicates: duplicates + replaced,
    quarantined,
  };
  return {
    ...merge,
    captures,
    faults,
    columns,
    counts,
    rebuild,
    deletions,
    changed: rebuild || added + restated + removed > 0,
  };
};

/**
 * Counts the new versions superseded by a newer record in the same response. They go to the history, but do
 * not count as restated.
 */
const replacedInResponse = async (
  session: DuckSession,
  pipeline: Pipeline,
  merge: Merge,
  repeatedKeys: string,
): Promise<number> => {
  if (newestOf(pipeline).length === 0 || (await count(session, repeatedKeys)) === 0) return 0;
  return count(
    session,
    `(SELECT 1 FROM ${await merge.versions()} WHERE NOT _stored QUALIFY valido_ate = valido_desde AND NOT _removed
       AND row_number() OVER (PARTITION BY ${list(pipeline.silver.key)}, captura_id ORDER BY valido_ate DESC NULLS FIRST, _removed DESC) > 1)`,
  );
};
