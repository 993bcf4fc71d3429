// The columns of the table for which a model is proposed.

import { columnName, titleKey } from '../../platform/columns/names.ts';
import { ExpectedError } from '../../platform/errors.ts';
import type { Columns } from '../queries.ts';

export const isInteger = (type: string): boolean =>
  /^U?(TINYINT|SMALLINT|INTEGER|BIGINT|HUGEINT)$/.test(type);

export const isDate = (type = ''): boolean => /^(DATE|TIMESTAMP)/.test(type);

export const isNumber = (type: string): boolean => isInteger(type) || /^(DOUBLE|FLOAT|DECIMAL)/.test(type);

/** Finds the column that an option names, by its name in the table or its title in the file. */
export const columnFor = (columns: Columns, option: string, given: string): string => {
  const names = [...columns.keys()];
  const found = columns.has(given)
    ? given
    : names.find((name) => titleKey(name) === titleKey(columnName(given)));
  if (found !== undefined) return found;

  throw new ExpectedError(`--${option}: there is no column ${given}. The columns are ${names.join(', ')}.`);
};

export const isNamedLikeWeight = (name: string): boolean =>
  /^(sampl(e|ing)_?)?weights?$|^peso(_amostral?)?$/.test(name);
