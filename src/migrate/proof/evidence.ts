import type { Pool } from 'pg';
import { type Changes, textOfRows } from '../copy/changed-rows.ts';
import { addLosses } from '../copy/source-text.ts';
import { rootOf } from '../copy/stage.ts';
import { textOf } from '../copy/target-text.ts';
import { acceptanceOf, isUnevaluated, type Plan, type PlanTable, type PlanView } from '../plan/plan-file.ts';
import { retryDeadlocks } from '../sqlserver/errors.ts';
import { type LossesByColumn, type StagedRange, sizeOf, type TableJournal } from '../state/journal.ts';
import { printedColumns } from '../state/key-position.ts';
import { quotedPath } from '../tsql/names.ts';
import { type ControlTotalDifference, type ControlTotals, compareControlTotals } from './control-totals.ts';
import { type Difference, findDifferences } from './differences.ts';
import { allRows, changedRows, type Rows } from './rows.ts';
import { type BytesProof, compareBytes, type Sides } from './tables.ts';
import { type ComputedProof, compareView, computedView } from './views.ts';

// The comparison shared by `validate` and `cutover`. `cutover` runs it in full while the source is in use,
// and during the freeze reuses each result that is provably still valid.

/**
 * The differences between source and target, grouped by where they were found: in stored values, in views and
 * computed columns, and in control totals.
 */
export type Mismatches = {
  readonly values: readonly Difference[];
  readonly computed: readonly ComputedProof[];
  readonly witnesses: readonly ControlTotalDifference[];
};

export type TableEvidence = {
  readonly table: PlanTable;
  readonly ranges: readonly StagedRange[];
  /** The source's change tracking version, as recorded in the journal. */
  readonly version: string | null;
  readonly root: string;
  readonly witnesses: readonly ControlTotals[];
  readonly computed: ComputedProof | undefined;
  readonly losses: LossesByColumn;
  /**
   * Number of rows that changed after the control totals (`witnesses`), the comparison of computed columns
   * and the counts of data losses were made. These rows were compared separately.
   */
  readonly changedRows: number;
  readonly differing: BytesProof['differing'];
  readonly unequal: Mismatches;
};

export type Evidence = {
  readonly tables: readonly TableEvidence[];
  readonly views: readonly ComputedProof[];
  /** Views whose comparison predates the last changes to the tables, and was not repeated. */
  readonly earlierViews: readonly string[];
  /**
   * Transaction id horizon: every write to the target after the comparison began has this id or a later one.
   */
  readonly horizon: string;
};

/**
 * The results of comparing source and target before the source was frozen, and the changed rows copied since
 * then for each incrementally copied table.
 */
export type Earlier = { readonly evidence: Evidence; readonly changes: ReadonlyMap<string, Changes> };

const isEqual = ({ values, computed, witnesses }: Mismatches): boolean =>
  values.length + computed.length + witnesses.length === 0;

/** Returns all differences that the comparison found, or undefined if there are none. */
export const mismatchesIn = ({ tables, views }: Evidence): Mismatches | undefined => {
  const all = {
    values: tables.flatMap(({ unequal }) => unequal.values),
    computed: [
      ...tables.flatMap(({ unequal }) => unequal.computed),
      ...views.filter(({ difference }) => difference !== null),
    ],
    witnesses: tables.flatMap(({ unequal }) => unequal.witnesses),
  };
  return isEqual(all) ? undefined : all;
};

/** Compares the control totals and the computed columns of a table in both databases. */
const compareResults = async ({ server, target }: Sides, table: PlanTable, rows: Rows) => {
  const { witnesses, differences } = await compareControlTotals(server, target, table, rows);
  const computed =
    table.computed.length > 0 ? await compareView(server, target, computedView(table), rows) : undefined;
  return {
    witnesses,
    computed,
    unequal: { values: [], witnesses: differences, computed: computed?.difference ? [computed] : [] },
  };
};

/**
 * Whether the target table has `rows` rows, of which exactly `written` were written by transactions with the
 * id `horizon` or later.
 */
const isUntouched = async (
  target: Pool,
  table: PlanTable,
  { horizon, rows, written }: { horizon: string; rows: number; written: number },
): Promise<boolean> => {
  const found = await target.query<{ rows: string; written: string }>(
    `SELECT count(*) AS rows, count(*) FILTER (WHERE age(xmin) <= age($1::xid8::xid)) AS written FROM ${quotedPath(table.target)}`,
    [horizon],
  );
  return Number(found.rows[0]?.rows) === rows && Number(found.rows[0]?.written) === written;
};

/**
 * A table's comparison results so far, and the databases (source, target) whose rows must still be compared
 * byte for byte.
 */
type Started = { readonly evidence: TableEvidence; readonly sides: readonly Difference['side'][] };

/**
 * Updates a table's earlier comparison results by comparing only its changed rows. Returns undefined if those
 * results are no longer valid.
 */
