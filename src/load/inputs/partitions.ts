import { type DataFile, partitionsOf } from '../../files/files.ts';
import { ExpectedError } from '../../platform/errors.ts';
import { followRecipe, nameIn } from '../recipe/follow.ts';
import { optionsFor } from '../recipe/options.ts';
import { partColumn } from '../recipe/origin.ts';
import { columnIn, type Recipe } from '../recipe/recipe.ts';
import { recordedName } from '../sources/files.ts';
import type { Work } from '../work.ts';
import { describeInput, type SourceFile } from './input.ts';
import { columnFromFoldersNotice, foldersNotStoredNotice } from './notices.ts';
import { findColumn } from './schema.ts';

/** Whether a file may be the one at another path: no folder that gives it a column has another value there. */
export const isSamePartition = ({ origin }: SourceFile, otherPath: string): boolean => {
  const own = origin.flatMap(({ partition }) => partition ?? []);
  if (own.length === 0) return true;

  const other = partitionsOf(recordedName(otherPath));
  return own.every(({ key, value }) => !other.has(key) || other.get(key) === value);
};

/** The partition keys of a load's files, each with the first file that has it. */
const partitionKeys = (files: readonly DataFile[]): { key: string; file: DataFile }[] => {
  const first = new Map<string, DataFile>();
  for (const file of files)
    for (const key of partitionsOf(recordedName(file.name)).keys()) if (!first.has(key)) first.set(key, file);

  return [...first].map(([key, file]) => ({ key, file }));
};

const ownColumnsOf = async ({ request, target, session, signal }: Work, file: DataFile) => {
  const reader = await optionsFor(file, target.recipe, request.reader ?? {});
  const options = { ...followRecipe(target.recipe, reader, target.keepsTypes), signal };

  return (await describeInput(session, { ...file, reader, origin: [], fingerprint: '' }, options)).columns;
};

/**
 * Returns the load's recipe with a column for each `name=value` folder, unless the files or an option supply that
 * column. An existing table gains columns only on request.
 */
export const withPartitions = async (work: Work, files: readonly DataFile[]): Promise<Recipe> => {
  const { request, target, notices } = work;
  const { recipe, stored } = target;
  const columns = { ...recipe.columns };

  const candidates: { name: string; file: DataFile }[] = [];
  for (const { key, file } of partitionKeys(files)) {
    if (columnIn(recipe, partColumn(recipe, key))?.from) continue;

    // A --recipe describes the files' content, and need not repeat the table's partition columns.
    const name = partColumn(stored, key);
    const before = columnIn(stored, name);
    if (before?.from === 'name') columns[name] = { ...before, ...columnIn(recipe, name) };
    else candidates.push({ name, file });
  }

  if (request.partitions ?? target.columns.length === 0) {
    for (const [file, group] of Map.groupBy(candidates, (each) => each.file)) {
      const own = await ownColumnsOf(work, file);
      for (const { name } of group.filter((each) => !findColumn(own, each.name))) {
        columns[name] = { ...columnIn(recipe, name), from: 'name' };
        notices.push(columnFromFoldersNotice({ name }));
      }
    }
  } else if (request.partitions === undefined) {
    for (const { name } of candidates.filter((each) => !columnIn(recipe, nameIn(recipe, each.name))))
      notices.push(foldersNotStoredNotice({ table: request.table, name }));
  }
  return { ...recipe, columns };
};

/**
 * Equal files in `dt=1` and `dt=2` may be two days or one copy. A table without a column for those folders would store
 * only the first, so the user must say which it is.
 * @throws ExpectedError if a file that is not `fresh` equals only files in such other folders
 */
export const refuseEqualPartitions = (
  { request, target }: Work,
  recipe: Recipe,
  { files, fresh }: { readonly files: readonly SourceFile[]; readonly fresh: readonly SourceFile[] },
): void => {
  if (request.partitions !== undefined || target.columns.length === 0) return;

  const isUnstored = (key: string): boolean => {
    const name = partColumn(recipe, key);
    return !columnIn(recipe, name) && !columnIn(recipe, nameIn(recipe, name));
  };
  const kept = [...(request.replace ? [] : target.loaded), ...fresh];
  const byContent = Map.groupBy(kept, ({ fingerprint }) => fingerprint);

  for (const { name, fingerprint } of files) {
    const folders = [...partitionsOf(recordedName(name))].filter(([key]) => isUnstored(key));
    const isElsewhere = (other: { readonly name: string }): boolean => {
      const values = partitionsOf(recordedName(other.name));
      return folders.some(([key, value]) => values.has(key) && values.get(key) !== value);
    };

    const equal = folders.length > 0 ? byContent.get(fingerprint) : undefined;
    if (equal?.every(isElsewhere)) {
      throw new ExpectedError(
        `${name} has the content of a file in another folder, and ${request.table} has no column for those folders, so nothing was loaded. To add the column and load the file, pass --partitions. If the file is a copy, pass --no-partitions`,
        1,
      );
    }
  }
};
