/** The reference model of "How a record is read" and "Powers of attorney" in docs/reference/decision-rules.md. */
import { powers } from './dice.ts';
import { type Act, applies, board, factOf, type Option, optionsOf, plain } from './model-rules.ts';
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

/** For the prohibitions and approvals that bind a grant's holder: true for a fact that lifts one, false if one stands. */
export const barsOf = (record: Company, grant: Term, act: Act): (boolean | undefined)[] =>
  record.rules
    .filter(
      (rule) => applies(rule, act) && papersOf(record, grant).some(({ key }) => key === rule.instrument),
    )
    .flatMap((rule) => {
      const facts = rule.binds ? rule.unless : bindingFactsOf(record, record.rules, rule, act);
      return facts?.map((fact) => factOf(record, fact, act)) ?? [false];
    });

/** The rules with signers of the same by-laws, or of the same power of attorney, as a rule. */
export const familyOf = (record: Company, stated: Rule[], rule: Rule): Rule[] => {
  const paperOf = (one: Rule) => (isGranted(record, one) ? one.instrument : undefined);
  return stated.filter((other) => (other.signers ?? other.template) && paperOf(other) === paperOf(rule));
};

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

/** A rule for one of its powers, or the part of a template that has the same signers throughout. */
type Clause = { rule: Rule; options: Option[]; facts: string[]; kinds: Act[]; amounts: number[] };

const knownClauses = new WeakMap<Rule, Clause[]>();

const clausesOf = (rule: Rule): Clause[] => {
  const timeless = { ...rule, from: -Infinity, until: Infinity };
  const partOf = (act: Act): string =>
    JSON.stringify([optionsOf(rule, act), isGeneral(rule, act) || act.power]);
  const acts = (): (Act & { amount: number; kind: Act })[] =>
    kinds
      .flatMap((kind) => amounts.map((amount) => ({ ...kind, amount, kind })))
      .filter((act) => applies(timeless, act));

  const clauses =
    knownClauses.get(rule) ??
    [...Map.groupBy(acts(), partOf).values()].map((same) => {
      const options = same.slice(0, 1).flatMap((act) => optionsOf(rule, act));
      const facts = (options[0]?.needs ?? []).filter((fact) =>
        options.every(({ needs }) => needs.includes(fact)),
      );
      return {
        rule,
        facts,
        options: options.map((one) => ({ ...one, needs: one.needs.filter((fact) => !facts.includes(fact)) })),
        kinds: [...new Set(same.map(({ kind }) => kind))],
        amounts: [...new Set(same.map(({ amount }) => amount))],
      };
    });
  knownClauses.set(rule, clauses);
  return clauses;
};

const isGeneral = (rule: Rule, { power }: Act): boolean =>
  rule.power === '*' && !rule.with?.excecoes?.includes(power);

const clauseFor = (rule: Rule, { power, amount = 0 }: Act): Clause | undefined =>
  clausesOf(rule).find(
    (one) =>
      one.kinds.some((kind) => kind.power === (powers.includes(power) ? power : 'other')) &&
      one.amounts.includes(amounts.find((sample) => amount <= sample + 50) ?? 350),
  );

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
  isPart(other.notTogether?.map(String), own.notTogether?.map(String)) &&
  (!other.excludesRequester || own.excludesRequester === true) &&
  isPart(other.needs, own.needs) &&
  isPart(other.mandatory, own.mandatory) &&
  Object.entries(other.roles).every(([role, count]) => isEnough(askedOf(own, role), count));

const asksMore = (own: Option, other: Option): boolean =>
  satisfies(own, other) &&
  Object.entries(other.roles).some(
    ([role, count]) => JSON.stringify(count) !== JSON.stringify(askedOf(own, role)),
  );

const admits = (general: Clause, own: Clause): boolean =>
  own.options.every((one) => general.options.some((wider) => satisfies(one, wider)));