const extend = async (
  sides: Sides,
  now: Pick<TableEvidence, 'table' | 'ranges' | 'version' | 'root'>,
  earlier: Earlier,
): Promise<Started | undefined> => {
  const { table } = now;
  const before = earlier.evidence.tables.find((each) => each.table.source === table.source);
  const changes = earlier.changes.get(table.source);
  if (
    !before ||
    !isEqual(before.unequal) ||
    (changes ? changes.since !== before.version : now.root !== before.root)
  )
    return undefined;
  const copied = textOfRows(changes?.rows ?? []);
  const expected = {
    horizon: earlier.evidence.horizon,
    rows: sizeOf(now.ranges).rows,
    written: copied.length,
  };
  const remaining: Difference['side'][] = [
    ...((await isUntouched(sides.target, table, expected)) ? [] : ['target' as const]),
    ...(changes ? [] : ['source' as const]),
  ];
  if (!changes || changes.rows.length === 0) return { evidence: { ...before, ...now }, sides: remaining };
  const rows = changedRows(table, changes);
  const found = textOf(sides.target, `SELECT ${printedColumns(table)} FROM ${rows.target}`);
  const values = await findDifferences(table, 'target', { copied, found }, 20);
  const { unequal } = await compareResults(sides, table, rows);
  const losses = addLosses(before.losses, changes.losses);
  return {
    evidence: {
      ...before,
      ...now,
      losses,
      changedRows: changes.rows.length,
      unequal: { ...unequal, values },
    },
    sides: remaining,
  };
};

const start = async (
  sides: Sides,
  table: PlanTable,
  journal: TableJournal | undefined,
  earlier?: Earlier,
): Promise<Started> => {
  const { ranges = [], version = null } = journal ?? {};
  const now = { table, ranges, version, root: await rootOf(sides.store, table, ranges) };
  const extended = earlier && (await extend(sides, now, earlier));
  if (extended) return extended;
  const results = await compareResults(sides, table, allRows(table));
  const differing = { source: [], target: [] };
  return {
    evidence: { ...now, ...results, differing, losses: {}, changedRows: 0 },
    sides: ['target', 'source'],
  };
};

const finish = async (deps: Sides, { evidence, sides }: Started): Promise<TableEvidence> => {
  const { differing, differences, losses } = await retryDeadlocks(() =>
    compareBytes(deps, evidence.table, { ...evidence, sides }),
  );
  return {
    ...evidence,
    differing,
    losses: sides.includes('source') ? losses : evidence.losses,
    unequal: { ...evidence.unequal, values: [...evidence.unequal.values, ...differences] },
  };
};

/** A view with all its exemptions removed. It may well be equal, and then nobody need accept anything. */
const unexempted = ({ compare: _, ...view }: PlanView): PlanView => ({
  ...view,
  columns: view.columns.map((column) =>
    column.compare === false ? { ...column, compare: undefined } : column,
  ),
});

/**
 * Returns the views to compare. A view that needs manual translation is included once it exists in the target. `mayDiffer` is
 * set if nobody has accepted its exemptions, so that it is compared in full.
 */
const comparedViews = async (target: Pool, { views, accepted }: Plan) => {
  const { rows } = await target.query<{ name: string }>(
    'SELECT name FROM unnest($1::text[]) AS name WHERE to_regclass(name) IS NULL',
    [views.filter(({ manual }) => manual).map((view) => quotedPath(view.target))],
  );

  return views
    .filter((view) => !isUnevaluated(view) && !rows.some(({ name }) => name === quotedPath(view.target)))
    .map((view) => {
      const isExempt = [view, ...view.columns].some(({ compare }) => compare === false);
      const mayDiffer = isExempt && !acceptanceOf(accepted, `view:${view.source}`);
      return { view: mayDiffer ? unexempted(view) : view, mayDiffer };
    })
    .filter(({ view }) => view.compare !== false);
};

/**
 * Compares source and target in three ways: control totals of every column, the rows of views and computed
 * columns, and the bytes of every row against the staged copy. The bytes come last, so that they also reveal
 * a write made during the other two.
 */
export const gatherEvidence = async (
  sides: Sides,
  plan: Plan,
  journal: ReadonlyMap<string, TableJournal>,
  earlier?: Earlier,
): Promise<Evidence> => {
  const { rows } = await sides.target.query<{ horizon: string }>(
    'SELECT pg_snapshot_xmin(pg_current_snapshot())::text AS horizon',
  );
  const started: Started[] = [];
  for (const table of plan.tables)
    started.push(await start(sides, table, journal.get(table.source), earlier));
  const hasChanged = started.some(({ evidence }, at) => evidence.root !== earlier?.evidence.tables[at]?.root);
  const [views, earlierViews]: [ComputedProof[], string[]] = [[], []];
  for (const { view, mayDiffer } of await comparedViews(sides.target, plan)) {
    const proven = earlier?.evidence.views.find(
      ({ source, difference }) => source === view.source && difference === null,
    );
    if (proven && hasChanged) earlierViews.push(view.source);
    views.push(
      proven ?? { ...(await compareView(sides.server, sides.target, view)), ...(mayDiffer && { mayDiffer }) },
    );
  }
  const tables: TableEvidence[] = [];
  for (const each of started) tables.push(await finish(sides, each));
  return { tables, views, earlierViews, horizon: rows[0]?.horizon ?? '0' };
};
