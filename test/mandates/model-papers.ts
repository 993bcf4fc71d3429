/** The reference model of "Powers of attorney" in docs/reference/decision-rules.md. */
import { type Act, applies, factOf, type Option, plain } from './model-rules.ts';
import { chainOf, instrumentsFrom, type Term } from './model-terms.ts';
import type { Company, Instrument, Rule } from './story.ts';

/** Whether a rule permits acts under a power of attorney. */
export const isGranted = (record: Company, rule: Rule): boolean =>
  !rule.for &&
  Boolean(rule.signers ?? rule.template ?? rule.addsSigners) &&
  instrumentsFrom(record, rule.instrument)[0]?.kind === 'procuracao';

export const papersOf = (record: Company, grant: Term): Instrument[] =>
  chainOf(grant)
    .flatMap(({ instrument }) => instrumentsFrom(record, instrument))
    .filter(({ kind }) => kind === 'procuracao');

export const allowsAct = (
  { powers: acts, upTo = Infinity }: Instrument,
  { power, amount = 0 }: Act,
): boolean => (acts?.includes(power) ?? true) && amount <= upTo;

/** For the prohibitions that bind a grant's holder: true for a fact that lifts one, false if one stands. */
export const barsOf = (record: Company, grant: Term, act: Act): (boolean | undefined)[] =>
  record.rules
    .filter(
      (rule) => applies(rule, act) && papersOf(record, grant).some(({ key }) => key === rule.instrument),
    )
    .filter((rule) => rule.binds)
    .flatMap((rule) => rule.unless?.map((fact) => factOf(record, fact, act)) ?? [false]);

/** Whether an option asks for all or most directors while a president is in office who may be one of them. */
export const awaitsTitle = (people: Term[], { roles }: Option): boolean => {
  const isDirector = ({ who, ends }: Term): boolean =>
    people.some((one) => one.who === who && plain(one.role) === 'diretor' && one.ends >= ends);
  return (
    typeof roles['diretor'] === 'string' &&
    !roles['presidente'] &&
    people.some((one) => one.role === 'presidente' && one.isInOffice && !isDirector(one))
  );
};

/** Whether a grant's powers of attorney have rules, and none of them is for this act. */
export const lacksRule = (record: Company, grant: Term, act: Act): boolean =>
  papersOf(record, grant).some(({ key }) => {
    const own = record.rules.filter((rule) => rule.instrument === key && isGranted(record, rule));
    return own.length > 0 && !own.some((rule) => applies(rule, act));
  });
