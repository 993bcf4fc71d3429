import type { Rule } from '../../../quorum/contract.ts';
import { type Context, reachOf, restrict, targetsOf, withoutActs } from '../reading/context.ts';
import { actsImplying } from '../reading/implied-acts.ts';
import type { Stated } from '../reading/wording.ts';

/** Translates `allow` and `require` for the engine. Each rule is read on its own, whatever stands beside it. */

const addRules = ({ reading }: Context, { path }: Stated, rules: readonly Rule[]): void => {
  reading.permissions.push(...rules);
  for (const { id } of rules) reading.paths.set(id, path);
};

const readAllow = (context: Context, clause: Stated): void => {
  const excepted = actsImplying(context.implied, clause.rule.exceptPowers);
  addRules(context, clause, withoutActs(context, clause.made, excepted));
};

/** A `require` is a restriction, met by rules that permit nothing (`onlyLimits`) or by the facts of `unless`. */
const readRequire = (context: Context, clause: Stated): void => {
  const { id, under, unless } = clause.rule;
  const rules = clause.made.map(({ unless: _, ...rule }) => ({ ...rule, onlyLimits: true }));
  addRules(context, clause, rules);

  for (const target of targetsOf(context, clause, reachOf(clause.rule))) {
    const bySigners = rules.map((rule) => ({ rule: rule.id, ...(target.as && { as: target.as }) }));
    const ways = unless ? [...bySigners, { needs: unless }] : bySigners;
    const kind = under ? 'granted_acts' : 'special_clause';
    restrict(context, clause, target, { id: `${id}/exigencia`, kind, under, ways });
  }
};

export const readClause = (context: Context, clause: Stated): void =>
  clause.written.allow ? readAllow(context, clause) : readRequire(context, clause);
