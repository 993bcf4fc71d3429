import { defineNotice } from '../../shared/notice.ts';
import { plainCount } from '../../shared/wording/counted.ts';
import type { Callers } from '../gate/callers.ts';
import type { AucComparison } from '../gate/comparisons.ts';
import type { DefinitionChange } from '../lifecycle/definition-change.ts';
import type { Effect } from '../lifecycle/effect.ts';
import type { SwapSet } from '../lifecycle/swap-set.ts';
import { minBacktestDefaults } from '../training/periods.ts';
import { objectionText } from '../versions/objection-wording.ts';
import { percent } from './percent.ts';

const shareText = (share: number | null): string => (share === null ? 'none' : percent(share));

/** Formats a change's cut-off, approval rate and predicted defaults, each as `before → after`. */
const approvalLines = ({ applications, from, to, before, after }: Effect): string[] => {
  if (applications === 0) {
    return ['the effect on approval is unknown: no applications were scored for both sides of the change'];
  }

  const sides = before ? [before, after] : [after];
  const change = (text: (side: Effect['after']) => string): string => sides.map(text).join(' → ');
  const predictor = before && before.version !== after.version ? ', each by its own version' : '';

  return [
    `on ${plainCount(applications, 'application')}${periodText({ from, to })}:`,
    `  cut-off ${change(({ cutOff }) => String(cutOff))} points`,
    `  approval ${change(({ approvalRate }) => shareText(approvalRate))}`,
    `  predicted defaults ${change(({ defaultRate }) => shareText(defaultRate))} of the approved${predictor}`,
  ];
};

export const periodText = ({ from, to }: Pick<Effect, 'from' | 'to'>): string =>
  from && to ? ` from ${from.slice(0, 7)} to ${to.slice(0, 7)}` : '';

const swapLines = (title: string, sample: SwapSet['recent']): string[] => {
  const line = (label: string, { applications, loans, defaults }: SwapSet['recent']['kept']): string => {
    const outcomes =
      loans > 0
        ? `; ${defaults} of ${plainCount(loans, 'loan')} defaulted (${percent(defaults / loans)})`
        : '';
    return `  ${label}: ${plainCount(applications, 'application')}${outcomes}`;
  };
  return [
    `${title}${periodText(sample)}:`,
    line('lose their approval', sample.swappedOut),
    line('gain an approval', sample.swappedIn),
    line('stay approved', sample.kept),
  ];
};

const swapSetLines = ({ swapSet }: Effect): string[] =>
  swapSet
    ? [
        ...swapLines('swap set, with the defaults so far, of the applications', swapSet.recent),
        ...(swapSet.matured
          ? swapLines('swap set, with the final defaults, of the applications', swapSet.matured)
          : []),
      ]
    : [];

/** Says what a figure of the newest months rests on, if they have too few defaults for its standard error to hold. */
export const smallSampleLines = (sample: { people: number; bad: number } | null | undefined): string[] => {
  if (!sample || sample.bad >= minBacktestDefaults) {
    return [];
  }

  const counts = `${plainCount(Math.round(sample.people), 'loan')} with ${plainCount(Math.round(sample.bad), 'default')}`;
  return [`  too few to rely on: these newest months have ${counts}`];
};

export const comparisonLines = (comparison: AucComparison | null | undefined): string[] => {
  if (!comparison) {
    return [];
  }

  const { auc, championAuc, champion, error, loans, defaults = 0 } = comparison;
  return [
    `on rows that neither was trained on: AUC ${auc.toFixed(3)}, against ${championAuc.toFixed(3)} for the champion, version ${champion} (± ${error.toFixed(3)})`,
    ...smallSampleLines(loans === undefined ? undefined : { people: loans, bad: defaults }),
  ];
};

const refusalLines = ({ requests, refused, unknown, lastRefusedAt, ruleFields }: Callers): string[] => {
  if (requests === 0) {
    return ['there are no requests to check'];
  }

  const recent = plainCount(requests, 'recent request');
  const lines: string[] = [];
  if (refused > 0) {
    lines.push(
      `warning: ${refused} of ${recent} (${percent(refused / requests)}) would be refused with 422${ruleFields.length > 0 ? ' or referred' : ''}, the latest of ${lastRefusedAt}`,
    );
  }
  if (unknown > 0) {
    lines.push(`unknown for ${unknown} of ${recent}, whose other variables were not recorded`);
  }
  return lines.length > 0 ? lines : [`none of ${recent} would be refused`];
};

/** Empty if callers need change nothing. */
export const callerLines = (callers: Callers | undefined): string[] => {
  if (!callers) {
    return [];
  }

  const { features } = callers;
  const variables = [...callers.variables, ...callers.ruleFields];
  const lines: string[] = [];
  if (variables.length > 0) {
    lines.push(`callers must now send: ${variables.join(', ')}`);
  }
  if (features.length > 0) {
    lines.push(
      `callers must now send either \`customer\` or these features, and not both: ${features.join(', ')}`,
    );
  }
  return lines.length === 0 ? [] : [...lines, ...indented(refusalLines(callers))];
};

export const indented = (lines: readonly string[]): string[] => lines.map((line) => `  ${line}`);

/** A longer value, such as a query, gets a line for each side. */
const maxInlineLength = 80;

const fieldLines = ({ field, before, after }: DefinitionChange['fields'][number]): string[] => {
  const sides = [before ?? 'not set', after ?? 'not set'];
  const inline = sides.join(' → ');

  return inline.length <= maxInlineLength
    ? [`${field}: ${inline}`]
    : [`${field}:`, `  from ${sides[0]}`, `  to   ${sides[1]}`];
};

/** Empty if the two versions have the same definition. */
export const definitionLines = (change: DefinitionChange | undefined): string[] => {
  if (!change || change.fields.length === 0) {
    return [];
  }

  const warnings = change.endsTwoPeople ? [`warning: ${objectionText({ code: 'one-person' })}`] : [];
  return ['the definition changes:', ...indented(change.fields.flatMap(fieldLines)), ...warnings];
};

const newerApplicationsNotice = defineNotice({
  code: 'models.newer_applications',
  harmlessBecause: 'The preview names the period of the applications that it used.',
  message: () => 'there are newer applications; to use them, run `lastro model monitor` first',
});

export const effectLines = (effect: Effect): string[] => [
  ...approvalLines(effect),
  ...swapSetLines(effect),
  ...(effect.awaitsMonitoring ? [`warning: ${newerApplicationsNotice().message}`] : []),
  ...comparisonLines(effect.comparison),
  ...callerLines(effect.callers),
  ...definitionLines(effect.definition),
];
