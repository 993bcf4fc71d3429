// How often each knock-out rule applies, in the lake and in live decisions.

import { allRows } from '../../platform/duckdb/session.ts';
import type { KnockOut } from '../definition/declaration.ts';
import { type RuleResult, testValue } from '../knock-outs/rules.ts';
import type { Person } from '../scorecard/scorecard.ts';
import { isRecentSql } from '../training/distribution.ts';
import { type PeopleDeps, people } from '../training/people.ts';
import type { Scores } from '../training/scores.ts';
import type { RuleFigures } from './report.ts';

const described = ({ name, reason, action = 'refuse' }: KnockOut) => ({ rule: name, reason, action });

export const rulesInLake = (
  { session }: Pick<PeopleDeps, 'session'>,
  { knockOuts }: Scores,
): Promise<RuleFigures> =>
  Array.fromAsync(knockOuts, async ({ rule, applies, isMissing }) => {
    const [row] = await allRows(
      session.connection,
      `SELECT weighted_avg(${applies}::INT, _amostra::DOUBLE) AS aplica, weighted_avg(${isMissing}::INT, _amostra::DOUBLE) AS falta
       FROM ${people} WHERE ${isRecentSql}`,
    );
    return { ...described(rule), applies: Number(row?.['aplica']), missing: Number(row?.['falta']) };
  });

export const rulesInDecisions = (rules: readonly KnockOut[], applicants: readonly Person[]): RuleFigures =>
  rules.map((rule) => {
    const results = applicants.map((person) => testValue(rule, person[rule.field]));
    const share = (result: RuleResult): number =>
      results.filter((each) => each === result).length / results.length;
    return { ...described(rule), applies: share('applies'), missing: share('missing') };
  });
