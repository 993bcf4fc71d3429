import { plainCount } from '../../shared/wording/counted.ts';
import type { Change } from '../commit.ts';
import { withDescriptions } from '../descriptions.ts';
import { formatTableName } from '../iceberg/catalog.ts';
import { rowsIn } from '../iceberg/deletes.ts';
import { ownerProperty } from '../iceberg/governance.ts';
import type { DataFile } from '../iceberg/manifests/data-file.ts';
import { currentSnapshot } from '../iceberg/metadata.ts';
import type { Table } from '../iceberg/table.ts';
import { setProperties, tableFiles, withSchemaChanges } from '../iceberg/tables.ts';
import { type Lineage, lineageProperty } from '../lineage/lineage.ts';
import { lineageProperties, modelLineage } from '../lineage/model-lineage.ts';
import { type Groups, isTracked, ModelError, type SqlModel } from '../model-registry/model.ts';
import { markModel } from '../model-registry/staleness.ts';
import { scan } from '../scan.ts';
import { checkResult } from './check-result.ts';
import { floatingPointNotice, keptColumns } from './columns.ts';
import { unknownDeclassified } from './declarations.ts';
import { checkScope } from './incremental/check-scope.ts';
import { choosePart, type Tracking } from './incremental/choose-part.ts';
import { changedShape, movedManifestsNotice, needsNewLayout } from './layout.ts';
import { claimModelTable, isNewTo, prepareTable } from './ownership.ts';
import {
  comparePartitions,
  countPartitions,
  differs,
  filesOutside,
  type PartitionReport,
  type Selection,
  selectPartitions,
  within,
} from './partitions.ts';

import type { ModelColumn, ModelDeps, ModelResult, Part } from './result.ts';
import { followWays, type RunModel } from './run-model.ts';
import { sourceTables } from './sources.ts';
import type { Way } from './ways.ts';

/**
 * A SQL model's new rows, written to the object store but not yet committed. Commit `changes`, and call
 * `recordBuild` in the same transaction.
 */
export type Build = {
  /** The table changes to commit. Empty if the table already has exactly the model's rows. */
  readonly changes: readonly Change[];
  /** The model's table as the build found it, or as it created it. */
  readonly basis: Table;
  /** The number of rows in the table, or of those computed if the model tests only those. */
  readonly rows: number;
  /** The partitions whose computed rows differ from their stored rows. Absent if the build made no comparison. */
  readonly differing?: readonly (string | null)[] | undefined;
  readonly partitions?: PartitionReport;
};

/** A build's new rows and the rows that they replace, as relations in the DuckDB session. */
export type Comparison = {
  readonly columns: readonly ModelColumn[];
  readonly after: string;
  readonly before: string | undefined;
};

/**
 * Builds a SQL model: computes its rows, checks the key and tests, creates the table or adapts its columns, and writes
 * the partitions that differ. Computes only the partitions in `groups`, or those that `tracking` shows to be stale, if
 * that is safe, and otherwise all.
 * @param onChange receives the old and new rows if they differ
 * @throws ModelError
 * @throws TableOwnerError
 */
export const buildModel = (
  deps: ModelDeps,
  declared: SqlModel,
  groups: Groups,
  onChange?: OnChange,
  tracking?: Tracking,
): Promise<Build> =>
  followWays(deps, declared, async (run, way) => {
    const found = await claimModelTable(deps, declared);
    const model = found && isNewTo(declared, found) ? { ...declared, isRedefined: true } : declared;
    const stored = found && (await comparableFiles(deps, model, found));

    await using computed = await compute(deps, model, { run, way, groups, tracking, found, stored });
    return await writeBuild(deps, model, { ...computed, found, stored }, onChange);
  });

type OnChange = (comparison: Comparison) => Promise<void>;

/** The model's table, if it exists, and what `comparableFiles` gives for it. */
type Stored = { readonly found: Table | null; readonly stored: readonly DataFile[] | null };

type Attempt = Stored & { run: RunModel; way: Way['way']; groups: Groups; tracking: Tracking | undefined };