/** Directors fill the seats of the board. */
const withDirectors = ({ roles: { [board]: seats, ...roles }, ...option }: Option): Option => ({
  ...option,
  roles: seats === undefined ? roles : { ...roles, diretor: seats },
});
const admitsSome = (general: Clause, own: Clause): boolean =>
  own.options.some((one) => general.options.some((wider) => satisfies(one, withDirectors(wider))));
const share = <T>(one: T[], other: T[]): boolean => one.some((item) => other.includes(item));

const daysOf = ({ rule: { from = -Infinity, until = Infinity } }: Clause) => ({ from, until });

const shareDay = (own: Clause, other: Clause): boolean => {
  const [one, two] = [daysOf(own), daysOf(other)];
  return Math.max(one.from, two.from) <= Math.min(one.until, two.until);
};

/** The other clauses of a family that are in force on some day together with `own`, apart from mere additions. */
const othersOf = (own: Clause, family: Rule[]): Clause[] =>
  family
    .filter(({ prevails }) => prevails !== false)
    .flatMap(clausesOf)
    .filter((other) => other !== own && shareDay(own, other));

const reachToday = (clauses: Clause[]): boolean =>
  clauses.some((one) => daysOf(one).from <= 0) && clauses.some((one) => daysOf(one).until >= 0);

/**
 * Says whether a rule that applies is a special clause: `exclusive` if only its own signers meet it, and `shared` if the
 * other rules of the by-laws do too.
 */
export const specialClauseOf = (
  record: Company,
  stated: Rule[],
  rule: Rule,
  act: Act,
): 'exclusive' | 'shared' | undefined => {
  const own = clauseFor(rule, act);
  if (!own || own.options.length === 0 || rule.prevails === false) return undefined;
  if (rule.prevails) return 'exclusive';

  const others = othersOf(own, familyOf(record, stated, rule));
  const general = others.filter(
    (other) =>
      other.rule !== rule &&
      isPart(own.kinds, other.kinds) &&
      share(own.amounts, other.amounts) &&
      admits(other, own),
  );
  const isStricter = general.some(
    (other) =>
      (isSmaller(own.kinds, other.kinds) || isSmaller(own.amounts, other.amounts)) &&
      own.options.some((one) => other.options.some((wider) => asksMore(one, wider))),
  );
  if (
    isStricter &&
    isPart(
      own.amounts,
      general.flatMap((other) => other.amounts),
    )
  )
    return reachToday(general) ? 'exclusive' : undefined;

  const excepts = ({ rule: { exceptPowers, with: given }, ...other }: Clause): boolean =>
    !isGeneral(rule, act) &&
    [...(exceptPowers ?? []), ...(given?.excecoes ?? [])].includes(act.power) &&
    share(own.amounts, other.amounts) &&
    other.kinds.some(
      (kind) =>
        kind.power === 'other' &&
        own.kinds.some((one) => one.channel === kind.channel && one.product === kind.product),
    );
  const isLower = (other: Clause): boolean =>
    share(own.kinds, other.kinds) && Math.min(...other.amounts) < Math.min(...own.amounts);
  const laxer = others.filter((other) => (isLower(other) || excepts(other)) && !admits(own, other));
  return !isGranted(record, rule) && reachToday(laxer) ? 'shared' : undefined;
};

/** Whether a rule of a power of attorney names the act, itself or through its instrument, and so may replace a clause. */
export const namesAct = (record: Company, rule: Rule, act: Act): boolean => {
  const [paper, ...above] = instrumentsFrom(record, rule.instrument);
  const isOriginal = isGranted(record, rule) && above.every(({ kind }) => kind !== 'procuracao');
  return isOriginal && (!isGeneral(rule, act) || paper?.powers?.includes(act.power) === true);
};

const headsOf = ({ options }: Clause): number =>
  Math.min(
    ...options.map(({ mandatory = [], roles }) =>
      Object.values(roles).reduce<number>(
        (sum, count) => sum + (typeof count === 'number' ? count : 2.5),
        mandatory.length,
      ),
    ),
  );

