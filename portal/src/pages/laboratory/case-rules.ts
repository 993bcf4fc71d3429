import type { QuorumInput } from '../../../../src/client/openapi.ts';
import { limitMoney } from '../../format.ts';
import { type Alternative, minOf } from '../../parts/alternatives.ts';
import { together } from '../../words/decision.ts';
import { isFor, type LabCase, nameIn } from './case.ts';

export type LabRule = QuorumInput['rules'][number];
type Combination = NonNullable<LabRule['alternatives']>[number];

/** Returns the inclusive amount range of a rule. `toCents` is null if there is no upper limit. */
const bandOf = ({ band }: LabRule): { fromCents: number; toCents: number | null } => ({
  fromCents: band?.minCents ?? 0,
  toCents: band?.maxCents == null ? null : band.maxCents - 1,
});

const isInForce = ({ from, to }: LabRule, at: string): boolean =>
  (from == null || Date.parse(from) <= Date.parse(at)) && (to == null || Date.parse(at) < Date.parse(to));

/** A signing rule with the labels that the laboratory page shows for it. */
export type ShownRule = {
  readonly rule: LabRule;
  readonly band: string;
  readonly toCents: number | null;
  /**
   * The note next to the rule's amount range: that the rule applies now, that it does not apply to this act,
   * or nothing.
   */
  readonly note: string;
};

const bandWords = (fromCents: number, toCents: number | null): string => {
  if (toCents === null)
    return fromCents === 0 ? 'De qualquer valor' : `Acima de ${limitMoney(fromCents - 1)}`;
  return fromCents === 0
    ? `Até ${limitMoney(toCents)}`
    : `De ${limitMoney(fromCents - 1)} a ${limitMoney(toCents)}`;
};

/** Returns the laboratory's signing rules, sorted by ascending amount. */
export const rulesOf = ({ input: { rules, act, at }, amountCents }: LabCase): ShownRule[] =>
  rules
    .map((rule) => ({ rule, ...bandOf(rule) }))
    .toSorted((a, b) => a.fromCents - b.fromCents)
    .map(({ rule, fromCents, toCents }) => {
      const isNow = amountCents >= fromCents && amountCents <= (toCents ?? Number.MAX_SAFE_INTEGER);
      const holds = isFor(rule, act) && isInForce(rule, at);
      return {
        rule,
        toCents,
        band: bandWords(fromCents, toCents),
        note: holds ? (isNow ? 'vale agora' : '') : 'não vale para este ato',
      };
    });

const changeRules = (state: LabCase, rules: LabRule[]): LabCase => ({
  ...state,
  input: { ...state.input, rules },
});

/**
 * Changes the upper limit of a rule's amount range. Any rule whose range started at the old limit now starts
 * at the new limit.
 */
export const withEnd = (state: LabCase, changed: LabRule, toCents: number | null): LabCase => {
  const before = changed.band?.maxCents;
  const end = toCents === null ? null : toCents + 1;
  return changeRules(
    state,
    state.input.rules.map((rule) => {
      if (rule.id === changed.id) return { ...rule, band: { ...rule.band, maxCents: end } };
      return end !== null && before != null && rule.band?.minCents === before
        ? { ...rule, band: { ...rule.band, minCents: end } }
        : rule;
    }),
  );
};

/**
 * Adds a rule for the amounts above the highest upper limit of the existing rules, or for all amounts if no
 * rule has an upper limit.
 */
export const withNewRule = (state: LabCase): LabCase => {
  const { rules, groups, act } = state.input;
  const minCents = Math.max(0, ...rules.map(({ band }) => band?.maxCents ?? 0));
  const added: LabRule = {
    id: `regra ${crypto.randomUUID()}`,
    version: 1,
    coverage: 'complete',
    power: act.power,
    band: { minCents, maxCents: null },
    alternatives: groups[0] ? [{ id: '1', requires: [{ group: groups[0].id, min: 1 }] }] : [],
  };
  return changeRules(state, [...rules, added]);
};

export const withoutRule = (state: LabCase, { id }: LabRule): LabCase =>
  changeRules(
    state,
    state.input.rules.filter((rule) => rule.id !== id),
  );

/** Describes a signer combination's conditions other than the number of signers per group. */
const noteOf = (
  { counting, mandatory = [], notTogether = [], excludesRequester, needs = [] }: Combination,
  nameOf: (id: string) => string,
): string =>
  [
    mandatory.length > 0 && `com ${together(mandatory.map(nameOf))}`,
    ...notTogether.map((pair) => `nunca ${together(pair.map(nameOf))} juntos`),
    excludesRequester && 'menos quem pede',
    counting === 'cumulative' && 'a mesma pessoa conta em cada grupo',
    needs.length > 0 && `com documento: ${together(needs)}`,
  ]
    .filter(Boolean)
    .join(', ');

/**
 * Converts a rule's signer combinations for the editor, which shows each as a sentence with editable groups
 * and counts.
 */
export const sentencesOf = ({ alternatives = [] }: LabRule, state: LabCase): Alternative[] =>
  alternatives.map((alternative, index) => ({
    id: index + 1,
    requires: (alternative.requires ?? []).map(({ group, min }, at) => ({
      id: at + 1,
      group,
      min: String(min),
    })),
    note: noteOf(alternative, (id) => nameIn(state, id)),
  }));

/**
 * Replaces a rule's signer combinations with those from the editor, which shows each as a sentence. Preserves
 * the fields that the editor does not show.
 */
export const withSentences = (
  state: LabCase,
  changed: LabRule,
  sentences: readonly Alternative[],
): LabCase => {
  const alternatives = sentences.map(({ id, requires }, index): Combination => {
    const before = changed.alternatives?.[id - 1];
    return {
      ...before,
      id: String(index + 1),
      requires: requires.map(({ id: at, group, min }) => ({
        ...before?.requires?.[at - 1],
        group,
        min: minOf(min),
      })),
    };
  });
  return changeRules(
    state,
    state.input.rules.map((rule) => (rule.id === changed.id ? { ...rule, alternatives } : rule)),
  );
};
