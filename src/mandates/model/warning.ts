import { hash } from 'node:crypto';
import { canonicalJson } from '../../shared/canonical-json.ts';
import type { Issue } from './schema.ts';

/** A part of a company record that is valid, but probably mistaken or surprising in effect. */
export type Warning = Issue & {
  code:
    | 'role_not_held'
    | 'role_not_named'
    | 'clause_binds'
    | 'delegation_undated'
    | 'delegation_unlinked'
    | 'delegation_forbidden'
    | 'capital_incomplete'
    | 'two_readings'
    | 'seems_replaced'
    | 'attorney_uncertain'
    | 'term_limited'
    | 'holder_missing'
    | 'attorney_unlinked'
    | 'prohibition_binds_all'
    | 'title_unconfirmed'
    | 'grant_remains';
};

/** A warning that stops once the record lists its `confirmation` in `confirmedReadings`. */
export type Confirmable = Warning & { confirmation: string };

/** Returns the code that confirms an entry beside others, in any order. It changes with any of them. */
export const confirmationOf = (entry: unknown, others: readonly unknown[]): string => {
  const textOf = (value: unknown): string => canonicalJson(JSON.parse(JSON.stringify(value)));
  return `c${hash('sha256', [textOf(entry), ...others.map(textOf).sort()].join()).slice(0, 7)}`;
};
