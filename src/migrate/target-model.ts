import { ExpectedError } from '../platform/errors.ts';
import type { Db } from '../platform/postgres/pool.ts';
import { diagram, type Entity } from './plan/diagram.ts';
import type { Plan } from './plan/plan-file.ts';
import { inventoryOf, relationsNamed, relationsOf, withoutMarker } from './state/objects.ts';
import { readRecord } from './state/record.ts';
import { readOutcome } from './state/transformation.ts';

// Documents a migration's tables and views as the target's catalog has them.

type Column = Entity['columns'][number] & { readonly value: string | null; readonly comment: string | null };

export type TargetRelation = Omit<Entity, 'columns'> & {
  readonly kind: string;
  /** The source's table or view, if it has one. */
  readonly source: string | null;
  /** The files of transform/ that wrote its rows in the last run. */
  readonly filledBy: readonly string[];
  readonly comment: string | null;
  readonly columns: readonly Column[];
  /** Its constraints and other indexes, as SQL. */
  readonly definitions: readonly string[];
};

const relationsSql = `
  SELECT i.identity AS name, i.type AS kind, obj_description(c.oid, 'pg_class') AS comment,
    $2::jsonb ->> (nspname || '.' || relname) AS source,
    array(SELECT json_build_object(
        'name', attname, 'type', format_type(atttypid, atttypmod), 'nullable', NOT attnotnull,
        'isKey', EXISTS (SELECT FROM pg_constraint WHERE conrelid = c.oid AND contype = 'p' AND attnum = ANY (conkey)),
        'value', CASE WHEN attidentity <> '' THEN 'identity'
          ELSE CASE attgenerated WHEN '' THEN 'default ' ELSE 'computed as ' END || pg_get_expr(adbin, adrelid, true) END,
        'comment', col_description(c.oid, attnum))
      FROM pg_attribute LEFT JOIN pg_attrdef ON (adrelid, adnum) = (attrelid, attnum)
      WHERE attrelid = c.oid AND attnum > 0 AND NOT attisdropped ORDER BY attnum) AS columns,
    array(SELECT json_build_object('parent', (pg_identify_object(c.tableoid, confrelid, 0)).identity, 'columns',
        array(SELECT attname FROM pg_attribute WHERE attrelid = c.oid AND attnum = ANY (conkey) ORDER BY array_position(conkey, attnum)))
      FROM pg_constraint WHERE conrelid = c.oid AND contype = 'f' AND conparentid = 0 ORDER BY conname) AS "foreignKeys",
    array(SELECT pg_get_constraintdef(oid, true) FROM pg_constraint WHERE conrelid = c.oid AND contype NOT IN ('n', 't') AND conparentid = 0
      UNION ALL SELECT pg_get_indexdef(indexrelid) FROM pg_index
        WHERE indrelid = c.oid AND indexrelid NOT IN (SELECT conindid FROM pg_constraint WHERE contype <> 'f')
      ORDER BY 1) AS definitions
  FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace, pg_identify_object(c.tableoid, c.oid, 0) AS i
  WHERE c.oid >= 16384 AND relkind IN ('r', 'p', 'v', 'm') AND NOT relispartition AND i.identity = ANY ($1)
  ORDER BY nspname, relname`;

/**
 * Reads the tables and views that a migration copied, created or wrote in a transformation.
 * @throws ExpectedError if the target has no copy
 */
export const readTargetModel = async (
  { target, targetName }: { target: Db; targetName: string },
  migration: string,
): Promise<TargetRelation[]> => {
  const record = await readRecord(target, migration);
  if (!record || record.phase === 'rolled_back') {
    throw new ExpectedError(
      `${targetName} has no copy of the migration ${migration}. Check --target, or run \`lastro migrate run\` first`,
      1,
    );
  }

  const { plan } = record;
  const objects = [
    ...(await inventoryOf(target, migration)).owned,
    ...(await relationsNamed(target, relationsOf(plan))),
  ];
  const outcome = await readOutcome(target, migration);
  const written = outcome ? outcome.built.filled : [];
  const names = [...objects.map(({ identity }) => identity), ...written.map(({ name }) => name)];
  const sources = Object.fromEntries(
    [...plan.tables, ...plan.views].map((each) => [each.target, each.source]),
  );

  const { rows } = await target.query<TargetRelation>(relationsSql, [names, JSON.stringify(sources)]);
  return rows.map((row) => ({
    ...row,
    filledBy: outcome?.built.writers[row.name] ?? [],
    comment: withoutMarker(row.comment ?? '') || null,
  }));
};

const oneLine = (text: string): string => text.replace(/\s+/g, ' ');

const columnRow = ({ name, type, nullable, value, comment }: Column): string => {
  const notes = [nullable ? '' : 'not null', value && `\`${value}\``, comment].filter(Boolean).join(', ');
  return `| ${[name, type, notes].map((cell) => oneLine(cell).replaceAll('|', '\\|')).join(' | ')} |`;
};

const originText = ({ kind, source, filledBy }: TargetRelation): string => {
  const files = filledBy.map((path) => `\`${path}\``).join(' and ');
  return source === null ? `A new ${kind}${files && `, filled by ${files}`}.` : `A ${kind}, from ${source}.`;
};

const relationText = ({ name, comment, columns, definitions }: TargetRelation, origin: string): string =>
  [
    `### \`${name}\``,
    origin,
    comment,
    ['| Column | Type | Notes |', '|---|---|---|', ...columns.map(columnRow)].join('\n'),
    definitions.map((sql) => `- \`${oneLine(sql)}\``).join('\n'),
  ]
    .filter(Boolean)
    .join('\n\n');

/** Renders a diagram of the new tables alone, one of all tables, and the columns of each table and view. */
export const targetModelDocument = ({ name }: Plan, relations: readonly TargetRelation[]): string => {
  const tables = relations.filter(({ kind }) => kind === 'table');
  const newTables = tables.filter(({ source }) => source === null);

  const sections = [
    `# \`${name}\` in PostgreSQL`,
    "Written by `lastro migrate model` from the target's catalog.",
    ...(newTables.length > 0 ? ['## New model', diagram(newTables)] : []),
    '## Logical model',
    diagram(tables),
    '## Physical model',
    ...relations.map((each) => relationText(each, originText(each))),
  ];
  return `${sections.join('\n\n')}\n`;
};