/** Whether a clause only names some of the people whom another admits, such as the president among the directors. */
const namesSomeOf = (record: Company, own: Clause, other: Clause): boolean =>
  own.options.some(({ mandatory = [], roles }) => {
    const headsIn = (role: string): number =>
      mandatory.filter((who) => record.people.some((one) => one.who === who && plain(one.role) === role))
        .length +
      [role, ...(role === 'diretor' ? ['presidente'] : [])]
        .map((name) => roles[name] ?? 0)
        .reduce<number>((sum, count) => sum + (typeof count === 'number' ? count : 1), 0);
    return other.options.some(
      (wanted) =>
        isPart(wanted.mandatory, mandatory) &&
        Object.entries(wanted.roles).every(
          ([role, count]) => typeof count === 'number' && headsIn(role) >= count,
        ),
    );
  });

/** Returns the clauses beside which `own` is an easier or substitute way, wherever both apply. */
const harderThan = (record: Company, stated: Rule[], own: Clause, act: Act): Clause[] => {
  const { rule } = own;
  const others = othersOf(own, familyOf(record, stated, rule)).filter(
    (other) => !isPart(own.facts, other.facts),
  );
  const [least, most] = [Math.min(...own.amounts), Math.max(...own.amounts)];
  const isRepeated = others.some((other) => {
    const top = Math.max(...other.amounts);
    return isPart(own.kinds, other.kinds) && (top >= most || top < least) && admitsSome(other, own);
  });
  if (rule.prevails || isRepeated) return [];

  const isEasierBeside = (other: Clause): boolean => {
    const isAsWide =
      (isGeneral(other.rule, act) || !isGeneral(rule, act)) &&
      isPart(rule.channels ?? ['any'], other.rule.channels ?? rule.channels ?? ['any']) &&
      isPart(rule.products ?? ['any'], other.rule.products ?? rule.products ?? ['any']);
    if (!isAsWide || admitsSome(other, own) || namesSomeOf(record, own, other)) return false;
    const countsShare = own.options.every(({ roles }) =>
      Object.values(roles).some((count) => typeof count !== 'number'),
    );
    if (least > Math.min(...other.amounts) || countsShare) return admits(own, other);
    return isGeneral(rule, act) === isGeneral(other.rule, act) || headsOf(own) <= headsOf(other);
  };
  return others.filter(isEasierBeside);
};

/** Returns the facts of a rule that applies, if they bind whoever signs: the whole company, or its paper's holders. */
export const bindingFactsOf = (record: Company, stated: Rule[], rule: Rule, act: Act): string[] => {
  const own = clauseFor(rule, act);
  if (!own || rule.prevails === false) return [];

  const isBeside = (other: Clause) => applies(other.rule, act) && clauseFor(other.rule, act) === other;
  return harderThan(record, stated, own, act).some(isBeside) ? [] : own.facts;
};

/** Whether a rule's facts bind, for some order, a permission that does not ask for them itself. */
export const bindsOthers = (record: Company, stated: Rule[], rule: Rule, act: Act): boolean => {
  const own = clauseFor(rule, act);
  if (!own) return false;

  const harder = harderThan(record, stated, own, act);
  return stated
    .filter(({ forbid }) => !forbid)
    .flatMap(clausesOf)
    .filter((other) => !harder.includes(other) && !isPart(own.facts, other.facts))
    .some(
      (other) => share(own.kinds, other.kinds) && share(own.amounts, other.amounts) && shareDay(own, other),
    );
};

/** Whether a grant's powers of attorney have rules, and none of them is for this act. */
export const lacksRule = (record: Company, grant: Term, act: Act): boolean =>
  papersOf(record, grant).some(({ key }) => {
    const own = record.rules.filter((rule) => rule.instrument === key && isGranted(record, rule));
    return own.length > 0 && !own.some((rule) => applies(rule, act));
  });
