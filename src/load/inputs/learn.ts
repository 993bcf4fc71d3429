// Adds to a recipe the conventions (decimal mark, date order, time zone) that a load detected or was given.
// Existing conventions are never overwritten: one unusual file, or an option for one load, must not change
// how the next ordinary file is read.

import { type Column, type InspectOptions, optionFor, type PerColumn } from '../../files/files.ts';
import { titleKey } from '../../platform/columns/names.ts';
import type { Notice } from '../../shared/notice.ts';
import { nameIn } from '../recipe/follow.ts';
import { withOptions } from '../recipe/options.ts';
import { columnIn, orderedRecipe, type Recipe, type RecipeColumn } from '../recipe/recipe.ts';
import type { Input } from './input.ts';
import { conventionOverruledNotice, percentFormatChangedNotice } from './notices.ts';
import type { Schema } from './schema.ts';

type Conventions = Pick<RecipeColumn, 'decimal' | 'dateOrder' | 'timeZone'>;

const flags = { decimal: '--decimal', dateOrder: '--date-order', timeZone: '--time-zone' } as const;
const keys = ['decimal', 'dateOrder', 'timeZone'] as const;

const markName = (mark: Column['decimal']): Conventions['decimal'] =>
  mark && (mark === ',' ? 'comma' : 'point');

/**
 * Returns the decimal mark, date order and time zone that the options set for the named column, or for all
 * columns if `title` is `*`.
 */
export const statedConventions = (options: InspectOptions, title: string, name = title): Conventions => {
  const of = <Value extends string>(option: PerColumn<Value> | undefined): Value | undefined => {
    if (title === '*') return optionFor<Value>(option, title);
    const { '*': _all, ...named } = typeof option === 'object' ? option : { '*': option };
    return optionFor<Value>(named as Record<string, Value>, title, name);
  };
  return {
    decimal: markName(of(options.decimal)),
    dateOrder: of(options.dateOrder),
    timeZone: of(options.timeZone),
  };
};

/** Returns `known` with any missing decimal mark, date order or time zone taken from `found`. */
export const completed = <Known extends Conventions>(known: Known, found: Conventions): Known => ({
  ...known,
  decimal: known.decimal ?? found.decimal,
  dateOrder: known.dateOrder ?? found.dateOrder,
  timeZone: known.timeZone ?? found.timeZone,
});

const differences = (known: Conventions, found: Conventions) =>
  keys.filter((key) => known[key] && found[key] && known[key] !== found[key]);

/** Whether the recipe gives each column the decimal mark, date order or time zone that the options state for it. */
export const keepsConvention = (recipe: Recipe, stated: InspectOptions, key: keyof Conventions): boolean =>
  Object.entries(recipe.columns).every(([name, column]) =>
    [name, ...(column.titles ?? [])].every((title) => {
      const wanted = statedConventions(stated, title, name)[key] ?? statedConventions(stated, '*')[key];
      return wanted === undefined || wanted === completed(column, recipe)[key];
    }),
  );

const hasConventions = (recipe: Recipe): boolean =>
  [recipe, ...Object.values(recipe.columns)].some(({ decimal, dateOrder }) => decimal ?? dateOrder);

/**
 * Maximum number of header spellings stored per column, so that a header that changes daily does not grow the
 * recipe.
 */
const maxTitles = 5;

const withTitle = (recipe: Recipe, name: string, title: string | undefined): RecipeColumn => {
  const known = columnIn(recipe, name);
  const titles = known?.titles ?? (known ? [name] : []);
  const isKnown = title === name || titles.some((one) => titleKey(one) === titleKey(title ?? ''));
  const isTaken = (): boolean =>
    Object.values(recipe.columns).some((other) => other.titles?.includes(title ?? ''));
  return !title || isKnown || titles.length >= maxTitles || isTaken()
    ? { ...known }
    : { ...known, titles: [...titles, title] };
};

/**
 * Updates the recipe from one file, except for its types. Options that contradict the recipe are reported to
 * `notices`.
 */
export const learnFrom = (
  recipe: Recipe,
  input: Input,
  stated: InspectOptions,
  notices: Notice[],
): Recipe => {
  const text = 'text' in input ? input.text : undefined;
  const { separator, headerLine, sheet, sheets = [] } = text?.assumptions ?? {};
  const isHeadless = text?.titles !== undefined && headerLine === null;
  const forAll = statedConventions(stated, '*');
  const findings = input.columns.map(({ name: own, title, origin }, at) => {
    const name = nameIn(recipe, own);
    const column = 'text' in input ? input.text.columns[at] : input.typed.columns[at]?.read;
    const proved = column?.proved ? { decimal: markName(column.decimal), dateOrder: column.dateOrder } : {};
    const named = statedConventions(stated, title, name);
    const known = completed(columnIn(recipe, name) ?? {}, recipe);
    for (const key of differences(known, completed(named, forAll)))
      notices.push(conventionOverruledNotice({ flag: flags[key], kept: known[key] }));
    const written = origin || isHeadless ? undefined : stated.columns ? text?.titles?.[at] : title;
    const isOdd = differences(known, completed(completed(named, forAll), proved)).some(
      (key) => key !== 'timeZone',
    );
    const percent = column?.percent ?? known.percent;
    if (percent !== (known.percent ?? percent)) notices.push(percentFormatChangedNotice({ name, percent }));
    return { name, written, found: completed(named, proved), isOdd, percent };
  });
  const isFirst = !hasConventions(recipe);
  const isResaved = separator !== undefined && separator !== (recipe.separator ?? separator);
  const isUsual = isFirst || (!isResaved && !findings.some(({ isOdd }) => isOdd));
  const usable = (found: Conventions): Conventions => (isUsual ? found : { timeZone: found.timeZone });
  const columns = findings.map(({ name, written, found, percent }) => [
    name,
    { ...completed(withTitle(recipe, name, written), usable(found)), percent },
  ]);
  const next: Recipe = {
    ...withOptions(completed(recipe, usable(forAll)), stated, sheets.length > 1 ? sheet : undefined),
    header:
      recipe.header ??
      (isHeadless && Object.values(recipe.columns).every(({ from }) => from) ? false : undefined),
    columns: { ...recipe.columns, ...Object.fromEntries(columns) },
  };
  return isFirst && hasConventions(next) ? { ...next, separator } : next;
};

/** Returns the recipe with the columns and types that the table has after a load. */
export const withTypes = (
  recipe: Recipe,
  { columns, empty, stated }: Pick<Schema, 'columns' | 'empty' | 'stated'>,
): Recipe =>
  orderedRecipe({
    ...recipe,
    columns: Object.fromEntries(
      columns.map(({ name, type }) => [
        name,
        {
          ...columnIn(recipe, name),
          type: empty.has(name) ? undefined : type,
          widens: empty.has(name) || stated.has(name) ? undefined : true,
        },
      ]),
    ),
  });
