type DatedCause = 'revoked' | 'term_ended' | 'grant_ended' | 'not_begun' | 'on_leave';
type PlainCause =
  | 'suspended'
  | 'upheld'
  | 'deceased'
  | 'not_granted'
  | 'source'
  | 'operator_inactive'
  | 'no_account_access'
  | 'company_no_quorum'
  | 'requester'
  | 'declined'
  | 'not_chosen';

/** Why somebody cannot sign. `at` is when their powers ended, or when they begin or return. */
export type Cause =
  | { code: DatedCause; at: string }
  | { code: 'value_limit' | 'period_limit'; maxCents: number }
  | { code: PlainCause };
