import { isPartner, roleId } from '../../../shared/wording/roles.ts';
import { isOfHeadOffice } from '../branches.ts';
import { termOf } from '../instruments.ts';
import { validityOf } from '../members.ts';
import { citesPowerOfAttorney, isPermitting } from '../papers/attorneys.ts';
import { capitalAt, heldAt, periodsOf } from '../partners/capital.ts';
import { shareholdingsOf } from '../partners/shareholdings.ts';
import { type Company, documentOf, type MandateRule } from '../schema.ts';
import { allTime, contains, datesOf, hullOf, type Span, spanOf, timeline } from '../terms.ts';
import { confirmationOf } from '../warning.ts';
import { type ActsWait, type Doubt, type Examined, wordingOf } from './doubt.ts';
import { signersAmong } from './implied-signers.ts';
import { sentences } from './sentences.ts';

/**
 * General powers do not include guarantees, or selling or mortgaging real estate (Código Civil, art. 1.015; Lei 6.404,
 * art. 142). Each is a doubt unless a rule of the by-laws names it, or the signers hold all the capital.
 */

export const exceptionalActs = ['sign_guarantee', 'sell_real_estate', 'encumber_real_estate'];

const names = (rule: MandateRule, act: string): boolean =>
  [rule.power, rule.exceptPowers, ...Object.values(rule.with ?? {})].flat().includes(act);

/** Returns the periods in which some people on record hold all the capital, with their roles. */
const ownersOf = (company: Company): (Span & { value: string[] })[] => {
  const { people = [] } = company;
  if (!people.some(({ weight }) => weight)) return [{ ...allTime, value: [] }];

  const { capital, unweighted } = shareholdingsOf(company);
  return timeline(allTime, [...periodsOf(capital), ...unweighted], (time) => {
    const isWhole =
      heldAt(capital, time) >= capitalAt(capital, time) && !unweighted.some((one) => contains(one, time));
    const holders = capital.others.filter((office) => contains(office, time));
    return isWhole ? [...new Set(holders.map(({ member }) => roleId(member.entry.role)))] : [];
  });
};

/** Whether every way to sign takes all the owners, who have never changed. Nobody could then wait. */
const takesAllOwners = ({ company, compiled }: Examined, general: readonly MandateRule[]): boolean => {
  const { people = [], instruments = [] } = company;
  const owners = new Set(people.filter(isPartner).map(documentOf));
  const mayBeGranted = instruments.some(
    ({ kind, powers }) =>
      kind === 'procuracao' && (powers?.some((act) => exceptionalActs.includes(act)) ?? true),
  );
  if (mayBeGranted) return false;

  const clauses = [...compiled().stated, ...compiled().explicit].filter(({ written }) =>
    general.includes(written),
  );
  return clauses.every((clause) =>
    clause.rule.alternatives?.every((one) => signersAmong(compiled(), clause, one, owners) >= owners.size),
  );
};

/** Returns the codes that confirm these acts, alone or with others. */
const confirmationsOf = (acts: readonly string[], general: readonly MandateRule[]): string[] =>
  exceptionalActs
    .reduce<string[][]>(
      (sets, act) => sets.flatMap((set) => (acts.includes(act) ? [[...set, act]] : [set, [...set, act]])),
      [[]],
    )
    .map((set) => confirmationOf(['acts_unnamed', set], general.map(wordingOf)));

/** Spells a rule with `signers`, so that a confirmation outlasts `lastro mandates convert`. */
const beforeConversion = ({ allow, ...rule }: MandateRule): MandateRule =>
  allow ? ({ ...rule, signers: allow } as MandateRule) : rule;

/** @param isCapitalInDoubt whether a partner may be missing from the record */
export const unnamedActDoubts = (examined: Examined, isCapitalInDoubt: boolean): Doubt[] => {
  const { company } = examined;
  const { rules = [] } = company;
  const byLaws = rules.filter((rule) => rule.for === undefined && !citesPowerOfAttorney(company, rule));
  const general = byLaws.filter(
    (rule) => rule.power === '*' && isPermitting(rule) && !rule.review && !isOfHeadOffice(rule),
  );
  if (general.length === 0) return [];

  const spans = new Map(byLaws.map((rule) => [rule, spanOf(validityOf(termOf(company, rule)))]));
  const periods = timeline(allTime, [...spans.values()], (time) => {
    const current = byLaws.filter((rule) => contains(spans.get(rule) as Span, time));
    const acts = exceptionalActs.filter((act) => !current.some((rule) => names(rule, act)));
    return {
      acts,
      rules: current.filter((rule) => general.includes(rule)).map((rule) => rules.indexOf(rule)),
    };
  }).filter(({ value }) => value.acts.length > 0 && value.rules.length > 0);
  if (periods.length === 0) return [];

  const owners = isCapitalInDoubt ? [{ ...allTime, value: [] }] : ownersOf(company);
  const isAlwaysOwned = owners.length === 1 && owners.every(({ value }) => value.length > 0);
  if (isAlwaysOwned && takesAllOwners(examined, general)) return [];

  return periods.map(({ value: { acts, rules: positions }, ...span }): Doubt => {
    const current = positions.flatMap((position) => rules[position] ?? []);
    const [confirmation = '', ...alsoConfirmedBy] = [current, current.map(beforeConversion)].flatMap(
      (general) => confirmationsOf(acts, general),
    );
    const parts = timeline(span, owners, (time) => owners.find((one) => contains(one, time))?.value ?? []);
    const waits = parts.flatMap(({ value: allOf, ...part }) =>
      acts.map(
        (power): ActsWait => ({
          kind: 'acts',
          reach: { power, ...datesOf(part) },
          beside: acts,
          ...(allOf.length > 0 && { stricter: { allOf } }),
        }),
      ),
    );

    return {
      code: 'acts_unnamed',
      path: ['rules', positions[0] ?? 0],
      sentence: sentences.acts_unnamed(acts),
      confirmation,
      alsoConfirmedBy,
      span: hullOf(parts),
      waits,
    };
  });
};
