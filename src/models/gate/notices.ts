import type { HarmlessCode } from '../../shared/wording/harmless.ts';
import type { Objection } from '../versions/objection-wording.ts';

type GateNoticeCode = HarmlessCode<{
  duplicates: 'The gate measures the model as it was fitted, with both variables.';
  'filled-later': 'The variable was left out, so the model cannot learn from the outcome through it.';
  empty: 'The variable has no values, and was left out.';
  labels: 'A label changes only how a reason is worded.';
  'absent-value': 'No row has the value, so the version was trained on what the definition selects.';
  'misspelt-column': 'The version was trained and measured on the columns that its definition names.';
  'few-months': 'The version is measured out of time like any other, and the gate judges those figures.';
  'late-defaults': 'Training used only the period whose outcomes are known.';
  'other-rows': 'Applications on which the champion was trained would only favour it, so no weaker version passes.';
  'unchecked-group': 'The definition no longer names the group, and its other groups are still checked.';
  'one-person': 'This promotion still follows the rule of the champion, which needs two people.';
  'small-calibration': 'Calibration does not change the ranking, and monitoring compares it with the outcomes.';
}>;

/** A finding that does not prevent a promotion. */
export type GateNotice = Objection & { readonly code: GateNoticeCode };
