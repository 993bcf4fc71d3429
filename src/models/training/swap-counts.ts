// The counts from which a swap set is computed for any two cut-offs, without the lake.

import { allRows } from '../../platform/duckdb/session.ts';
import type { Artefact } from './artefact.ts';
import { highestCutOffSql, isRecentSql } from './distribution.ts';
import { newestMaturedSql, type PeopleDeps, people, undatedMonth } from './people.ts';
import type { Scores } from './scores.ts';

/**
 * Applications that each of two versions approves up to the same cut-off, or at none (null). `loans` and `defaults` count
 * only those that neither version was trained on. The counts are weighted. It is a tuple, because there are thousands.
 */
export type SwapCell = readonly [
  firstUpTo: number | null,
  secondUpTo: number | null,
  applications: number,
  loans: number,
  defaults: number,
];

export type SwapSample = {
  /** The first and the last month; null if the applications have no dates. */
  readonly from: string | null;
  readonly to: string | null;
  readonly cells: readonly SwapCell[];
};

export type SwapCounts = {
  /** The newest three months, with their defaults so far. */
  readonly recent: SwapSample;
  /** The newest six matured months, whose defaults are final. Null if none has matured. */
  readonly matured: SwapSample | null;
};

type Scored = { readonly artefact: Artefact; readonly scores: Scores };

/** Counts the applications in the DuckDB session. For a change of the cut-off, omit `second`. */
export const countSwaps = async (
  { session: { connection } }: Pick<PeopleDeps, 'session'>,
  first: Scored,
  second?: Scored,
): Promise<SwapCounts> => {
  const upTo = ({ artefact, scores }: Scored): string => highestCutOffSql(artefact, scores);
  const isFresh = `${first.scores.isFresh} AND ${second?.scores.isFresh ?? 'true'}`;
  const total = (where: string): string => `coalesce(sum(_amostra) FILTER (${where}), 0)::DOUBLE`;

  const count = async (where: string): Promise<SwapSample> => {
    const cells = await connection.runAndReadAll(
      `SELECT _um, _outra, ${total('true')}, ${total('_nova AND _resultado IS NOT NULL')},
         ${total('_nova AND _dia_inadimplencia IS NOT NULL')}
       FROM (SELECT *, ${upTo(first)} AS _um, ${second ? upTo(second) : '_um'} AS _outra, ${isFresh} AS _nova FROM ${people} WHERE ${where})
       GROUP BY 1, 2 ORDER BY 1, 2`,
    );
    const [months] = await allRows(
      connection,
      `SELECT min(mes)::VARCHAR AS "from", max(mes)::VARCHAR AS "to"
       FROM (SELECT nullif(_mes, ${undatedMonth}) AS mes FROM ${people} WHERE ${where})`,
    );
    return { ...(months as Omit<SwapSample, 'cells'>), cells: cells.getRowsJS() as unknown as SwapCell[] };
  };

  const matured = await count(newestMaturedSql);
  return { recent: await count(isRecentSql), matured: matured.cells.length > 0 ? matured : null };
};

/** Rearranges the two versions of each cell: `[1, 0]` swaps them, and `[0, 0]` compares the first with itself. */
export const withSides = (
  { recent, matured }: SwapCounts,
  [first, second]: readonly [0 | 1, 0 | 1],
): SwapCounts => {
  const arranged = (sample: SwapSample): SwapSample => ({
    ...sample,
    cells: sample.cells.map((cell) => [cell[first], cell[second], cell[2], cell[3], cell[4]]),
  });
  return { recent: arranged(recent), matured: matured && arranged(matured) };
};
