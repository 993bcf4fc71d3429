// The options that a recipe remembers, and when a later file overrules them.

import { type DataFile, type InspectOptions, openTable } from '../../files/files.ts';
import { flagOf, rememberedKeys } from '../../files/reader-options.ts';
import { titleKey } from '../../platform/columns/names.ts';
import { hasWord } from '../../platform/columns/vocabulary.ts';
import { defineNotice, type Notice } from '../../shared/notice.ts';
import type { Recipe } from './recipe.ts';

/** The name of the sheet to read. The recipe's is required only if it was stated and there is a choice. */
const sheetOf = async (file: DataFile, recipe: Recipe, stated: string | undefined) => {
  await using table = await openTable(file, { sheet: stated, headerLine: false });
  const { sheet, sheets = [] } = table.assumptions();
  const visible = sheets.filter(({ hidden }) => !hidden);
  if (stated !== undefined || sheets.length === 1) return sheet;

  if (recipe.sheet !== undefined) {
    await using named = await openTable(file, { sheet: recipe.sheet, headerLine: false });
    return named.assumptions().sheet;
  }
  return visible.find(({ name }) => titleKey(name) === titleKey(recipe.usualSheet ?? ''))?.name ?? sheet;
};

/** Returns the options for one file: the stated ones, and those of the recipe that the file does not contradict. */
export const optionsFor = async (
  file: DataFile,
  recipe: Recipe,
  stated: InspectOptions,
): Promise<InspectOptions> => {
  if (file.format.relation) return stated;

  const options = { ...stated };
  for (const key of rememberedKeys) Object.assign(options, { [key]: stated[key] ?? recipe[key] });
  if (stated.skipTotals) options.keepTotals = undefined;
  if (file.format.hasSheets) return { ...options, sheet: await sheetOf(file, recipe, stated.sheet) };

  options.encoding = stated.encoding;
  options.storedEncoding = recipe.encoding;

  if (stated.separator === undefined && recipe.delimiter !== undefined) {
    await using table = await openTable(file, { ...options, separator: recipe.delimiter });
    if (recipe.delimiter === '' || table.header.length > 1) options.separator = recipe.delimiter;
  }
  return options;
};

/** Adds the stated options to a recipe that lacks them. A sheet named after a month serves only one load. */
export const withOptions = (
  recipe: Recipe,
  stated: InspectOptions,
  chosenSheet: string | undefined,
): Recipe => {
  const isMonthly = (name: string): boolean =>
    hasWord(name.replace(/\d/g, ' '), 'month') || /^[\d\s._-]{4,}$/.test(name);
  const given = { ...stated, sheet: isMonthly(stated.sheet ?? '') ? undefined : stated.sheet };
  const isUsual =
    chosenSheet && stated.sheet === undefined && !isMonthly(chosenSheet) && !/\d/.test(chosenSheet);

  return {
    ...recipe,
    ...Object.fromEntries(rememberedKeys.map((key) => [key, recipe[key] ?? given[key]])),
    ...((stated.keepTotals || stated.skipTotals) && {
      keepTotals: stated.keepTotals,
      skipTotals: stated.skipTotals,
    }),
    sheets: recipe.sheets ?? (given.sheet === stated.sheet ? undefined : 'open'),
    delimiter: recipe.delimiter ?? stated.separator,
    usualSheet: recipe.usualSheet ?? (isUsual ? chosenSheet : undefined),
  };
};

const optionOverruledNotice = defineNotice({
  code: 'load.option_overruled',
  harmlessBecause: "The load follows the user's option, and the recipe is unchanged.",
  message: ({ flag, kept }: { flag: string; kept: string | number | boolean | undefined }) =>
    `${flag} applies to this load only; the recipe keeps ${kept}. See lastro table alter --recipe`,
});

const recipeFollowedNotice = defineNotice({
  code: 'load.recipe_followed',
  harmlessBecause: "The file is read as the table's earlier files were.",
  message: ({ flags }: { flags: readonly string[] }) =>
    `the table's recipe has ${flags.join(' ')}; see lastro table recipe`,
});

/** Names the options that a load takes from the recipe, and those that it overrules. */
export const followedNotices = (recipe: Recipe, stated: InspectOptions): Notice[] => {
  const flags = rememberedKeys
    .filter((key) => recipe[key] && stated[key] === undefined)
    .map((key) => (recipe[key] === true ? flagOf(key) : `${flagOf(key)} ${recipe[key]}`));
  const overruled = rememberedKeys
    .filter((key) => recipe[key] && (stated[key] ?? recipe[key]) !== recipe[key])
    .map((key) => optionOverruledNotice({ flag: flagOf(key), kept: recipe[key] }));

  return flags.length > 0 ? [recipeFollowedNotice({ flags }), ...overruled] : overruled;
};
