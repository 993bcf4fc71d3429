import { isUrgent, shownFindings } from '../../shared/wording/shown-findings.ts';
import { actText } from '../analysis/act-text.ts';
import type { Condition } from '../analysis/conditions.ts';
import { withoutRepeats } from '../analysis/merge.ts';
import { hasNoSigners } from '../analysis/signing.ts';
import type { Preview } from '../changes/schema.ts';
import type { ActKind } from '../model/acts.ts';
import type { CompanyView } from '../view/schema.ts';

/** Mandates and changes as text for a terminal. */

const outcomes = { needs_review: 'a reviewer decides', forbidden: 'forbidden', nobody: 'nobody can sign' };

const conditionText = ({ kind, text }: Condition): string =>
  ({ fact: text, reservation: `a review of "${text}"`, term: 'a confirmed renewal' })[kind];

const mergedAct = ({
  powers,
  channels,
  products,
  amount,
}: CompanyView['mergedSigning'][number]): ActKind => ({
  power: powers?.join(', ') ?? null,
  channel: channels?.join(' or ') ?? null,
  product: products?.join(' or ') ?? null,
  amount,
});

const rowLines = (rows: CompanyView['mergedSigning']): string[] =>
  rows.flatMap((row) => [
    `${actText(mergedAct(row), rows.some(({ powers }) => powers !== null) ? 'other powers' : 'all powers')}${row.orWithoutAmount ? ' or without an amount' : ''}:`,
    ...row.combinations.map((names) => `  ${names.join(' + ')}`),
    ...(row.total > row.combinations.length ? [`  and ${row.total - row.combinations.length} more`] : []),
    ...row.subjectTo.flatMap(({ conditions, combinations }) =>
      combinations.map(
        (names) => `  ${names.join(' + ')}, with ${conditions.map(conditionText).join(' and ')}`,
      ),
    ),
    ...(row.outcome === 'quorum' || row.outcome === 'needs_approval'
      ? []
      : [
          `  ${outcomes[row.outcome]}${row.outcome === 'needs_review' && hasNoSigners(rows) ? ', but the rules on record yield no signer' : ''}`,
        ]),
  ]);

const signingLines = (rows: CompanyView['mergedSigning']): string[] => {
  const mayMislead = rows.some(
    ({ amount, orWithoutAmount }) => !amount || (orWithoutAmount && amount.upTo !== null),
  );
  const note =
    '"Without an amount" means an act that never has one, such as open_account. A loan without one exceeds every limit.';
  return [...rowLines(rows), ...(mayMislead ? [note] : [])];
};

/** Names the representatives who are in office but do not sign, because the table of signers just leaves them out. */
const absenceLines = ({ record, states }: Pick<CompanyView, 'record' | 'states'>): string[] =>
  (record.people ?? []).flatMap(({ name, role, suspended }, index) => {
    const { state, isDeceased } = states.people[index] ?? {};
    if (isDeceased)
      return `${name} (${role}) has died, and still counts towards "all" and "majority". End the entry with "until", and enter who takes the office or quotas.`;

    const isInOffice = state === 'in_force' || state === 'extended';
    return suspended === true && isInOffice ? `${name} (${role}) is suspended.` : [];
  });

export const companyText = ({
  record,
  states,
  version,
  day,
  reading,
  isBeforeRecord,
  mergedSigning,
  lapses,
  doubts = [],
  isWhole,
}: CompanyView): string =>
  [
    `${record.name} (${record.cnpj}), version ${version}, on ${day}${reading === 'known' ? ' as known today' : ''}${record.active === false ? ': closed' : ''}`,
    ...(isBeforeRecord
      ? ['The record was stored after that day; rules without dates are assumed to have held.']
      : []),
    ...signingLines(mergedSigning),
    ...absenceLines({ record, states }),
    ...doubts.map(({ field, message }) => `doubt: ${field}: ${message}`),
    ...(isWhole ? [] : ['The mandate is too large to list every kind of act.']),
    ...lapses.map(
      ({ day: last, kind, name, role, losesQuorum }) =>
        `Ends on ${last}: ${kind} ${name}${role ? ` (${role})` : ''}${losesQuorum ? '; some acts lose their quorum' : ''}`,
    ),
  ].join('\n');

const allBut = (powers: readonly string[]): string =>
  powers.length === 0 ? 'all powers' : `all powers but ${powers.join(' and ')}`;

