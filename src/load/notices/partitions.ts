// Warnings for a load that probably should have used `--replace-by`. Appending a new day gives no warning.

import type { SourceFile } from '../inputs/input.ts';
import type { FileValues } from '../journal.ts';
import { columnIn, type Recipe } from '../recipe/recipe.ts';
import { fileValues, loadedValues, pickValues, valuesKey, valuesText } from '../replacing/file-values.ts';
import type { Work } from '../work.ts';

/**
 * Returns the partitions, such as `dia=2026-03-15`, of the files being loaded (`input`) and of those already in
 * the table (`stored`). Both maps are indexed by `valuesKey`.
 */
const partitionsOf = ({ request, target }: Work, recipe: Recipe, files: readonly SourceFile[]) => {
  const values = files.map((file) => fileValues(recipe, file));
  const columns = Object.keys(values[0] ?? {}).filter((name) => columnIn(recipe, name)?.from !== 'file');
  const distinct = (all: readonly FileValues[]): Map<string, FileValues> =>
    new Map(
      all.flatMap((each): [string, FileValues][] => {
        const key = valuesKey(recipe, columns, each);
        return key === undefined ? [] : [[key, pickValues(columns, each)]];
      }),
    );

  const loaded =
    columns.length === 0 ? [] : target.loaded.map((file) => loadedValues(recipe, file, request.constants));
  return { option: `--replace-by ${columns.join(',')}`, input: distinct(values), stored: distinct(loaded) };
};

const listed = ([first = {}, ...others]: readonly FileValues[]): string =>
  valuesText(first) + (others.length > 0 ? ` and ${others.length} more` : '');

const namesADay = (values: FileValues): boolean =>
  Object.entries(values).some(
    ([name, value]) => /^(dia|day)$/.test(name) || /^(19|20)\d\d-?[01]\d-?[0-3]\d$/.test(value ?? ''),
  );

/**
 * Returns the load's notices (`others`), plus a warning if the load appends to a partition that already has rows.
 * Appending to a non-date partition, such as `uf=SP`, is routine, so it gets the warning only if `others` is not empty.
 */
export const withRepeatedPartitions = (
  work: Work,
  recipe: Recipe,
  fresh: readonly SourceFile[],
  others: readonly string[],
): readonly string[] => {
  const { option, input, stored } = partitionsOf(work, recipe, fresh);
  const repeated = [...input]
    .filter(([key, values]) => stored.has(key) && (others.length > 0 || namesADay(values)))
    .map(([, values]) => values);
  if (repeated.length === 0) return others;

  const undo = work.runId ? `run lastro load rollback ${work.runId}, and ` : '';
  const notice = `${work.request.table} already has rows of ${listed(repeated)}, and the new ones are added to them. To replace them instead, ${undo}load only the corrected files with ${option}`;
  const [first, ...rest] = others;
  return [first ? `${notice}. ${first}` : notice, ...rest];
};

/** Warns if `--replace` leaves the table with fewer partitions. Replacing one day by the next gives no warning. */
export const removedPartitionNotices = (
  work: Work,
  recipe: Recipe,
  fresh: readonly SourceFile[],
): string[] => {
  const { option, input, stored } = partitionsOf(work, recipe, fresh);
  if (stored.size <= input.size) return [];

  const removed = [...stored].filter(([key]) => !input.has(key)).map(([, values]) => values);
  const undo = work.runId ? `run lastro load rollback ${work.runId}, and ` : '';
  return [
    `--replace also removes the rows of ${listed(removed)}, which the input lacks. To keep them, ${undo}load with ${option} instead`,
  ];
};
