/** What decides a file's rows besides its content. A load records it, so that a later one can tell if an unchanged file would give other rows. */
import { hash } from 'node:crypto';
import type { InspectOptions } from '../../files/files.ts';
import { rememberedKeys } from '../../files/reader-options.ts';
import { canonicalJson } from '../../shared/canonical-json.ts';
import type { NamedColumn, Recipe } from '../recipe/recipe.ts';
import type { Work } from '../work.ts';
import { keepsConvention } from './learn.ts';

type ReadAs = {
  /** The key, and the columns that the load adds. */
  readonly options: string;
  /** The columns' types, if the load quarantined rows, which other types might accept. */
  readonly types: readonly string[];
  /** The reader options that the load stated. */
  readonly stated: readonly string[];
  /** Those that the recipe did not keep. A later load may omit the others. */
  readonly forgotten?: readonly string[];
  /** The hashes of the recipe with which the load began, and of the one that it learned from its files. */
  readonly recipes: { readonly given: string; readonly learned: string };
};

const hashOf = (recipe: Recipe): string =>
  hash('sha256', canonicalJson(JSON.parse(JSON.stringify(recipe)))).slice(0, 16);

/** Whether a load that follows this recipe reads a file as if it stated the option. */
const isKept = (recipe: Recipe, stated: InspectOptions, option: string): boolean => {
  const remembered = rememberedKeys.find((key) => key === option);
  if (remembered) {
    return recipe[remembered] === stated[remembered];
  }

  switch (option) {
    case 'separator':
      return recipe.delimiter === stated.separator;
    case 'headerLine':
      return recipe.header === stated.headerLine;
    case 'decimal':
    case 'dateOrder':
    case 'timeZone':
      return keepsConvention(recipe, stated, option);
    default:
      return true;
  }
};

export const readAs = (
  { key, reader = {} }: Work['request'],
  given: Recipe,
  learned: Recipe,
  typed: readonly NamedColumn[],
): ReadAs => {
  const added = Object.entries(given.columns).flatMap(([name, { from }]) => (from ? `${name} ${from}` : []));
  const stated = Object.entries(reader).filter(([, value]) => value !== undefined);
  const forgotten = stated.filter(([option]) => !isKept(learned, reader, option));

  return {
    options: JSON.stringify([key, given.fileName, added.sort()]),
    types: typed.map(({ name, type }) => `${name} ${type.replaceAll(' ', '')}`),
    stated: stated.map((option) => JSON.stringify(option)),
    forgotten: forgotten.map((option) => JSON.stringify(option)),
    recipes: { given: hashOf(given), learned: hashOf(learned) },
  };
};

/**
 * Whether a person changed the recipe after one of these loads. Otherwise the next load begins with what that load learned or,
 * from a `--recipe` file, with the same recipe again.
 */
const isRecipeEdited = (loads: readonly (ReadAs | null)[]): boolean =>
  loads.some((load, at) => {
    const next = loads[at + 1];
    return load && next && !Object.values(load.recipes).includes(next.recipes.given);
  });

/** Compares this load with those of the unchanged files. The result is `unknown` for a load of an earlier release. */
export const compareReading = async (
  { deps: { pool }, request, target }: Work,
  recipe: Recipe,
  runIds: readonly string[],
): Promise<'same' | 'different' | 'unknown'> => {
  const ofUnchanged = new Set(runIds);
  const allRuns = [...new Set(target.loaded.map(({ runId }) => runId))];
  const { rows: since } = await pool.query<{ id: string; reading: ReadAs | null }>(
    `SELECT run_id AS id, details->'readAs' AS reading FROM runs WHERE run_id = ANY ($1) ORDER BY seq`,
    [allRuns.slice(allRuns.findIndex((id) => ofUnchanged.has(id)))],
  );
  const earlier = since.filter(({ id }) => ofUnchanged.has(id)).map(({ reading }) => reading);

  const now = readAs(request, recipe, recipe, target.columns);
  const differs = ({ options, types, stated, forgotten = [] }: ReadAs): boolean =>
    options !== now.options ||
    types.some((type) => !now.types.includes(type)) ||
    forgotten.some((option) => !now.stated.includes(option)) ||
    now.stated.some((option) => !stated.includes(option));
  const loads = [...since.map(({ reading }) => reading), now];
  if (earlier.some((reading) => reading !== null && differs(reading)) || isRecipeEdited(loads)) {
    return 'different';
  }
  return earlier.includes(null) ? 'unknown' : 'same';
};

/** Whether this load states a reader option that an earlier one did not. False for a load of an earlier release. */
export const statesOtherOption = async (
  { deps: { pool }, request }: Work,
  recipe: Recipe,
  runId: string,
): Promise<boolean> => {
  const { rows } = await pool.query<{ reading: ReadAs | null }>(
    `SELECT details->'readAs' AS reading FROM runs WHERE run_id = $1`,
    [runId],
  );
  const earlier = rows[0]?.reading?.stated;

  const { stated } = readAs(request, recipe, recipe, []);
  return earlier !== undefined && stated.some((option) => !earlier.includes(option));
};
