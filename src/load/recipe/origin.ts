// Columns that are not in the file: where a row came from, parts of the file's path, and constants.

import { basename } from 'node:path';
import { z } from 'zod';
import { partitionsOf } from '../../files/files.ts';
import type { PrimitiveType } from '../../lake/lake.ts';
import { columnName } from '../../platform/columns/names.ts';
import { ruleReader } from '../../platform/columns/read.ts';
import { quoteText } from '../../platform/duckdb/session.ts';
import { ExpectedError } from '../../platform/errors.ts';
import { recordedName } from '../sources/files.ts';
import { columnIn, type Recipe, type RecipeColumn } from './recipe.ts';

export type OriginOptions = {
  /** Add columns with each row's file, line and run. */
  readonly origin?: boolean;
  /** Add columns from the file's name, by a pattern such as `pos_{dia:yyyyMMdd}.csv`. */
  readonly fromName?: string;
  /** Extra columns that have the same value in every loaded row, by column name. */
  readonly constants?: Readonly<Record<string, string>>;
};

export type OriginColumn = {
  readonly name: string;
  readonly type: PrimitiveType;
  /** SQL expression for the value. It may refer to the column `line`. */
  readonly sql: string;
  /** The column's constant value, if it distinguishes this file from another with the same content. */
  readonly value?: string;
  /** Set if the value comes from a `key=value` folder. `type` is what that value suggests for the column. */
  readonly partition?: { readonly key: string; readonly value: string | null; readonly type: PrimitiveType };
};

const placeholder = /\{([^{}:]+)(?::([^{}]+))?\}/g;
const literal = (text: string): string => text.replace(/[\\^$.+?()[\]{}|]/g, '\\$&').replaceAll('*', '.*');

/**
 * Returns the column for a placeholder of the file name pattern, or for a partition's key. A renamed column is found
 * by that name, which stays in its `titles`.
 */
export const partColumn = ({ columns }: Recipe, title: string): string =>
  Object.entries(columns).find(
    ([, { from, titles }]) => from === 'name' && titles?.includes(columnName(title)),
  )?.[0] ?? columnName(title);

/**
 * Returns the recipe plus the extra columns that the load request asks for: each row's file, line and run,
 * parts of the file name, and constants.
 * @throws ExpectedError
 */
export const withOrigin = (recipe: Recipe, { origin, constants = {}, fromName }: OriginOptions): Recipe => {
  const fileName = fromName ?? recipe.fileName;
  const parts = [...(fileName ?? '').matchAll(placeholder)];
  if (
    fileName !== undefined &&
    (parts.length === 0 || parts.some(([, , format]) => format && !/yyyy.*MM|MM.*yyyy/.test(format)))
  )
    throw new ExpectedError(
      `--from-name: expected a pattern such as 'pos_{filial}_{dia:yyyyMMdd}.csv', found ${fileName}`,
    );
  const added: [string, RecipeColumn['from']][] = [
    ...(origin ? (['file', 'line', 'run'] as const) : []).map((from): [string, typeof from] => [
      `source_${from}`,
      from,
    ]),
    ...parts.map(([, name = '']): [string, 'name'] => [partColumn(recipe, name), 'name']),
    ...Object.keys(constants).map((name): [string, 'constant'] => [columnName(name), 'constant']),
  ];
  if (added.some(([name]) => name === ''))
    throw new ExpectedError('--constant and --from-name need a name for each column');
  const columns = added.map(([name, from]) => [name, { ...columnIn(recipe, name), from }]);
  return { ...recipe, fileName, columns: { ...recipe.columns, ...Object.fromEntries(columns) } };
};

const partsOfName = (recipe: Recipe, pattern: string, file: string): Map<string, OriginColumn> => {
  const parts = [...pattern.matchAll(placeholder)];
  const between = pattern.split(/\{[^{}]+\}/).map(literal);
  const groups = parts.map(([, , format]) =>
    format ? `(${literal(format).replace(/[yMd]/g, '\\d')})` : '(.+?)',
  );
  const found = new RegExp(`^${between.map((text, at) => text + (groups[at] ?? '')).join('')}$`, 'i').exec(
    basename(file),
  );
  return new Map(
    parts.map(([, title = '', format], at) => {
      const text = found?.[at + 1];
      const value = format && text ? ruleReader({ type: 'date', accept: [], format })(text) : text;
      if (!value)
        throw new ExpectedError(
          `${file}: the name does not match ${pattern}; rename the file, or pass another --from-name`,
        );
      const name = partColumn(recipe, title);
      return [
        name,
        { name, type: format ? 'date' : 'string', sql: `${format ? 'DATE ' : ''}${quoteText(value)}`, value },
      ];
    }),
  );
};

const isoDate = z.iso.date();

/** `month=01` is a number like `month=10`, but a longer text with leading zeros, or one as long as a CPF, is a code. */
const partitionType = (value: string | null): PrimitiveType => {
  if (/^(\d\d?|-?[1-9]\d{0,9})$/.test(value ?? '')) return 'long';
  return isoDate.safeParse(value).success ? 'date' : 'string';
};

const partsOfFolders = (recipe: Recipe, file: string): OriginColumn[] =>
  [...partitionsOf(recordedName(file))].map(([key, value]) => ({
    name: partColumn(recipe, key),
    type: 'string',
    sql: value === null ? 'NULL::VARCHAR' : quoteText(value),
    partition: { key, value, type: partitionType(value) },
  }));

/**
 * Returns one file's values for the columns that the load adds: its name, line and run, parts of its path,
 * and constants.
 * @throws ExpectedError if a value cannot be determined
 */
export const originOf = (
  recipe: Recipe,
  { constants = {} }: Pick<OriginOptions, 'constants'>,
  file: string,
  runId: string | null,
): OriginColumn[] => {
  const ofName = recipe.fileName === undefined ? undefined : partsOfName(recipe, recipe.fileName, file);
  const ofFolders = partsOfFolders(recipe, file);

  return Object.entries(recipe.columns).flatMap(([name, column]): OriginColumn[] => {
    const { from } = column;
    if (from === undefined) return [];
    if (from === 'file') return [{ name, type: 'string', sql: quoteText(file) }];
    if (from === 'line') return [{ name, type: 'long', sql: 'line' }];
    if (from === 'run') return [{ name, type: 'string', sql: runId ? quoteText(runId) : 'NULL::VARCHAR' }];
    const part =
      from === 'name' ? (ofName?.get(name) ?? ofFolders.find((each) => each.name === name)) : undefined;
    if (part) return [part];
    // A file outside the partition folders lacks their columns, as it may lack any other.
    if (from === 'name' && !ofName && column.value === undefined) return [];

    const value = Object.entries(constants).find(([key]) => columnName(key) === name)?.[1] ?? column.value;
    if (value === undefined)
      throw new ExpectedError(`the column ${name} is not in the files; pass --constant ${name}=VALUE`);
    return [{ name, type: 'string', sql: `nullif(${quoteText(value)}, '')`, value }];
  });
};
