import type { HarmlessBecause } from '../../shared/wording/harmless.ts';

const inReview = 'The record already sends these orders to review.';
const stricter = 'At worst, fewer people can sign than the papers allow.';
const asStated = 'The record says so, and only the bank can know otherwise.';
const aboutOthers = 'It concerns an area, another record or the check itself, and names no signer.';

/**
 * The class of every finding about a mandate. A new code does not compile until it has a row here.
 *
 * - A `doubt` may let the wrong people sign. Signers who have a quorum only by the looser reading wait for a review,
 *   until the record is corrected or confirmed. Each needs a sentence (`doubts/sentences.ts`).
 * - Any other finding is a note, and its row says why it changes no decision.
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

  attorney_uncertain: inReview,
  clause_binds: inReview,
  delegation_forbidden: inReview,
  grantors_insufficient: inReview,
  quotas_unassigned: inReview,
  title_unconfirmed: inReview,
  unread_restriction: inReview,
  unread_rule: inReview,

  band_gap: stricter,
  band_open_top: stricter,
  board_gap: stricter,
  capital_incomplete: stricter,
  death_recorded: stricter,
  delegation_undated: stricter,
  empty_group: stricter,
  grant_act_uncovered: stricter,
  grant_act_unusable: stricter,
  grant_amount_uncovered: stricter,
  group_too_small: stricter,
  holder_missing: stricter,
  membership_ends: stricter,
  nobody_eligible: stricter,
  person_in_no_group: stricter,
  product_similar: stricter,
  prohibition_binds_all: stricter,
  quorum_ends: stricter,
  require_unmet: stricter,
  reservation_ends: stricter,
  restriction_kept: stricter,
  role_not_held: stricter,
  role_not_named: stricter,
  rule_ended: stricter,
  rule_ends: stricter,
  term_ended: stricter,
  term_limited: stricter,
  unsatisfiable_alternative: stricter,
  unsatisfiable_rule: stricter,

  allow_adds_nobody: asStated,
  attorney_term_kept: asStated,
  band_overlap: asStated,
  erased_left_out: asStated,
  erased_returns: asStated,
  fewer_signers: asStated,
  grant_remains: asStated,
  grant_revoked: asStated,
  grantors_missing: asStated,
  mandatory_fills_place: asStated,
  redundant_alternative: asStated,

  area_id_similar: aboutOthers,
  branch_not_amended: aboutOthers,
  deadline_above_maximum: aboutOthers,
  not_fully_checked: aboutOthers,
  not_in_force: aboutOthers,
  open_orders_unchanged: aboutOthers,
  replaces_source: aboutOthers,
  setting_without_effect: aboutOthers,
  source_unavailable: aboutOthers,
} as const satisfies Record<string, 'doubt' | HarmlessBecause>;

type FindingCode = keyof typeof findingClasses;

export type DoubtCode = {
  [Code in FindingCode]: (typeof findingClasses)[Code] extends 'doubt' ? Code : never;
}[FindingCode];

export type NoteCode = Exclude<FindingCode, DoubtCode>;

export const findingCodes = Object.keys(findingClasses) as FindingCode[];
