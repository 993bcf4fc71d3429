import type { QuorumInput } from '../contract.ts';
/**
 * The input of the lint: the rules of one party, at an instant. `people` are those whom the groups and rules
 * name, with their restrictions.
 */
export type LintSubject = Pick<QuorumInput, 'version' | 'at' | 'facts' | 'groups' | 'rules' | 'people'>;

export type LintCode =
  | 'band_gap'
  | 'band_overlap'
  | 'band_open_top'
  | 'empty_group'
  | 'group_too_small'
  | 'unsatisfiable_rule'
  | 'unsatisfiable_alternative'
  | 'nobody_eligible'
  | 'redundant_alternative'
  | 'person_in_no_group'
  | 'unread_rule'
  | 'unread_restriction'
  | 'rule_ended'
  | 'quorum_ends'
  | 'membership_ends'
  | 'rule_ends'
  | 'reservation_ends'
  | 'not_fully_checked';

/**
 * `error`: a wrong decision results, now or within the days checked. `warning`: probably unintended. `info`:
 * informational only.
 */
export type Severity = 'error' | 'warning' | 'info';

export type Finding = {
  severity: Severity;
  code: LintCode;
  /** JSON pointer into the rules that were checked. */
  pointer: string;
  message: string;
  remedy: string;
};