const whenText = ({ from, ifApproved, needs = [], ifReviewed }: Preview['acts'][number]): string =>
  [
    from ? `, from ${from}` : '',
    ifApproved ? ', once approved' : '',
    needs.length > 0 ? ` (${needs.join('; ')})` : '',
    ifReviewed ? ', subject to a review' : '',
  ].join('');

const notAnalysedLines = (
  { acts, from, mayGain }: NonNullable<Preview['notAnalysed']>,
  rest: string,
): string[] => [
  ...acts.map((act) => `  not compared in full: ${actText(act, rest)}`),
  ...(from ? [`  not compared in full: any act from ${from}`] : []),
  ...(mayGain.length > 0 ? [`  may also gain signing power: ${mayGain.join(', ')}`] : []),
];

const isDoubt = (finding: Preview['findings'][number] | undefined): boolean =>
  finding?.confirmation !== undefined && !finding.isConfirmed;

/** Returns one line for each distinct message, in the form `warning: rules[0], rules[2]: message`. */
const findingTexts = (findings: Preview['findings'], label?: string): string[] =>
  [...Map.groupBy(findings, ({ message }) => message)].map(([message, same]) => {
    const fields = [...new Set(same.map(({ field }) => field))].join(', ');
    return [isDoubt(same[0]) ? 'doubt' : (label ?? same[0]?.severity), fields, message]
      .filter(Boolean)
      .join(': ');
  });

/** Returns one line for each finding of the stored changes, except confirmed doubts and what was already `printed`. */
export const findingLines = (
  previews: readonly Preview[],
  printed: readonly { message: string }[],
): string[] =>
  previews.flatMap(({ name, findings }) => {
    const unprinted = shownFindings(findings).filter(
      (one) =>
        !(one.confirmation && one.isConfirmed) && !printed.some(({ message }) => message === one.message),
    );
    return findingTexts(unprinted, 'warning').map((text) => `${name}: ${text}\n`);
  });

export const previewText = ({
  kind,
  name,
  basedOn,
  comparedWith,
  differences,
  parameters,
  namedPowers,
  gains,
  loses,
  losesCosigner,
  acts,
  findings,
  isWhole,
  notAnalysed,
  represents,
  signing = [],
}: Preview): string =>
  [
    `${name} (${basedOn === 0 ? 'new' : `version ${basedOn + 1}`})`,
    ...findingTexts(findings.filter(isUrgent)).map((text) => `  ${text}`),
    ...(basedOn === 0 ? [] : differences).flatMap(({ before, after }) => [
      ...(before ? [`  - ${JSON.stringify(before)}`] : []),
      ...(after ? [`  + ${JSON.stringify(after)}`] : []),
    ]),
    ...parameters.map(
      ({ name, before, after, loosens }) =>
        `  ${name}: ${JSON.stringify(before)} → ${JSON.stringify(after)}${loosens ? ' (looser)' : ''}`,
    ),
    ...(gains.length > 0 ? [`  gain signing power: ${gains.join(', ')}`] : []),
    ...(loses.length > 0 ? [`  lose signing power: ${loses.join(', ')}`] : []),
    ...(losesCosigner.length > 0 ? [`    only for lack of a co-signer: ${losesCosigner.join(', ')}`] : []),
    ...(represents.length > 0 ? [`  also changes who signs for: ${represents.join(', ')}`] : []),
    // For a new company, the table below says all that holds today.
    ...withoutRepeats(acts)
      .filter(({ from }) => from || kind === 'people' || comparedWith !== 'nothing' || notAnalysed)
      .flatMap((act) => [
        `  ${actText(act, allBut(namedPowers))}${whenText(act)}:`,
        ...act.gained.map((names) => `    can sign: ${names.join(' + ')}`),
        ...act.lost.map((names) => `    can no longer sign: ${names.join(' + ')}`),
      ]),
    ...(signing.length > 0
      ? ['  who can sign after this change:', ...signingLines(signing).map((line) => `    ${line}`)]
      : []),
    ...(isWhole ? [] : ['  (too large to list in full)']),
    ...(notAnalysed ? notAnalysedLines(notAnalysed, allBut(namedPowers)) : []),
    ...findingTexts(shownFindings(findings).filter((one) => !isUrgent(one))).map((text) => `  ${text}`),
  ].join('\n');
