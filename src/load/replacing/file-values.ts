// A *file value* is one that a load gives all rows of a file: a part of the file's name, a `name=value` folder, a
// constant, or the file's own name. The files of one day, for example, share the value of the column `dia`.

import { createHash } from 'node:crypto';
import { ExpectedError } from '../../platform/errors.ts';
import type { SourceFile } from '../inputs/input.ts';
import type { FileValues, LoadedFile } from '../journal.ts';
import { type OriginColumn, originOf } from '../recipe/origin.ts';
import { columnIn, type Recipe } from '../recipe/recipe.ts';
import type { LoadRequest } from '../request.ts';

/**
 * Returns a fingerprint suffix from the values of the columns that the load adds. Files from different days
 * may have the same content, and differ only by the date in their names or by a constant column.
 */
export const fingerprintSuffix = (origin: readonly OriginColumn[]): string => {
  const values = origin.flatMap(({ value }) => value ?? []);
  return values.length === 0 ? '' : `\n${createHash('sha256').update(JSON.stringify(values)).digest('hex')}`;
};

export const fileValues = (recipe: Recipe, file: Pick<SourceFile, 'name' | 'origin'>): FileValues =>
  Object.fromEntries(
    file.origin.flatMap(({ name, value, partition }): [string, string | null][] => {
      if (partition) return [[name, partition.value]];
      if (columnIn(recipe, name)?.from === 'file') return [[name, file.name]];
      return value === undefined ? [] : [[name, value || null]];
    }),
  );

/**
 * Returns the column values shared by all rows of a loaded file, such as the date in its name. A value that the load
 * journal lacks, for example after a column rename, is derived again from the file's path or from `constants`.
 * `constants` are used only if the file's fingerprint shows that it was loaded with the same ones.
 */
export const loadedValues = (
  recipe: Recipe,
  file: LoadedFile,
  constants: LoadRequest['constants'] = {},
): FileValues => {
  const isConstant = (name: string): boolean => columnIn(recipe, name)?.from === 'constant';
  const derive = (from: Recipe): OriginColumn[] => {
    try {
      return originOf(from, { constants }, file.name, null);
    } catch (error) {
      // The values cannot be derived: the file's name does not match the current pattern, or a constant is missing.
      if (error instanceof ExpectedError) return [];
      throw error;
    }
  };

  const all = derive(recipe);
  const hasSameConstants = all.length > 0 && file.fingerprint.endsWith(fingerprintSuffix(all));
  const columns = Object.fromEntries(Object.entries(recipe.columns).filter(([name]) => !isConstant(name)));
  const origin = hasSameConstants ? all : derive({ ...recipe, columns });
  return { ...fileValues(recipe, { name: file.name, origin }), ...file.values };
};

/** Returns a key for grouping files by their values in `columns`, or undefined if a value is unknown. */
export const valuesKey = (
  recipe: Recipe,
  columns: readonly string[],
  values: FileValues,
): string | undefined => {
  if (columns.some((name) => values[name] === undefined)) return undefined;

  // In a column of numbers, the folders `mes=01` and `mes=1` are one month.
  const isNumber = (name: string): boolean => /^(int|long)$/.test(columnIn(recipe, name)?.type ?? '');
  return JSON.stringify(
    columns.map((name) => (isNumber(name) ? values[name]?.replace(/^0+(?=\d)/, '') : values[name])),
  );
};

export const pickValues = (columns: readonly string[], values: FileValues): FileValues =>
  Object.fromEntries(columns.map((name) => [name, values[name] ?? null]));

/** Formats values for a message, such as `dia=2026-12-28, filial=SP`. */
export const valuesText = (values: FileValues): string =>
  Object.entries(values)
    .map(([name, value]) => `${name}=${value}`)
    .join(', ');
