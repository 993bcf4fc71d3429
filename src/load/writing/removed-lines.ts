/**
 * A key whose line was removed from a file takes an earlier file's row again. In a table that has had corrections, a
 * stored row that differs from that file's may also be a correction, and only the user knows which it is.
 */
import { duckType, loadTable, scan } from '../../lake/lake.ts';
import { allRows, quoteName } from '../../platform/duckdb/session.ts';
import { ExpectedError } from '../../platform/errors.ts';
import { columnIn } from '../recipe/recipe.ts';
import type { Work } from '../work.ts';
import { fileNumberColumn, numbered } from './batches.ts';
import type { Part } from './relations.ts';

type Compared = {
  /** The last edited file that has become smaller. */
  readonly shrunk: string;
  readonly parts: readonly Part[];
  readonly keyList: string;
  /** A relation of the keys that only unchanged files have, each with the number of the last such file. */
  readonly untouchedKeys: string;
};

/** @throws ExpectedError if a stored row may come from a line that the edited file has lost, unless the user accepts any shrinking */
export const refuseRemovedLines = async (
  { deps, request, target, session }: Work,
  { shrunk, parts, keyList, untouchedKeys }: Compared,
): Promise<void> => {
  if (request.maxShrink === 100) {
    return;
  }

  const edited = parts.findIndex(({ input }) => input.file.name === shrunk);
  const ownColumns = target.columns.filter(({ name }) => !columnIn(target.recipe, name)?.from);
  using stored = await scan({ ...deps, session }, await loadTable(deps.lake, request.table));

  for (const { rows, names } of numbered(parts.slice(0, Math.max(edited, 0)))) {
    const differences = ownColumns
      .filter(({ name }) => names.includes(name))
      .map(({ name, type }) => {
        const column = quoteName(name);
        return `TRY_CAST(n.${column} AS ${duckType(type)}) IS DISTINCT FROM o.${column}`;
      });
    const differing = await allRows(
      session.connection,
      `SELECT 1 FROM (FROM ${rows} SEMI JOIN ${untouchedKeys} USING (${keyList}, ${fileNumberColumn})) n
       JOIN ${stored.relation} o USING (${keyList}) WHERE ${['false', ...differences].join(' OR ')} LIMIT 1`,
    );

    if (differing.length > 0) {
      throw new ExpectedError(
        `${shrunk} has become smaller, and ${request.table} has rows that come either from its removed lines or from a correction, so nothing was loaded. To keep those rows, pass --max-shrink 100%. To apply all files again, which undoes every correction, add --force`,
        1,
      );
    }
  }
};
