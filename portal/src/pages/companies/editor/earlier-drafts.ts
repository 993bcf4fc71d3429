import { isUntouched, newRow, openRow, type Row, rowsIn, textIn, textsIn, type Values } from './rows.ts';
import { ruleFields } from './rule-fields.ts';

/** Opens the drafts that 0.6.0 stored, whose rules have other kinds. */

const kindOf = ({ stored, edited, values }: Row): Values => {
  const kind = textIn(values, 'kind');
  const hasWaiver = textsIn(values, 'unless').some(Boolean);
  if (kind === 'forbid') return { kind: hasWaiver ? 'approval' : 'forbid' };
  if (['review', 'restricts', 'mayForbid', 'addsSigners'].includes(kind))
    return { kind: 'review', review: kind, isWaivable: hasWaiver ? 'on' : '' };

  // The draft does not say whether its signers are allowed or required, so the form asks.
  const keepsSigners = stored && !edited.some((name) => /^(kind|signers|prevails|with\/)/.test(name));
  return { kind: keepsSigners ? 'inferred' : '' };
};

const currentRule = (row: Row): Row => {
  if ('delegable' in row.values) return row;
  if (row.stored && isUntouched(row)) return openRow(ruleFields, row.stored, row.id);

  return { ...row, values: { ...newRow(ruleFields).values, ...row.values, ...kindOf(row) } };
};

export const withCurrentRules = (form: Row): Row => ({
  ...form,
  values: { ...form.values, rules: rowsIn(form.values, 'rules').map(currentRule) },
});
