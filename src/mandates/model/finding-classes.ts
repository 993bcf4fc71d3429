/**
 * The class of every finding about a mandate. A new code does not compile until it has a row here.
 *
 * - A `doubt` may let the wrong people sign. Signers who have a quorum only by the looser reading wait for a review,
 *   until the record is corrected or confirmed. Each needs a sentence (`doubts/sentences.ts`).
 * - A `note` changes no decision: the record already takes the stricter reading, or states the bank's own choice.
 */
export const findingClasses = {
  acts_unnamed: 'doubt',
  attorney_unlinked: 'doubt',
  delegation_unlinked: 'doubt',
  grant_unbounded: 'doubt',
  older_rule_remains: 'doubt',
  partner_left: 'doubt',
  partner_removed: 'doubt',
  product_misspelt: 'doubt',
  role_misspelt: 'doubt',
  seems_replaced: 'doubt',
  stricter_allow: 'doubt',
  term_extended: 'doubt',
  term_still_in_force: 'doubt',
  two_readings: 'doubt',

  // The record already sends these orders to review.
  attorney_uncertain: 'note',
  clause_binds: 'note',
  delegation_forbidden: 'note',
  grantors_insufficient: 'note',
  quotas_unassigned: 'note',
  title_unconfirmed: 'note',
  unread_restriction: 'note',
  unread_rule: 'note',

  // Fewer people can sign than the papers may allow.
  band_gap: 'note',
  band_open_top: 'note',
  board_gap: 'note',
  capital_incomplete: 'note',
  death_recorded: 'note',
  delegation_undated: 'note',
  empty_group: 'note',
  grant_act_uncovered: 'note',
  grant_act_unusable: 'note',
  grant_amount_uncovered: 'note',
  group_too_small: 'note',
  holder_missing: 'note',
  membership_ends: 'note',
  nobody_eligible: 'note',
  person_in_no_group: 'note',
  product_similar: 'note',
  prohibition_binds_all: 'note',
  quorum_ends: 'note',
  require_unmet: 'note',
  reservation_ends: 'note',
  restriction_kept: 'note',
  role_not_held: 'note',
  role_not_named: 'note',
  rule_ended: 'note',
  rule_ends: 'note',
  term_ended: 'note',
  term_limited: 'note',
  unsatisfiable_alternative: 'note',
  unsatisfiable_rule: 'note',

  // The record says so, and only the bank can know otherwise.
  allow_adds_nobody: 'note',
  attorney_term_kept: 'note',
  band_overlap: 'note',
  erased_left_out: 'note',
  erased_returns: 'note',
  fewer_signers: 'note',
  grant_remains: 'note',
  grant_revoked: 'note',
  grantors_missing: 'note',
  mandatory_fills_place: 'note',
  redundant_alternative: 'note',

  // These are about an area, another record or the check itself.
  area_id_similar: 'note',
  branch_not_amended: 'note',
  deadline_above_maximum: 'note',
  not_fully_checked: 'note',
  not_in_force: 'note',
  open_orders_unchanged: 'note',
  replaces_source: 'note',
  setting_without_effect: 'note',
  source_unavailable: 'note',
} as const satisfies Record<string, 'doubt' | 'note'>;

type FindingCode = keyof typeof findingClasses;

export type DoubtCode = {
  [Code in FindingCode]: (typeof findingClasses)[Code] extends 'doubt' ? Code : never;
}[FindingCode];

export type NoteCode = Exclude<FindingCode, DoubtCode>;

export const findingCodes = Object.keys(findingClasses) as FindingCode[];
