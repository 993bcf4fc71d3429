// A column that was filled in later, or that a source added, is empty in other loans than it will be in new
// applications. What the scorecard learns about its missing values then does not hold.

import { allRows, quoteName } from '../../platform/duckdb/session.ts';
import type { Candidate } from '../scorecard/fit-scorecard.ts';
import { missingSql } from '../scorecard/score-sql.ts';
import { isMeasured, type Scorecard } from '../scorecard/scorecard.ts';
import { isRecentSql } from './distribution.ts';
import { type PeopleDeps, people } from './people.ts';

/** A variable, with the shares of the matured loans and of the newest applications that lack it. */
export type ClosedGap = { readonly subject: string; readonly matured: number; readonly recent: number };

/** The matured loans must lack the value twice as often, by at least this share, and beyond chance. */
const minDifference = 0.1;

/** Finds the scorecard's variables that are missing far more often in the matured loans than in new applications. */
export const findClosedGaps = async (
  { session }: Pick<PeopleDeps, 'session'>,
  { characteristics }: Scorecard,
): Promise<ClosedGap[]> => {
  const gaps: ClosedGap[] = [];
  for (const each of characteristics.filter(({ bins }) => bins.slice(-1).every(isMeasured))) {
    const [row = {}] = await allRows(
      session.connection,
      `SELECT weighted_avg(if(NOT nova AND _resultado IN ('bom', 'mau'), falta, NULL), _amostra::DOUBLE) AS antes,
         weighted_avg(if(nova, falta, NULL), _amostra::DOUBLE) AS agora, count(*) FILTER (nova) AS novas
       FROM (SELECT _amostra, _resultado, ${missingSql(each)}::INT AS falta, ${isRecentSql} AS nova FROM ${people})`,
    );

    const [matured, recent] = [Number(row['antes']), Number(row['agora'])];
    const byChance = 3 * Math.sqrt((matured * (1 - matured)) / Number(row['novas']));
    if (matured > 2 * recent && matured - recent > Math.max(minDifference, byChance)) {
      gaps.push({ subject: each.variable, matured, recent });
    }
  }
  return gaps;
};

/** Finds the variables that are empty in the training rows, but have values in other applications. */
export const findFilledLater = async (
  { session }: Pick<PeopleDeps, 'session'>,
  candidates: readonly Candidate[],
): Promise<string[]> => {
  const found: string[] = [];
  for (const { variable } of candidates.filter(({ excluded }) => excluded === 'empty')) {
    const rows = await allRows(
      session.connection,
      `SELECT 1 FROM ${people} WHERE trim(${quoteName(variable)}::VARCHAR) <> '' LIMIT 1`,
    );
    if (rows.length > 0) {
      found.push(variable);
    }
  }
  return found;
};
