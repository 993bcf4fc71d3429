import {
  conditionError,
  countAll,
  countRows,
  type LakeDeps,
  parseCondition,
  planFiles,
  readLinkGraph,
  retainedRowsSql,
  type ScanPlan,
  sampleRows,
  type TextRow,
  tablesBeforeZone,
  zoneChoice,
} from '../lake/lake.ts';
import { inTimeZone } from '../platform/duckdb/session.ts';
import { ExpectedError } from '../platform/errors.ts';
import { type Followers, followersOf } from '../publish/publish.ts';
import { maskText } from '../shared/mask.ts';
import type { NoticeText } from '../shared/notice.ts';
import { runDeletion } from './deletion-run.ts';
import { requireDeletable } from './writers.ts';

export type DeleteRequest = {
  readonly table: string;
  /** A DuckDB condition on the table's columns. */
  readonly where: string;
  readonly dryRun?: boolean;
  /** Allows a condition that matches every row. */
  readonly force?: boolean;
  readonly signal?: AbortSignal;
};

/** The result of `lastro table delete`. This is the shape of `--json`. */
export type Deleted = Followers & {
  /** Null in a dry run, and if no row matches. */
  readonly runId: string | null;
  readonly table: string;
  readonly rows: number;
  readonly rowsBefore: number;
  /** How many of `rows` are within a `retain` period, which does not stop their deletion. */
  readonly retained: number;
  readonly notices: readonly NoticeText[];
  /** In a dry run: a few of the rows. */
  readonly preview?: readonly TextRow[];
};

const previewRows = 5;

/** Describes a condition by the columns that it names, without its values. */
const conditionLabel = ({ schema }: ScanPlan, where: string): string => {
  const words = new Set(
    where
      .replace(/'[^']*'/g, '')
      .toLowerCase()
      .match(/[\p{L}\d_]+/gu),
  );
  const columns = schema.fields.map(({ name }) => name).filter((name) => words.has(name.toLowerCase()));
  return columns.length > 0 ? `by a condition on ${columns.join(', ')}` : 'by a condition';
};

/**
 * Deletes the rows that match a condition, from a table written by a load or a consolidation. The request is validated
 * first, so an invalid one is not recorded as a failed run.
 * @throws ExpectedError for another kind of table, an invalid condition, or one that matches every row without `force`
 */
export const deleteWhere = async (deps: LakeDeps, request: DeleteRequest): Promise<Deleted> => {
  const { lake, pool, session } = deps;
  const { table: name, where, signal } = request;
  const whole = await planFiles(lake, await requireDeletable(lake, name));
  const condition = await parseCondition(session, whole, where, lake.zone?.name);
  const inZone = <T>(work: () => Promise<T>): Promise<T> =>
    inTimeZone(session.connection, condition.timeZone, work);
  if (condition.timeZone && !lake.zone?.isStated && (await tablesBeforeZone(pool, [name])).length > 0) {
    throw new ExpectedError(
      `the condition depends on the time zone, so nothing was deleted. It needs times with an offset, or ${zoneChoice}`,
      1,
    );
  }

  const plan = await planFiles(lake, whole.table, { filter: condition.filter });
  const graph = await readLinkGraph(deps);
  const governed = graph.tables.get(name);
  const isRetained = governed ? await retainedRowsSql(deps, graph, governed, lake.clock()) : 'false';
  const conditions = [condition.sql, `${condition.sql} AND ${isRetained}`];
  const [rows = 0, retained = 0] = await inZone(() => countRows(deps, plan, conditions)).catch(
    (error: unknown) => {
      throw conditionError(error, where);
    },
  );
  const rowsBefore = await countAll(deps, whole);
  const counted = {
    runId: null,
    table: name,
    rows,
    rowsBefore,
    retained,
    ...(await followersOf(pool, name)),
    notices: [],
  };

  if (request.dryRun)
    return { ...counted, preview: await inZone(() => sampleRows(deps, plan, condition.sql, previewRows)) };
  if (rows === 0) return counted;
  if (rows === rowsBefore && !request.force)
    throw new ExpectedError(
      `the condition matches every row of ${name}, so nothing was deleted; pass --force if that is intended`,
      1,
    );

  const done = await runDeletion(deps, {
    table: name,
    source: 'condition',
    description: `where ${maskText(where).replace(/\s+/g, ' ')}`,
    label: conditionLabel(whole, where),
    targets: async () => [{ table: await requireDeletable(lake, name), condition }],
    signal,
  });
  return { ...counted, runId: done.runId, rows: done.rows, notices: done.notices };
};
