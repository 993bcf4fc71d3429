// Knock-out rules stand beside the score: they refuse or refer an application, whatever its points.

import { readBooleanWord } from '../../platform/columns/read.ts';
import type { KnockOut } from '../definition/declaration.ts';
import type { Person, Scorecard, VariableKind } from '../scorecard/scorecard.ts';
import { fold, readNumeric, readPerson } from '../scorecard/spelling.ts';

/** A version's scorecard and rules. */
export type Ruled = { readonly card: Scorecard; readonly knockOuts?: readonly KnockOut[] };

/** A value that a version needs, for its score or for a rule. */
export type Input = { readonly variable: string; readonly kind: VariableKind };

export const kindOfRule = ({ below, above }: KnockOut): VariableKind =>
  (below ?? above) === undefined ? 'category' : 'number';

/** The fields that only the rules test. A field is a number if any rule has a limit for it. */
export const ruleInputs = ({ card, knockOuts = [] }: Ruled): Input[] =>
  [...Map.groupBy(knockOuts, ({ field }) => field)]
    .filter(([field]) => !card.characteristics.some(({ variable }) => variable === field))
    .map(([variable, rules]) => ({
      variable,
      kind: rules.some((rule) => kindOfRule(rule) === 'number') ? 'number' : 'category',
    }));

export const allInputs = (version: Ruled): Input[] => [
  ...version.card.characteristics,
  ...ruleInputs(version),
];

/** Reads the values that a version needs, and drops all others. A rule's field that was not sent stays absent. */
export const readInputs = (version: Ruled, sent: Person): Person => {
  const fields = ruleInputs(version)
    .filter(({ variable }) => Object.hasOwn(sent, variable))
    .map(({ variable, kind }) => {
      const value = sent[variable];
      return [variable, kind === 'number' && typeof value === 'string' ? readNumeric(value) : value];
    });
  return { ...readPerson(version.card, sent), ...Object.fromEntries(fields) };
};

const plainText = (value: unknown): string => fold(String(value)).replace(/^(-?\d+)\.0+$/, '$1');

/** Whether a list has a value, whatever its case, accents and padding. `true` also matches `1` and `sim`. */
export const isListed = (listed: NonNullable<KnockOut['in']>, value: unknown): boolean => {
  const text = plainText(value);
  return listed.some((each) => {
    if (typeof each === 'boolean') {
      return readBooleanWord(text) === String(each);
    }
    return typeof each === 'number' ? readNumeric(text) === each : plainText(each) === text;
  });
};

export type RuleResult = 'applies' | 'missing' | 'passes';

/** Tests one value. For a rule on a flag, a value that is neither true nor false counts as missing. */
export const testValue = (rule: KnockOut, value: Person[string]): RuleResult => {
  if (value === null || value === undefined || plainText(value) === '') {
    return 'missing';
  }

  const listed = rule.in ?? rule.notIn;
  if (!listed) {
    const { below = Number.NEGATIVE_INFINITY, above = Number.POSITIVE_INFINITY } = rule;
    return Number(value) < below || Number(value) > above ? 'applies' : 'passes';
  }

  const isFlag = listed.every((each) => typeof each === 'boolean');
  if (isFlag && !isListed([true, false], value)) {
    return 'missing';
  }
  return isListed(listed, value) === (rule.in !== undefined) ? 'applies' : 'passes';
};

/** A rule that an application did not pass. `action` is what follows: a missing field always refers. */
export type Failure = {
  readonly rule: KnockOut;
  readonly isMissing: boolean;
  readonly action: 'refuse' | 'refer';
};

/** @param person the result of `readInputs` */
export const failedRules = ({ knockOuts = [] }: Pick<Ruled, 'knockOuts'>, person: Person): Failure[] =>
  knockOuts.flatMap((rule) => {
    const result = testValue(rule, person[rule.field]);
    const isMissing = result === 'missing';
    return result === 'passes'
      ? []
      : { rule, isMissing, action: isMissing ? 'refer' : (rule.action ?? 'refuse') };
  });

export const isKnockedOut = (failures: readonly Failure[]): boolean =>
  failures.some(({ action }) => action === 'refuse');
