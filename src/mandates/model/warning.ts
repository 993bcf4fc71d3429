import type { Issue } from './schema.ts';

/** A part of a company record that is valid, but probably mistaken or surprising in effect. */
export type Warning = Issue & {
  code:
    | 'role_not_held'
    | 'role_not_named'
    | 'needs_binds'
    | 'clause_binds'
    | 'delegation_undated'
    | 'delegation_unlinked'
    | 'delegation_forbidden'
    | 'capital_incomplete'
    | 'rule_without_effect'
    | 'rule_bypassed'
    | 'term_limited'
    | 'holder_missing'
    | 'attorney_unlinked'
    | 'prohibition_binds_all'
    | 'title_unconfirmed'
    | 'grant_remains';
};
