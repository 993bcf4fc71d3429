// PostgreSQL cannot compare two columns with different collations, unless one of them has the database's default.
// Beside case-insensitive keys, other text therefore keeps that default, and sorts as the target database does.

import type { Db } from '../../platform/postgres/pool.ts';
import { ignoresCase } from '../tsql/collations.ts';
import { cannotSearchCollated } from './collation-advice.ts';
import type { Design } from './design.ts';

export const codePointOrder =
  "Text outside keys sorts as the target database does. One that sorts by code point, as Lastro's own does, puts Zeca before ana";

export const sortOrderAdvice = (version?: number): string =>
  `${cannotSearchCollated(version) ? 'Create' : 'Plan with --collation all, or create'} the target with CREATE DATABASE … TEMPLATE template0 LOCALE_PROVIDER icu ICU_LOCALE 'und'`;

/** Whether a design leaves the order of some text to the target database. */
export const usesDatabaseOrder = ({ tables, digits }: Design): boolean =>
  tables.some(({ table, columns }) =>
    columns('').some(
      ({ name, collation, columnCollations }) =>
        ignoresCase(collation) && !columnCollations?.length && !digits.has(`${table.source}.${name}`),
    ),
  );

export const sortsByCodePoint = async (target: Db): Promise<boolean> =>
  (await target.query("SELECT WHERE 'Z'::text < 'a'")).rowCount === 1;
