import type { Pool } from 'pg';
import { unplannedTables } from '../plan/drift.ts';
import { otherItems } from '../plan/finding.ts';
import { nameOf, type SourceColumn, type SourceModel, type SourceTable } from '../plan/model.ts';
import type { Plan, PlanTable } from '../plan/plan-file.ts';
import { matchesAny } from '../plan/selection.ts';
import { withoutMarker } from '../state/objects.ts';
import { maxNameBytes, quotedPath, storedName } from '../tsql/names.ts';

// The objects that were not migrated are found by comparing the source and target catalogs, because a plan's
// SQL files may have been edited since it was drafted.

export type LeftBehind = {
  readonly kind: string;
  readonly name: string;
  /** Set for a table or view that someone left out of the plan. */
  readonly isExcluded?: boolean;
};

type TargetTable = {
  readonly columns: readonly { name: string; hasDefault: boolean; isGenerated: boolean }[];
  readonly constraints: readonly string[];
  readonly indexes: readonly { isUnique: boolean; isPartial: boolean; columns: string[] | null }[];
};

const readTargetTable = async (pool: Pool, { target }: PlanTable): Promise<TargetTable> => {
  const { rows } = await pool.query<TargetTable>(
    `SELECT
       (SELECT json_agg(json_build_object('name', attname, 'hasDefault', atthasdef, 'isGenerated', attgenerated <> ''))
        FROM pg_attribute WHERE attrelid = $1::regclass AND attnum > 0 AND NOT attisdropped) AS columns,
       (SELECT coalesce(json_agg(conname), '[]') FROM pg_constraint WHERE conrelid = $1::regclass) AS constraints,
       (SELECT coalesce(json_agg(json_build_object('isUnique', indisunique, 'isPartial', indpred IS NOT NULL, 'columns',
          (SELECT json_agg(attname ORDER BY n) FROM unnest(indkey) WITH ORDINALITY AS k (number, n)
           JOIN pg_attribute ON attrelid = indrelid AND attnum = number WHERE n <= indnkeyatts))), '[]')
        FROM pg_index WHERE indrelid = $1::regclass) AS indexes`,
    [quotedPath(target)],
  );
  return rows[0] ?? { columns: [], constraints: [], indexes: [] };
};

/** `DEFAULT NULL` means the same as no default, and PostgreSQL does not store it. */
const hasDefault = (column: SourceColumn): boolean =>
  column.default !== null && !/^\(*NULL\)*$/i.test(column.default);

const missingIn = (source: SourceTable, table: PlanTable, target: TargetTable): LeftBehind[] => {
  const named = (kind: string, items: readonly { name: string }[]): LeftBehind[] =>
    items.map(({ name }) => ({ kind, name: `${table.source}.${name}` }));
  const columnOf = (name: string) => {
    const planned = [...table.columns, ...table.computed].find((each) => each.source === name)?.target;
    const isCut = (stored: string): boolean =>
      Buffer.byteLength(stored) > maxNameBytes - 4 && planned?.startsWith(stored) === true;
    return (
      target.columns.find((each) => each.name === planned) ?? target.columns.find((each) => isCut(each.name))
    );
  };
  const moved = source.columns.filter(({ name }) => columnOf(name));
  const lacks = ({ name }: { name: string }): boolean =>
    ![false, true].some((keepCase) => target.constraints.includes(storedName(name, { keepCase })));
  const indexes = source.indexes.filter(
    ({ kind, filter, columns, method }) =>
      method !== undefined ||
      !target.indexes.some(
        (index) =>
          index.isUnique === (kind !== 'index') &&
          index.isPartial === (filter !== null) &&
          JSON.stringify(index.columns) === JSON.stringify(columns.map(({ name }) => columnOf(name)?.name)),
      ),
  );
  return [
    ...named(
      'column',
      source.columns.filter((column) => !moved.includes(column)),
    ),
    ...named(
      'computed',
      moved.filter(({ name, computed }) => computed !== null && !columnOf(name)?.isGenerated),
    ),
    ...named(
      'default',
      moved.filter((column) => hasDefault(column) && !columnOf(column.name)?.hasDefault),
    ),
    ...named(
      'mask',
      moved.filter(({ isMasked }) => isMasked),
    ),
    ...named(
      'rowversion',
      moved.filter(({ type }) => type === 'rowversion'),
    ),
    ...named(
      'key',
      indexes.filter(({ kind }) => kind !== 'index'),
    ),
    ...named(
      'index',
      indexes.filter(({ kind }) => kind === 'index'),
    ),
    ...named('check', source.checks.filter(lacks)),
    ...named('foreign-key', source.foreignKeys.filter(lacks)),
    ...named('trigger', source.triggers),
    ...(source.temporal === 'current' ? [{ kind: 'system-versioning', name: table.source }] : []),
  ];
};

/** The source's names of the plan's tables and views that have a comment in the target, or a column with one. */
const commentedObjects = async (pool: Pool, { tables, views }: Plan): Promise<Set<string>> => {
  const planned = [...tables, ...views];
  const { rows } = await pool.query<{ source: string; description: string }>(
    `SELECT source, description FROM unnest($1::text[], $2::text[]) AS planned (source, target)
     JOIN pg_description ON objoid = to_regclass(target) AND classoid = 'pg_class'::regclass`,
    [planned.map(({ source }) => source), planned.map(({ target }) => quotedPath(target))],
  );
  return new Set(
    rows.filter(({ description }) => withoutMarker(description) !== '').map(({ source }) => source),
  );
};

/** Every object of the source that has no counterpart in the target. Code that was rewritten by hand is listed too. */
export const leftBehindOf = async (pool: Pool, plan: Plan, model: SourceModel): Promise<LeftBehind[]> => {
  const found: LeftBehind[] = [];
  for (const source of model.tables) {
    const table = plan.tables.find((each) => each.source === nameOf(source));
    found.push(
      ...(table
        ? missingIn(source, table, await readTargetTable(pool, table))
        : [{ kind: 'table', name: nameOf(source) }]),
    );
  }
  const planned = [...plan.tables, ...plan.views, ...plan.sequences];
  const { rows } = await pool.query<{ source: string }>(
    'SELECT source FROM unnest($1::text[], $2::text[]) AS planned (source, target) WHERE to_regclass(target) IS NOT NULL',
    [planned.map(({ source }) => source), planned.map(({ target }) => quotedPath(target))],
  );
  const present = new Set(rows.map(({ source }) => source));
  const absent = (kind: string, names: readonly string[]): LeftBehind[] =>
    names.filter((name) => !present.has(name)).map((name) => ({ kind, name }));
  const commented = model.others['descriptions'] ? await commentedObjects(pool, plan) : undefined;
  const others = otherItems(model.others).filter(
    ({ kind, name }) => kind !== 'description' || !commented?.has(name),
  );

  const forgotten = unplannedTables(plan, model);
  const excludedViews = model.views.filter(
    (view) => matchesAny(view, plan.options?.exclude) || plan.generated?.objects[nameOf(view)],
  );
  const excluded = [...model.tables, ...excludedViews]
    .map(nameOf)
    .filter((name) => !forgotten.includes(name) && !planned.some(({ source }) => source === name));
  const marked = (item: LeftBehind): LeftBehind =>
    /^(table|view)$/.test(item.kind) && excluded.includes(item.name) ? { ...item, isExcluded: true } : item;

  return [
    ...[...found, ...absent('view', model.views.map(nameOf))].map(marked),
    ...absent('sequence', model.sequences.map(nameOf)),
    ...others.map(({ kind, name }) => ({ kind, name })),
  ];
};