/** A result that has passed its checks. Without a `part`, it has all partitions, and `computedAll` may say why. */
type Computed = {
  readonly result: ModelResult;
  readonly rows: number;
  readonly columns: readonly ModelColumn[];
  readonly part?: Part | undefined;
  readonly computedAll?: string | undefined;
};

const compute = async (
  deps: ModelDeps,
  model: SqlModel,
  attempt: Attempt,
): Promise<Computed & AsyncDisposable> => {
  const { run, found, stored, tracking } = attempt;
  const chosen = await choosePart(deps, model, { ...attempt, table: stored && found });

  const computeOnce = async ({ part, computedAll }: typeof chosen): Promise<Computed & AsyncDisposable> => {
    await using held = new AsyncDisposableStack();
    let result: ModelResult;
    try {
      result = held.use(await run(part));
    } catch (error) {
      // An engine may apply the partitions' filter before the query's own, to a row for which its expression fails.
      if (!part || part.groups || !(error instanceof ModelError)) throw error;
      return await computeOnce({ computedAll: 'its SQL failed for the changed partitions alone' });
    }

    const kept = found && !model.isRedefined ? await keptColumns(result, found) : result.columns;
    const columns = withDescriptions(kept, model.descriptions);
    // The partitions that were not computed would have no values for new columns.
    if (part && found && changedShape(model, columns, found).length > 0) {
      await held.disposeAsync();
      return await computeOnce({ computedAll: 'its columns changed' });
    }

    const scope = await checkScope(model, result, { table: found, part, stale: tracking?.stale });
    const rows = await checkResult(model, result, part, scope);
    for (const notice of unknownDeclassified(model, result.columns)) {
      deps.notice?.(notice);
    }

    const owned = held.move();
    return { result, rows, columns, part, computedAll, [Symbol.asyncDispose]: () => owned.disposeAsync() };
  };
  return computeOnce(chosen);
};

/** Returns the row count and the partition report of a build that wrote the files `added`. */
const countsOf = (
  model: SqlModel,
  { rows, part, computedAll, stored }: Computed & Stored,
  { written, added, isPartial }: { written: number; added: readonly DataFile[]; isPartial: boolean },
): Pick<Build, 'rows' | 'partitions'> => {
  if (!model.incremental) return { rows };

  const partitions = {
    written,
    total: countPartitions(isPartial ? [...(stored ?? []), ...added] : added),
    ...(part && !part.groups && { computed: part.partitions.length }),
    ...(computedAll !== undefined && { computedAll }),
  };
  const countsAll = part && isTracked(model) && !model.incremental.testsChangedOnly;
  return { rows: countsAll ? rows + rowsIn(filesOutside(stored ?? [], part)) : rows, partitions };
};

const writeBuild = async (
  deps: ModelDeps,
  model: SqlModel,
  computed: Computed & Stored,
  onChange: OnChange | undefined,
): Promise<Build> => {
  const { result, rows, columns, part, found, stored } = computed;
  const schema = found ? changedShape(model, columns, found) : [];

  const lineage = await traceBuild(deps, model, result);
  const isComparable = found && stored && schema.length === 0 && columns.length === result.columns.length;
  const writing: Writing = isComparable
    ? await findChanges(model, result, { table: found, part, rows })
    : { rows, only: part };

  if (found && writing.differing?.length === 0) {
    await attributeSnapshot(deps, found, lineage);
    return {
      changes: [],
      basis: found,
      ...countsOf(model, computed, { written: 0, added: [], isPartial: true }),
    };
  }

  const table = withSchemaChanges(await prepareTable(deps, model, columns, found), schema);
  // The files come first: if the cluster fails to write them, the build is repeated, and `onChange` must not be.
  const files = await writeFiles(model, result, table, writing);
  const properties = lineageProperties(table, lineage, table.metadata['last-sequence-number']);
  if (onChange) {
    using old = found ? await scan(deps, table, { filter: part?.filter }) : undefined;
    await onChange({
      columns: result.columns,
      after: await result.local(),
      before: old && within(old.relation, part),
    });
  }

  const inexact = floatingPointNotice(model, columns, found);
  if (inexact) deps.notice?.(inexact);

  const moved = found && schema.length > 0 && movedManifestsNotice(model, found);
  if (moved) {
    deps.notice?.(moved);
  }

  const { only, differing } = writing;
  const change: Change = only
    ? { table, replacePartitions: only.partitions, with: files, properties }
    : { table, schema, replace: 'all', with: files, properties };
  const written = only?.partitions.length ?? countPartitions(files);
  const counts = countsOf(model, computed, { written, added: files, isPartial: only !== undefined });
  return { changes: [change], basis: table, differing, ...counts };
};

