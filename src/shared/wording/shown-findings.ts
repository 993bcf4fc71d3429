type Finding = {
  severity: string;
  code: string;
  field: string;
  power?: string | undefined;
  powers?: readonly string[] | undefined;
};

/**
 * Finding codes for a signing rule that cannot be met, most informative first. If one rule raises several of them, only
 * the earliest in this list is shown.
 */
const unmet = [
  'term_ended',
  'empty_group',
  'group_too_small',
  'require_unmet',
  'unsatisfiable_rule',
  'unsatisfiable_alternative',
];

/** Returns the entry that a finding is about, such as `rules[0]`. */
export const entryOf = ({ field }: Finding): string => field.split('.')[0] ?? '';

const explains = (cause: Finding, finding: Finding): boolean => {
  // If an attorney cannot sign because a co-signer's term of office ended, show only the cause, `term_ended`. Recording
  // the co-signer's successor fixes both findings.
  if (finding.code === 'grant_act_unusable')
    return cause.code === 'term_ended' && (cause.powers?.includes(finding.power ?? '') ?? true);

  const rank = unmet.indexOf(cause.code);
  return rank >= 0 && rank < unmet.indexOf(finding.code) && entryOf(cause) === entryOf(finding);
};

/**
 * Filters a preview's findings for display, dropping informational and redundant findings. The API returns them all.
 */
export const shownFindings = <One extends Finding>(findings: readonly One[]): One[] =>
  findings.filter((one) => one.severity !== 'info' && !findings.some((cause) => explains(cause, one)));

/**
 * Whether a finding says that somebody can sign who probably should not, as when a term is shortened but extended. Such
 * findings are shown first.
 */
export const isUrgent = ({ code }: Finding): boolean => code === 'attorney_term_kept';
