import { checkColumnOptions, commonType, type InspectOptions, optionFor } from '../../files/files.ts';
import type { PrimitiveType } from '../../lake/lake.ts';
import { titleKey } from '../../platform/columns/names.ts';
import { ExpectedError } from '../../platform/errors.ts';
import { distinctNotices, type Notice } from '../../shared/notice.ts';
import { readableType } from '../recipe/follow.ts';
import { columnIn, type NamedColumn, type Recipe } from '../recipe/recipe.ts';
import type { LoadRequest } from '../request.ts';
import type { Target } from '../work.ts';
import type { Input, InputColumn } from './input.ts';
import {
  emptyColumnStaysTextNotice,
  recipeColumnsUnusedNotice,
  typeKeptNotice,
  typeWidenedNotice,
} from './notices.ts';

/** The table's columns after a load, and which of them identify a row. */
export type Schema = {
  readonly columns: readonly NamedColumn[];
  readonly added: readonly NamedColumn[];
  readonly key: readonly string[];
  /** The columns that have never had a value. */
  readonly empty: ReadonlySet<string>;
  /** The columns whose types were set explicitly rather than inferred, and so do not widen. */
  readonly stated: ReadonlySet<string>;
  readonly notices: readonly Notice[];
};

const listed = (names: readonly string[]): string =>
  `${names.slice(0, 10).join(', ')}${names.length > 10 ? ', …' : ''}`;

/** Finds a column by exact or normalised name: `DataEmissao` and `DATAEMISSAO` both match `data_emissao`. */
export const findColumn = <Column extends { readonly name: string }>(
  columns: readonly Column[],
  name: string,
): Column | undefined =>
  columns.find((column) => column.name === name) ??
  columns.find((column) => titleKey(column.name) === titleKey(name));

/** Maps each column of a file to a distinct table column, or to undefined if there is none. */
export const matchColumns = (
  table: readonly NamedColumn[],
  { columns }: Input,
): (NamedColumn | undefined)[] => {
  const own = new Set(columns.map(({ name }) => name));
  const free = new Map(
    table.filter(({ name }) => !own.has(name)).map((column) => [titleKey(column.name), column]),
  );
  const exact = new Map(table.map((column) => [column.name, column]));
  return columns.map(({ name }) => {
    const match = exact.get(name) ?? free.get(titleKey(name));
    if (!exact.has(name)) free.delete(titleKey(name));
    return match;
  });
};

/**
 * Returns the time zone in which to read a column's timestamps that have no UTC offset.
 * @throws ExpectedError if neither the options nor the recipe give one
 */
export const zoneIn = (recipe: Recipe, { timeZone }: InspectOptions, name: string): string => {
  const zone = optionFor(timeZone, name) ?? columnIn(recipe, name)?.timeZone ?? recipe.timeZone;
  if (zone !== undefined) return zone;
  throw new ExpectedError(
    `${name} would have times both with and without an offset; pass the zone of those without, such as --time-zone America/Sao_Paulo`,
  );
};

type Planned = NamedColumn & { readonly empty?: boolean; readonly stated?: boolean };

const isWidening = (from: PrimitiveType, to: PrimitiveType): boolean =>
  to !== 'string' && (commonType(from, to) === to || (/^(int|long)$/.test(from) && to.startsWith('decimal')));

const statedType = ({ reader }: LoadRequest, { recipe }: Target, name: string): PrimitiveType | undefined => {
  const known = columnIn(recipe, name);
  return optionFor(reader?.types, name) ?? (known?.widens ? undefined : known?.type);
};

/**
 * Returns the table's existing columns, with any types that the options or the recipe set.
 * @throws ExpectedError if such a type is not an allowed widening of the current type
 */
const existingColumns = (request: LoadRequest, target: Target): Planned[] =>
  target.columns.map(({ name, type }) => {
    const empty = columnIn(target.stored, name)?.type === undefined;
    const wanted = statedType(request, target, name);
    if (wanted === undefined) return { name, type, empty };
    const widens = empty || isWidening(type, wanted);
    if (wanted === type || (widens && !target.keepsTypes)) return { name, type: wanted, stated: true };
    throw new ExpectedError(
      `${request.table} already has ${name} as ${type}. To change it, run: lastro table alter ${request.table} --type '${name}=${wanted}'`,
    );
  });

/**
 * Returns a notice for a column that keeps its type although the file's values need another.
 * @throws ExpectedError
 */
