/**
 * A source field without a declared column returns to silver as an undeclared one, perhaps under another name. So silver
 * records which fields were personal, and each keeps its mask until a declared column reads it.
 */
import { z } from 'zod';
import {
  currentSchema,
  declaredPersonal,
  declaredSource,
  mergePersonal,
  type Personal,
  type PersonalColumn,
  parsePersonal,
  type Table,
} from '../../lake/lake.ts';
import { sourceFields } from '../definition/column-rules.ts';
import type { Pipeline } from '../definition/declaration.ts';
import { fieldsOf, variantColumn } from './new-columns.ts';

/** Table property that holds, as JSON, silver's present and former personal columns with their paths in the source. */
export const personalFieldsProperty = 'lastro.personal-fields';

const fieldSchema = z.object({
  column: z.string(),
  paths: z.array(z.string()),
  shown: z.enum(['masked', 'hidden', 'clear']),
});
type PersonalField = z.output<typeof fieldSchema>;
type Mask = [column: string, Pick<PersonalColumn, 'shown'>];

const recordedFields = ({ metadata }: Table): PersonalField[] => {
  const { properties } = metadata;
  const declared = new Map(declaredPersonal(properties));
  const json = properties[personalFieldsProperty];
  if (json !== undefined) {
    // A link to a column of CPFs is masked without its definition saying so.
    return z
      .array(fieldSchema)
      .parse(JSON.parse(json))
      .map((field) =>
        field.shown === 'clear' ? { ...field, shown: declared.get(field.column)?.shown ?? 'clear' } : field,
      );
  }

  // Releases up to 0.9.0 recorded only the present columns.
  const { fields } = declaredSource(properties);
  const undeclared = [...fieldsOf(currentSchema(metadata).fields)];
  return [...declared].map(([column, { shown, field = column }]) => {
    const [path] = undeclared.find(([, name]) => name === column) ?? [];
    return {
      column,
      paths: [path ?? fields?.[column.toLowerCase()] ?? field],
      shown,
    };
  });
};

const isWithin = (path: string, outer: string): boolean => path === outer || path.startsWith(`${outer}.`);

const overlaps = ({ paths }: PersonalField, path: string): boolean =>
  paths.some((each) => isWithin(each, path) || isWithin(path, each));

/** Returns the masks of a column that reads `path`. A mask suits only its own field, so a part or a parent is hidden. */
const masksAt = (fields: readonly PersonalField[], column: string, path: string): Mask[] =>
  fields
    .filter((field) => overlaps(field, path))
    .map(({ paths, shown }) => [
      column,
      { shown: shown === 'clear' || paths.includes(path) ? shown : 'hidden' },
    ]);

/**
 * Returns the masks that silver keeps besides those of its definition, and the value of `personalFieldsProperty`.
 * @param planned the table with the columns that it is about to get. Until that commit, readers see the stored ones.
 */
export const keptMasks = (
  pipeline: Pipeline,
  stored: Table,
  planned: Table,
): { masks: Personal; record: string | null } => {
  const { silver, personal = {} } = pipeline;
  const columns = [stored, planned].flatMap(({ metadata }) => currentSchema(metadata).fields);
  const hasColumn = (column: string): boolean => Object.hasOwn(silver.columns, column);
  const isDeclared = (column: string): boolean => hasColumn(column) || Object.hasOwn(personal, column);
  const undeclared = columns
    .filter(({ name }) => !hasColumn(name))
    .flatMap((column) => [...fieldsOf([column])]);

  // A column that `silver.sql` computes has no field.
  const present = parsePersonal(personal).flatMap(([column, { shown }]): PersonalField[] => {
    if (hasColumn(column)) return [{ column, paths: sourceFields(silver, column), shown }];

    const [path] = undeclared.find(([, name]) => name === column) ?? [];
    return path === undefined ? [] : [{ column, paths: [path], shown }];
  });

  const read = [
    ...Object.keys(silver.columns).flatMap((column) => sourceFields(silver, column)),
    ...present.flatMap(({ paths }) => paths),
    // An earlier release's table does not tell a computed column from a field of that name.
    ...Object.keys(personal).filter((column) => silver.sql !== undefined && !hasColumn(column)),
  ];
  const awaitsRemoval = (column: string): boolean =>
    !isDeclared(column) && columns.some(({ name }) => name === column);
  const former = recordedFields(stored)
    .map((field) => ({
      ...field,
      paths: field.paths.filter((path) => !read.some((each) => isWithin(path, each))),
    }))
    .filter(({ column, paths }) => paths.length > 0 || awaitsRemoval(column));

  const fields = [...present, ...former];
  const wasPersonal = new Map(declaredPersonal(stored.metadata.properties));
  const variants = fields
    .filter(({ shown }) => shown !== 'clear')
    .map(({ column }) => variantColumn(column))
    .filter((variant) => wasPersonal.has(variant) || columns.some(({ name }) => name === variant));
  const masks = [
    ...variants.map((variant): Mask => [variant, { shown: 'hidden' }]),
    // A removed column's mask keeps old snapshots, bronze and the quarantine protected.
    ...former.map(({ column, shown }): Mask => [column, { shown }]),
    ...undeclared.flatMap(([path, column]) =>
      masksAt(wasPersonal.has(column) ? fields : former, column, path),
    ),
  ];

  // A field that moves to another column takes its mask along. The table remembers it from then on.
  const moved = parsePersonal(masksOfNewColumns(pipeline, stored)).filter(
    ([column, { shown }]) => shown !== 'clear' && !Object.hasOwn(personal, column),
  );

  return {
    masks: Object.fromEntries(mergePersonal([...masks.filter(([column]) => !isDeclared(column)), ...moved])),
    record: fields.length > 0 || Object.keys(personal).length > 0 ? JSON.stringify(fields) : null,
  };
};

/** Returns the masks that the stored table has on the fields which a definition newly reads, by their new columns. */
export const masksOfNewColumns = ({ silver }: Pipeline, stored: Table): Personal => {
  const fields = recordedFields(stored);
  const layout = declaredSource(stored.metadata.properties);
  const storedPaths = (column: string): string[] =>
    currentSchema(stored.metadata).fields.some(({ name }) => name === column)
      ? [layout.fields?.[column] ?? column, ...(layout.fallbacks?.[column] ?? [])]
      : [];

  const masks = Object.keys(silver.columns).flatMap((column) =>
    sourceFields(silver, column)
      .filter((path) => !storedPaths(column).includes(path))
      .flatMap((path) => masksAt(fields, column, path)),
  );
  return Object.fromEntries(mergePersonal(masks));
};