/** Records the new lineage for the current snapshot, when a changed model definition produced the same rows. */
const attributeSnapshot = async ({ lake }: ModelDeps, table: Table, lineage: Lineage): Promise<void> => {
  const through = (currentSnapshot(table.metadata)?.['sequence-number'] ?? 0) - 1;
  const properties = lineageProperties(table, lineage, through);
  if (properties) await setProperties(lake, formatTableName(table.name), properties);
};

/**
 * Returns the data files of a model's table, or [] if the model is unpartitioned. Returns null if the table must be
 * rewritten, because the table or a file does not have the model's layout, or the table has another owner.
 */
const comparableFiles = async (
  { lake }: ModelDeps,
  model: SqlModel,
  table: Table,
): Promise<DataFile[] | null> => {
  if (needsNewLayout(model, table) || table.metadata.properties[ownerProperty] !== model.owner) return null;
  if (!model.incremental) return [];

  const files = (await tableFiles(lake, table)).filter(({ content }) => content === 'data');
  return files.every(({ specId }) => specId === table.metadata['default-spec-id']) ? files : null;
};

/** Computes the result's column lineage. */
const traceBuild = async (deps: ModelDeps, model: SqlModel, result: ModelResult): Promise<Lineage> =>
  modelLineage({ lake: deps.lake, connection: deps.session.connection }, model, {
    columns: result.columns.map(({ name }) => name),
    sources: (await sourceTables(deps, model)) ?? model.reads,
  });

/** What a build writes. The rows replace the partitions in `only`, or the whole table if `only` is absent. */
type Writing = Pick<Build, 'rows' | 'differing'> & { readonly only?: Selection | undefined };

const findChanges = async (
  model: SqlModel,
  result: ModelResult,
  { table, part, rows }: { table: Table; part: Part | undefined; rows: number },
): Promise<Writing> => {
  const before = within(await result.previous(table, part?.filter), part);
  const by = model.incremental?.column;

  // With a single partition, a different row count proves a change, so the row-by-row comparison can be skipped.
  if (by === undefined || part?.partitions.length === 1) {
    const [counted] = await result.rows(`SELECT count(*) AS n FROM ${before} AS previous`);
    if (Number(counted?.['n']) !== rows) return { rows, only: part };
  }

  const changed = (await comparePartitions(result, { before, after: result.relation, by })).filter(differs);
  const differing = changed.map(({ value }) => value);
  const only = selectPartitions(model, table, differing);
  if (!only) return { rows, only: part, differing };
  return { rows: changed.reduce((sum, each) => sum + each.rows, 0), only, differing };
};

const writeFiles = async (
  model: SqlModel,
  result: ModelResult,
  table: Table,
  { rows, only }: Writing,
): Promise<DataFile[]> => {
  const files = await result.write(table, only);
  if (rowsIn(files) === rows) return files;
  throw new Error(
    `${model.label}: expected ${plainCount(rows, 'row')} in its files, found ${rowsIn(files)}; nothing was committed`,
  );
};

/** Marks a model as stale if an earlier release built it without lineage, so that the rebuild records it. */
export const requireLineage = async (pool: ModelDeps['pool'], table: Table | null): Promise<void> => {
  if (table && !(lineageProperty in table.metadata.properties))
    await markModel(pool, formatTableName(table.name));
};
