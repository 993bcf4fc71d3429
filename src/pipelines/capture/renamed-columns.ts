import { currentSchema, findTable, type Lake } from '../../lake/lake.ts';
import type { Db } from '../../platform/postgres/pool.ts';
import { sourceFields } from '../definition/column-rules.ts';
import type { Pipeline, SourcePage } from '../definition/declaration.ts';
import { PipelineError } from '../errors.ts';
import { latestLayout } from '../extract/capture-sets.ts';
import { literal } from '../sample/propose.ts';
import { fieldsOf } from '../schema/new-columns.ts';
import { silverTable } from '../schema/silver-tables.ts';

type Layout = SourcePage['layout'];

/** Finds the names that are gone, and whose identity a new name has. */
const findRenames = (before: Layout, now: Layout): { from: string; to: string }[] => {
  const onlyIn = (one: Layout, other: Layout) =>
    one?.columns?.filter(({ name }) => !other?.columns?.some((column) => column.name === name)) ?? [];
  const added = onlyIn(now, before);

  return onlyIn(before, now).flatMap(({ name, identity }) => {
    const successor = identity && added.find((column) => column.identity === identity);
    return successor ? [{ from: name, to: successor.name }] : [];
  });
};

/**
 * Stops a read if the database has renamed a column that silver stores. Otherwise that column would become null, and
 * its values would reach bronze under a name that masks and erasure do not know.
 * @param first the layout of this read's first page, if this page is a later one
 * @throws PipelineError
 */
export const requireKnownNames = async (
  { pool, lake }: { readonly pool: Db; readonly lake: Lake },
  { name, silver }: Pipeline,
  layout: Layout,
  first: Layout,
): Promise<void> => {
  if (!layout?.columns) return;
  const renames = findRenames(first ?? (await latestLayout(pool, name)), layout);
  if (renames.length === 0) return;

  const table = await findTable(lake, silverTable(name));
  const declared = Object.keys(silver.columns).flatMap((column) => sourceFields(silver, column));
  const undeclared = fieldsOf(table ? currentSchema(table.metadata).fields : []);
  const isStored = (field: string): boolean =>
    declared.includes(field) || (undeclared.has(field) && !silver.ignore?.includes(field));

  const lost = renames.filter(({ from, to }) => isStored(from) && !declared.includes(to));
  if (lost.length === 0) return;

  const changes = lost.map(({ from, to }) => `${from} to ${to}`).join(', ');
  const entries = lost.map(({ from, to }) => `${literal(to)}: ${literal(from)}`).join(', ');
  throw new PipelineError(
    `${name}: the source renamed ${changes}; nothing was committed to silver. To go on, add readAs: { ${entries} } to the source's options. If it is another column, declare it in silver.columns instead`,
  );
};
