/** What decides a file's rows besides its content. A load records it, so that a later one can tell if an unchanged file would give other rows. */
import type { NamedColumn, Recipe } from '../recipe/recipe.ts';
import type { Work } from '../work.ts';

type ReadAs = {
  /** The key, and the columns that the load adds. */
  readonly options: string;
  /** The columns' types, if the load quarantined rows, which other types might accept. */
  readonly types: readonly string[];
};

export const readAs = (
  key: readonly string[] | undefined,
  { fileName, columns }: Recipe,
  typed: readonly NamedColumn[],
): ReadAs => {
  const added = Object.entries(columns).flatMap(([name, { from }]) => (from ? `${name} ${from}` : []));

  return {
    options: JSON.stringify([key, fileName, added.sort()]),
    types: typed.map(({ name, type }) => `${name} ${type.replaceAll(' ', '')}`),
  };
};

/** Compares this load with those of the unchanged files. The result is `unknown` for a load of an earlier release. */
export const compareReading = async (
  { deps: { pool }, request, target }: Work,
  recipe: Recipe,
  runIds: readonly string[],
): Promise<'same' | 'different' | 'unknown'> => {
  const now = readAs(request.key, recipe, target.columns);
  const { rows } = await pool.query<{ earlier: ReadAs | null }>(
    `SELECT DISTINCT details->'readAs' AS earlier FROM runs WHERE run_id = ANY ($1)`,
    [runIds],
  );

  const differs = ({ options, types }: ReadAs): boolean =>
    options !== now.options || types.some((type) => !now.types.includes(type));
  if (rows.some(({ earlier }) => earlier !== null && differs(earlier))) {
    return 'different';
  }
  return rows.some(({ earlier }) => earlier === null) ? 'unknown' : 'same';
};
