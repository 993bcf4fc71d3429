/** The reference model of "Powers of attorney" and "Special clauses" in docs/reference/decision-rules.md. */
import { powers } from './dice.ts';
import { type Act, applies, board, covers, factOf, type Option, optionsOf, plain } from './model-rules.ts';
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
    .filter((rule) => rule.binds && applies(rule, act))
    .filter((rule) => papersOf(record, grant).some(({ key }) => key === rule.instrument))
    .flatMap(({ unless }) => unless?.map((fact) => factOf(record, fact, act)) ?? [false]);

export const mayBind =
  (record: Company) =>
  (rule: Rule, other: Rule): boolean =>
    rule.prevails !== false && (!isGranted(record, rule) || rule.instrument === other.instrument);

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

/** One amount in each range, and one act of each kind, that generated rules can tell apart. */
const amounts = [50, 150, 250, 350];
const kinds = [...powers, 'other'].flatMap((power) =>
  ['bankline', 'mobile', 'other'].flatMap((channel) =>
    ['giro', undefined].map((product) => ({ power, channel, product }) as Act),
  ),
);

/** A rule, or the part of a template that has the same signers throughout. */
type Clause = { rule: Rule; options: Option[]; kinds: Act[]; amounts: number[] };

const clausesOf = (rule: Rule): Clause[] => {
  const timeless = { ...rule, from: -Infinity, until: Infinity };
  const acts = kinds
    .flatMap((kind) => amounts.map((amount) => ({ ...kind, amount, kind })))
    .filter((act) => applies(timeless, act));
  return [...Map.groupBy(acts, (act) => JSON.stringify(optionsOf(rule, act))).values()].map((same) => ({
    rule,
    options: same.slice(0, 1).flatMap((act) => optionsOf(rule, act)),
    kinds: [...new Set(same.map(({ kind }) => kind))],
    amounts: [...new Set(same.map(({ amount }) => amount))],
  }));
};

const isPart = <T>(part: T[] = [], whole: T[] = []): boolean => part.every((one) => whole.includes(one));
const isSmaller = <T>(part: T[], whole: T[]): boolean => isPart(part, whole) && part.length < whole.length;

type Asked = Option['roles'][string] | undefined;

const isEnough = (own: Asked, other: Asked): boolean => {
  if (own === undefined || other === 1) return own !== undefined;
  if (typeof own === 'object' && typeof other === 'object') return isEnough(own.weight, other.weight);
  return own === other || (own === 'all' && typeof other !== 'object') || Number(own) > Number(other);
};

/** The board is the directors with their president, so a clause that counts the board counts directors. */
const askedOf = ({ roles }: Option, role: string): Asked =>
  roles[role] ?? (role === 'diretor' ? roles[board] : undefined);

const satisfies = (own: Option, other: Option): boolean =>
  !other.notTogether &&
  (!other.excludesRequester || own.excludesRequester === true) &&
  isPart(other.needs, own.needs) &&
  isPart(other.mandatory, own.mandatory) &&
  Object.entries(other.roles).every(([role, count]) => isEnough(askedOf(own, role), count));

const asksMore = (own: Option, other: Option): boolean =>
  satisfies(own, other) &&
  Object.entries(other.roles).some(
    ([role, count]) => JSON.stringify(count) !== JSON.stringify(askedOf(own, role)),
  );

const prevailsUnmarked = (rule: Rule, siblings: Rule[], act: Act): boolean => {
  const own = clausesOf(rule).find(
    ({ options }) => JSON.stringify(options) === JSON.stringify(optionsOf(rule, act)),
  );
  if (!own) return false;

  const general = siblings
    .filter((other) =>
      [rule, other].every((one) => covers(one, Math.max(rule.from ?? -Infinity, other.from ?? -Infinity))),
    )
    .flatMap(clausesOf)
    .filter(
      (other) => isPart(own.kinds, other.kinds) && own.amounts.some((one) => other.amounts.includes(one)),
    )
    .filter((other) => own.options.every((one) => other.options.some((wider) => satisfies(one, wider))));
  return (
    isPart(
      own.amounts,
      general.flatMap((other) => other.amounts),
    ) &&
    general.some((other) => applies(other.rule, act)) &&
    general.some(
      (other) =>
        (isSmaller(own.kinds, other.kinds) || isSmaller(own.amounts, other.amounts)) &&
        own.options.some((one) => other.options.some((wider) => asksMore(one, wider))),
    )
  );
};

/** Returns the rules that prevail for an act. */
export const prevailingAmong = (rules: Rule[], act: Act): Rule[] => {
  const permitting = rules.filter((rule) => (rule.signers ?? rule.template) && rule.prevails !== false);
  return permitting.filter((rule) => {
    const siblings = permitting.filter((other) => other !== rule && other.instrument === rule.instrument);
    return (
      applies(rule, act) && (rule.prevails ?? (siblings.length > 0 && prevailsUnmarked(rule, siblings, act)))
    );
  });
};

/** Returns the options that no rule displaces. Those that prevail also need the facts of the displaced rules. */
export const remainingOptions = (options: Option[], prevailing: Rule[]): Option[] =>
  options.flatMap((option) => {
    const isSibling = (rule: Rule): boolean => rule.instrument === option.rule.instrument;
    if (!prevailing.includes(option.rule)) return prevailing.some(isSibling) ? [] : [option];

    const binding = options
      .filter(({ rule }) => isSibling(rule) && rule.prevails !== false)
      .flatMap(({ rule, needs }) =>
        needs.filter((fact) => options.every((one) => one.rule !== rule || one.needs.includes(fact))),
      );
    return [{ ...option, needs: [...option.needs, ...binding] }];
  });