const keptTypeNotice = (
  table: string,
  file: string,
  before: Planned,
  { needs, empty }: InputColumn,
): Notice | undefined => {
  const { name, type } = before;
  if (needs === 'string')
    throw new ExpectedError(
      `${file}: ${name} has codes that ${type} would change, such as those with leading zeros; pass --evolve to make it text, or --type ${name}=${type} if they are numbers`,
    );
  if (needs) return typeKeptNotice({ name, type, needs });
  return before.empty && !empty ? emptyColumnStaysTextNotice({ name, table }) : undefined;
};

const merged = (before: Planned, { type, empty }: InputColumn, held: PrimitiveType | undefined): Planned => {
  if (empty || before.stated) return before;
  if (before.empty) return { name: before.name, type };
  return held && type === readableType(held)
    ? before
    : { name: before.name, type: commonType(before.type, type) };
};

const hasOtherSheets = (input: Input): boolean =>
  'text' in input && (input.text.assumptions.sheets?.length ?? 0) > 1;

const keyOf = (request: LoadRequest, columns: readonly NamedColumn[], inputs: readonly Input[]): string[] =>
  (request.key ?? []).map((name) => {
    const column = findColumn(columns, name);
    const without = column && inputs.find((input) => !matchColumns(columns, input).includes(column));
    if (!column || without)
      throw new ExpectedError(
        `--key: ${without?.file.name ?? 'the input'} has no column "${name}"; the columns are ${listed(columns.map((one) => one.name))}`,
      );
    return column.name;
  });

/**
 * Combines the table's columns with those of the files. Existing columns widen if they must; new ones are added.
 * @throws ExpectedError if a file seems to belong to another table, or an option names an unknown column
 */
export const planSchema = (request: LoadRequest, target: Target, inputs: readonly Input[]): Schema => {
  const existing = target.columns;
  const columns = existingColumns(request, target);
  const notices: Notice[] = [];
  for (const input of inputs) {
    const { name: file } = input.file;
    const matches = matchColumns(columns, input);
    const fresh = input.columns.filter(({ origin }, at) => !matches[at] && !origin).map(({ name }) => name);
    const missing = columns.filter((column) => !matches.includes(column)).map(({ name }) => name);
    const own = input.columns.length - input.file.origin.length;
    const isSparse = 'text' in input && input.file.format.isSparse && fresh.length < own;
    // A column derived from the file's path is not in the file's content, so it cannot have been renamed there.
    const mayBeRenamed = missing.filter((name) => columnIn(target.recipe, name)?.from !== 'name');
    if (fresh.length > 0 && mayBeRenamed.length > 0 && !request.evolve && !isSparse)
      throw new ExpectedError(
        `${file} has new columns (${listed(fresh)}) and lacks others (${listed(mayBeRenamed)}). ` +
          'If they were renamed, pass --rename OLD=NEW for each, or name them with --columns; to add them, pass --evolve' +
          (hasOtherSheets(input) ? '; to read another sheet, pass --sheet' : ''),
      );
    for (const [at, column] of input.columns.entries()) {
      const { name, type, empty } = column;
      const match = matches[at];
      const position = match ? columns.indexOf(match) : -1;
      const [before, held] = [columns[position], existing[position]?.type];
      const kept = before && held && target.keepsTypes && keptTypeNotice(request.table, file, before, column);
      if (kept) notices.push(kept);
      if (before) columns[position] = merged(before, column, held);
      else
        columns.push({
          name,
          type: statedType(request, target, name) ?? type,
          empty,
          stated: statedType(request, target, name) !== undefined,
        });
    }
  }
  const names = columns.map(({ name }) => name);
  checkColumnOptions(request.reader ?? {}, [
    ...names,
    ...inputs.flatMap((input) => input.columns.map(({ title }) => title)),
  ]);
  for (const [at, { name, type }] of existing.entries())
    if (columns[at]?.type !== type) notices.push(typeWidenedNotice({ name, type, to: columns[at]?.type }));
  const unused = Object.keys(target.recipe.columns).filter((name) => !names.includes(name));
  if (unused.length > 0) notices.push(recipeColumnsUnusedNotice({ unused: listed(unused) }));
  const plain = columns.map(({ name, type }) => ({ name, type }));
  const namesOf = (test: (column: Planned) => boolean | undefined): Set<string> =>
    new Set(columns.filter(test).map(({ name }) => name));
  return {
    columns: plain,
    added: plain.slice(existing.length),
    key: keyOf(request, plain, inputs),
    empty: namesOf(({ empty }) => empty),
    stated: namesOf(({ stated }) => stated),
    notices: distinctNotices(notices),
  };
};
