import { z } from 'zod';
import { fixedLayoutSchema } from '../../files/files.ts';
import { columnType, isTimeZone, rememberedOptions } from '../../files/reader-options.ts';
import {
  currentSchema,
  isSameType,
  type Lake,
  type LiveFile,
  type PrimitiveType,
  recipeProperty,
  type Table,
  tableFiles,
} from '../../lake/lake.ts';
import { readYamlSetting } from '../../platform/yaml-file.ts';
import { messageOf } from '../../shared/errors.ts';

const type = z.string().transform((text, context): PrimitiveType => {
  if (text === 'float' || text === 'time' || text === 'uuid' || text === 'binary') return text;
  try {
    return columnType(text);
  } catch (error) {
    context.addIssue({ code: 'custom', message: messageOf(error) });
    return z.NEVER;
  }
});

const conventions = {
  decimal: z.enum(['comma', 'point']).optional(),
  dateOrder: z.enum(['dmy', 'mdy']).optional(),
  timeZone: z.string().refine(isTimeZone, 'expected a time zone such as America/Sao_Paulo').optional(),
};

const columnSchema = z.strictObject({
  /** The column's type. Absent as long as no loaded file has had a value in the column. */
  type: type.optional(),
  /** True if the type was inferred and may widen. Otherwise a value that does not fit is quarantined. */
  widens: z.boolean().optional(),
  /** The headers that files use for the column, if they differ from its name. */
  titles: z.array(z.coerce.string()).optional(),
  ...conventions,
  /** Whether files write the values with a percent sign. A file that differs stops the load. */
  percent: z.boolean().optional(),
  /**
   * For a column that the load adds, where its value comes from: the file, the line number, the run id, a
   * part of the file's name or a `name=value` folder, or a constant.
   */
  from: z.enum(['file', 'line', 'run', 'name', 'constant']).optional(),
  /** The value of a constant column. If absent, each load must state one. */
  value: z.string().optional(),
});

const recipeSchema = z.strictObject({
  /** False for a table created before recipes existed, whose types change only with `--evolve`. */
  evolve: z.boolean().optional(),
  /** The field separator of the files from which the decimal mark and date order were learned. */
  separator: z.string().max(1).optional(),
  header: z.literal(false).optional(),
  ...conventions,
  ...rememberedOptions.shape,
  /** The stated `--separator`. */
  delimiter: z.string().max(1).optional(),
  /** The sheet that was open in the first workbook. Unlike `sheet`, a later workbook may lack it. */
  usualSheet: z.string().optional(),
  /** Of several sheets with the same header, whether all are read, or only the one that was open. */
  sheets: z.enum(['all', 'open']).optional(),
  fileName: z.string().optional(),
  columns: z.record(z.string().regex(/^[\p{L}\p{N}_]+$/u), columnSchema).default({}),
  layout: fixedLayoutSchema.optional(),
});

/** The plan for reading a table's files. It never holds the override of a check, such as `--ignore-totals`. */
export type Recipe = z.output<typeof recipeSchema>;
export type RecipeColumn = z.output<typeof columnSchema>;

export const recipeProperties = (recipe: Recipe): Record<string, string> => ({
  [recipeProperty]: JSON.stringify(recipe),
});

export const emptyRecipe: Recipe = { columns: {} };

export const columnIn = ({ columns }: Recipe, name: string): RecipeColumn | undefined =>
  Object.hasOwn(columns, name) ? columns[name] : undefined;

/** Reads the YAML or JSON file that `--recipe` names. @throws ExpectedError */
export const readRecipe = (path: string, onText?: (text: string) => void): Recipe =>
  readYamlSetting({ setting: '--recipe', value: path, docs: 'docs/data/load.md' }, recipeSchema, onText);

/** Returns the recipe with its properties in the order in which the schema declares them. */
export const orderedRecipe = (recipe: Recipe): Recipe => recipeSchema.parse(recipe);

export type NamedColumn = { readonly name: string; readonly type: PrimitiveType };

export const columnsOf = (table: Table): NamedColumn[] =>
  currentSchema(table.metadata).fields.flatMap(({ name, type }) =>
    typeof type === 'string' ? [{ name, type: type.replace(' ', '') as typeof type }] : [],
  );

const hasNoValue = ({ content, records, valueCounts, nullCounts }: LiveFile, id: number): boolean =>
  content !== 'data' ||
  nullCounts?.get(id) === records ||
  (valueCounts !== undefined && valueCounts.size > 0 && !valueCounts.has(id));

/**
 * Returns the table's recipe, adjusted to its current columns and types, which a rollback may have changed.
 */
export const recipeOf = async (lake: Lake, table: Table): Promise<Recipe> => {
  const text = table.metadata.properties[recipeProperty];
  const stored = text === undefined ? { evolve: false, columns: {} } : recipeSchema.parse(JSON.parse(text));
  const ids = new Map(currentSchema(table.metadata).fields.map(({ name, id }) => [name, id]));
  const columns: Recipe['columns'] = {};
  let files: readonly LiveFile[] | undefined;
  for (const { name, type } of columnsOf(table)) {
    const column = columnIn(stored, name);
    if (column && (column.type ?? 'string') === type) {
      columns[name] = column;
      continue;
    }
    files ??= await tableFiles(lake, table);
    const mayBeEmpty = type === 'string' || (column !== undefined && column.type === undefined);
    const isEmpty = mayBeEmpty && files.every((file) => hasNoValue(file, ids.get(name) ?? 0));
    columns[name] = {
      ...column,
      ...(isEmpty ? { type: undefined, widens: undefined } : { type, widens: true }),
    };
  }
  return { ...stored, columns };
};

/** A column whose inferred type (`widens: true`) in a given recipe is not the table's. */
export type DifferingType = NamedColumn & {
  readonly stored: PrimitiveType;
  /** Whether the column once had the type, so that the recipe may only be older than the change. */
  readonly isEarlier: boolean;
};

export const differingTypes = (table: Table, given: Recipe): DifferingType[] =>
  columnsOf(table).flatMap(({ name, type: stored }) => {
    const { type, widens } = columnIn(given, name) ?? {};
    if (!type || !widens || type === stored) {
      return [];
    }

    const isEarlier = table.metadata.schemas.some(({ fields }) =>
      fields.some((field) => field.name === name && isSameType(field.type, type)),
    );
    return [{ name, type, stored, isEarlier }];
  });

/**
 * Replaces the stored recipe with a given one. Inferred types keep their stored value, since they may have
 * widened after the given recipe was saved.
 */
export const replacedRecipe = (stored: Recipe, given: Recipe): Recipe => {
  const columns = Object.entries(stored.columns).map(([name, { type, widens }]) => {
    const column = columnIn(given, name);
    return [
      name,
      column?.type && !column.widens
        ? column
        : { ...column, type, widens: type && (column?.type ? true : widens) },
    ];
  });
  return {
    ...given,
    evolve: given.evolve ?? stored.evolve,
    columns: { ...given.columns, ...Object.fromEntries(columns) },
  };
};
