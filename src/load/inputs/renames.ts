// `--rename OLD=NEW` says that two titles are one column. The recipe then learns both, as it does any title.

import { columnName, titleKey } from '../../platform/columns/names.ts';
import { ExpectedError } from '../../platform/errors.ts';
import type { Notice } from '../../shared/notice.ts';
import { namerOf } from '../recipe/follow.ts';
import type { LoadRequest } from '../request.ts';
import type { Target } from '../work.ts';
import { columnKeepsNameNotice } from './notices.ts';
import { findColumn } from './schema.ts';

type Namer = (titles: readonly string[]) => string[];

/** The titles that a column has had, and its name: the table's, if it has the column, or else the `newest`. */
type Rename = { readonly titles: readonly string[]; readonly newest: string; readonly column: string };

/** Follows a chain of renames, such as `a=b` and `b=c`, to its end. */
const newestTitle = (rename: Readonly<Record<string, string>>, title: string): string => {
  const remaining = new Map(Object.entries(rename));
  let current = title;
  for (let next = remaining.get(current); next !== undefined; next = remaining.get(current)) {
    remaining.delete(current);
    current = next.trim();
  }

  if (Object.hasOwn(rename, current) || columnName(current) === '') {
    throw new ExpectedError(`--rename: expected a new title for "${title}", as in --rename valor=montante`);
  }
  return current;
};

/** @throws ExpectedError if the table has separate columns for the titles */
export const planRenames = ({ table, rename = {} }: LoadRequest, { columns, recipe }: Target): Rename[] => {
  const nameAll = namerOf(recipe, {});
  const byNewest = Map.groupBy(Object.keys(rename), (title) => newestTitle(rename, title));

  return [...byNewest].map(([title, earlier]) => {
    const titles = [...earlier, title];
    const stored = new Set(
      titles.flatMap((each) => findColumn(columns, nameAll([each])[0] ?? each)?.name ?? []),
    );
    if (stored.size > 1) {
      throw new ExpectedError(
        `--rename: ${table} has both ${[...stored].join(' and ')}. Remove one with lastro table alter --drop-column, and load all files with --replace`,
      );
    }

    const newest = columnName(title);
    const [column = newest] = stored;
    return { titles, newest, column };
  });
};

/** Extends the function that names a file's columns. It throws if the file has two titles of one column. */
export const withRenames =
  (nameAll: Namer, renames: readonly Rename[], file: string): Namer =>
  (header) => {
    const names = nameAll(header);

    for (const { titles, column } of renames) {
      const keys = new Set([...titles.map(columnName), column].map(titleKey));
      const places = [...header.keys()].filter(
        (at) => titles.includes(header[at] ?? '') || keys.has(titleKey(names[at] ?? '')),
      );
      if (places.length > 1) {
        const both = places.map((at) => header[at]).join(' and ');
        throw new ExpectedError(`--rename: ${file} has both ${both}, so they cannot be one column`);
      }
      for (const at of places) names[at] = column;
    }
    return names;
  };

export const renameNotices = (request: LoadRequest, target: Target): Notice[] =>
  planRenames(request, target)
    .filter(({ newest, column }) => titleKey(newest) !== titleKey(column))
    .map(({ newest, column }) => columnKeepsNameNotice({ column, table: request.table, newest }));
