import { currentSchema, findTable, type Lake, type Table } from '../../lake/lake.ts';
import type { Db } from '../../platform/postgres/pool.ts';
import { databaseKind } from '../../shared/database-url.ts';
import { defineNotice, type OnNotice } from '../../shared/notice.ts';
import { sourceFields } from '../definition/column-rules.ts';
import type { Pipeline, SourcePage } from '../definition/declaration.ts';
import { PipelineError } from '../errors.ts';
import { latestLayout } from '../extract/capture-sets.ts';
import { literal } from '../sample/propose.ts';
import { fieldsOf } from '../schema/new-columns.ts';
import { silverTable } from '../schema/silver-tables.ts';

type Layout = SourcePage['layout'];
type Rename = { readonly from: string; readonly to: string };

export type SuspectedRename = {
  readonly pipeline: Pipeline;
  readonly table: Table;
  /** The columns of silver that the source's former column filled. */
  readonly oldColumns: readonly string[];
  readonly newField: string;
  readonly signal: AbortSignal;
};

export type RenameDeps = {
  readonly pool: Db;
  readonly lake: Lake;
  /** Asks a MySQL source whether its new column is another one than the old. Without it, the read stops. */
  readonly isReplacedColumn?: (suspected: SuspectedRename) => Promise<boolean>;
  readonly notice?: OnNotice;
};

/** Finds the names that are gone, and whose identity a new name has. */
const findRenames = (before: Layout, now: Layout): Rename[] => {
  const onlyIn = (one: Layout, other: Layout) =>
    one?.columns?.filter(({ name }) => !other?.columns?.some((column) => column.name === name)) ?? [];
  const added = onlyIn(now, before);

  return onlyIn(before, now).flatMap(({ name, identity }) => {
    const successor = identity && added.find((column) => column.identity === identity);
    return successor ? [{ from: name, to: successor.name }] : [];
  });
};

const renamedError = (pipeline: string, renames: readonly Rename[], isCertain: boolean): PipelineError => {
  const changes = renames.map(({ from, to }) => `${from} to ${to}`).join(', ');
  const entries = renames.map(({ from, to }) => `${literal(to)}: ${literal(from)}`).join(', ');
  const [verb, condition] = isCertain ? ['renamed', 'To go on'] : ['may have renamed', 'If it was renamed'];

  return new PipelineError(
    `${pipeline}: the source ${verb} ${changes}; nothing was committed to silver. ${condition}, add readAs: { ${entries} } to the source's options. If it is another column, declare it in silver.columns instead`,
  );
};

/**
 * @param first the layout of this read's first page, if this page is a later one
 * @throws PipelineError
 */
type RequireKnownNames = (page: Pick<SourcePage, 'address' | 'layout'>, first: Layout) => Promise<void>;

const columnNotRenamedNotice = defineNotice({
  code: 'pipelines.column_not_renamed',
  harmlessBecause: 'The values were compared and show no rename, and bronze keeps both fields.',
  message: ({ name, to, from }: { name: string; to: string; from: string }) =>
    `${name}: ${to} is read as a new column, because it has none of the values of ${from}`,
});

/**
 * Returns a check that stops a read if the database has renamed a column that silver stores. Otherwise that column would
 * become null, and its values would reach bronze under a name that masks and erasure do not know.
 */
export const watchColumnNames = (
  deps: RenameDeps,
  pipeline: Pipeline,
  signal: AbortSignal,
): RequireKnownNames => {
  const { name, silver } = pipeline;
  const declaredFrom = (field: string): string[] =>
    Object.keys(silver.columns).filter((column) => sourceFields(silver, column).includes(field));
  const replaced = new Set<string>();

  return async ({ address, layout }, first) => {
    if (!layout?.columns) return;
    const renames = findRenames(first ?? (await latestLayout(deps.pool, name)), layout).filter(
      ({ from, to }) => !replaced.has(from) && declaredFrom(to).length === 0,
    );
    if (renames.length === 0) return;

    const table = await findTable(deps.lake, silverTable(name));
    const stored = table ? currentSchema(table.metadata).fields : [];
    const isCertain = databaseKind(address) !== 'mysql';

    const lost: Rename[] = [];
    for (const { from, to } of renames) {
      const undeclared = silver.ignore?.includes(from) ? undefined : fieldsOf(stored).get(from);
      const columns = declaredFrom(from).concat(undeclared ?? []);
      if (columns.length === 0) continue;

      const oldColumns = columns.filter((column) => stored.some((field) => field.name === column));
      const isReplaced =
        !isCertain &&
        table &&
        (await deps.isReplacedColumn?.({ pipeline, table, oldColumns, newField: to, signal }));

      if (isReplaced) {
        replaced.add(from);
        deps.notice?.(columnNotRenamedNotice({ name, to, from }));
      } else {
        lost.push({ from, to });
      }
    }
    if (lost.length > 0) throw renamedError(name, lost, isCertain);
  };
};
