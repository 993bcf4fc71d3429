// Converts a table's recipe (its stored settings for reading files) into options for the file reader.

import {
  type ColumnType,
  fieldsOf,
  type InspectOptions,
  type KnownColumn,
  typeOfField,
} from '../../files/files.ts';
import type { PrimitiveType } from '../../lake/lake.ts';
import { columnName, columnNames, distinctNames, titleKey } from '../../platform/columns/names.ts';
import { columnIn, type Recipe, type RecipeColumn } from './recipe.ts';

/**
 * Returns the type that the file reader uses for a table column. Types that the reader lacks are read as text
 * and converted in SQL.
 */
export const readableType = (type: PrimitiveType): ColumnType =>
  /^(boolean|int|long|float|double|decimal|date|timestamp)/.test(type)
    ? (type.replace(' ', '') as ColumnType)
    : 'string';

/** The recipe's name for a column of a file: `DATAEMISSAO` is `data_emissao`. */
export const nameIn = (recipe: Recipe, name: string): string =>
  columnIn(recipe, name)
    ? name
    : (Object.keys(recipe.columns).find((other) => titleKey(other) === titleKey(name)) ?? name);

const fileColumns = ({ columns }: Recipe): [string, RecipeColumn][] =>
  Object.entries(columns).filter(([, { from }]) => !from);

/**
 * Returns a function that maps a file's column headers to table column names. A file without a header row
 * gets the table's columns, in order.
 */
export const namerOf = (
  recipe: Recipe,
  { columns: areNamed }: InspectOptions,
): ((titles: readonly string[]) => string[]) => {
  const known = fileColumns(recipe);
  const mapped = areNamed
    ? []
    : known.flatMap(([name, { titles = [] }]) => titles.map((title) => [title, name] as const));
  const exact = new Map(mapped);
  // If known column headers differ only in punctuation, such as `Valor` and `Valor (R$)`, a file's header
  // must match one of them exactly.
  const similar = Map.groupBy(mapped, ([title]) => titleKey(title));
  return (titles) => {
    if (titles.length === known.length && titles.every((title, at) => title === `column_${at + 1}`))
      return known.map(([name]) => name);
    const own = columnNames(titles);
    const names = titles.map((title) => {
      const candidates = similar.get(titleKey(title));
      const isAlone = candidates?.length === 1 && !titles.includes(candidates[0]?.[0] ?? '');
      return exact.get(title) ?? (isAlone ? candidates[0]?.[1] : undefined);
    });
    // Name the headers that the recipe knows first, so that a new header spelled like a column's name cannot
    // take that column from them.
    const order = [...titles.keys()].sort((a, b) => Number(!names[a]) - Number(!names[b]));
    const distinct = distinctNames(order.map((at) => names[at] ?? own[at] ?? ''));
    return titles.map((_, at) => distinct[order.indexOf(at)] ?? '');
  };
};

const onlyOne = <Value>(values: readonly (Value | undefined)[]): Value | undefined => {
  const distinct = new Set(values.filter((value) => value !== undefined));
  return distinct.size === 1 ? [...distinct][0] : undefined;
};

/**
 * Returns a lookup of each column's recipe settings. A column without its own decimal mark or date order
 * inherits the one that the other columns share.
 */
export const knownColumns = (recipe: Recipe, keepsTypes: boolean): ((name: string) => KnownColumn) => {
  const all = Object.values(recipe.columns);
  const usualMark = recipe.decimal ?? onlyOne(all.map(({ decimal }) => decimal));
  const usualOrder = recipe.dateOrder ?? onlyOne(all.map(({ dateOrder }) => dateOrder));
  const fields = new Map(
    [...(recipe.layout ? fieldsOf(recipe.layout) : [])].map(([name, field]) => [columnName(name), field]),
  );
  return (name) => {
    const column = columnIn(recipe, nameIn(recipe, name));
    const field = fields.get(name);
    const type =
      column?.type ?? (field && typeOfField(field)) ?? (column && keepsTypes ? 'string' : undefined);
    const mark = column?.decimal ?? usualMark;
    return {
      type: type && readableType(type),
      widens: column?.widens,
      percent: column?.percent,
      decimal: mark && (mark === 'comma' ? ',' : '.'),
      dateOrder: column?.dateOrder ?? usualOrder,
      isInherited: !column?.decimal && !column?.dateOrder,
      timeZone: column?.timeZone ?? recipe.timeZone,
    };
  };
};

/** Builds the reader's options from a table's recipe. Explicit options take precedence. */
export const followRecipe = (recipe: Recipe, stated: InspectOptions, keepsTypes: boolean): InspectOptions => {
  const titles = fileColumns(recipe).flatMap(([name, column]) => column.titles ?? [name]);
  const columns = fileColumns(recipe).map(([name, column]) => column.titles?.[0] ?? name);
  return {
    ...stated,
    centuryStart: stated.centuryStart ?? recipe.centuryStart,
    layout: recipe.layout,
    aliases: namerOf(recipe, stated),
    known: { column: knownColumns(recipe, keepsTypes), separator: recipe.separator, keepsTypes },
    knownHeader: titles.length > 0 ? { titles, columns, isAbsent: recipe.header === false } : undefined,
  };
};
