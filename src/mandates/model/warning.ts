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
    | 'grant_remains'
    | 'fewer_signers'
    | 'quotas_unassigned'
    | 'board_gap';
  /** The first day that the warning concerns, if that differs from the entry's own date. */
  day?: string;
  /** The two spellings of what is probably one role. */
  roles?: { held: string; named: string };
};

/** A warning that stops once the record lists its `confirmation` in `confirmedReadings`. */
export type Confirmable = Warning & { confirmation: string };

/**
 * Returns the code, such as `c1a2b3c4`, by which a user confirms a warning. It is a hash of the warning's entry and of
 * the entries that cause the warning, in any order, so editing any of them brings the warning back.
 */
export const confirmationOf = (entry: unknown, others: readonly unknown[]): string => {
  const textOf = (value: unknown): string => canonicalJson(JSON.parse(JSON.stringify(value)));
  return `c${hash('sha256', [textOf(entry), ...others.map(textOf).sort()].join()).slice(0, 7)}`;
};
