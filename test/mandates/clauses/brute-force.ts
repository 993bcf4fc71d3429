import type {
  Company,
  Instrument,
  MandateRule,
  Representative,
  Signers,
} from '../../../src/mandates/model/schema.ts';

/**
 * Decides from the manual alone whether a set of people certainly binds a company, by trying every assignment. It shares
 * no code with the product, and reads only what `random-company.ts` writes.
 */

export type Order = { power: string; reais: number | null; day: string; facts: readonly string[] };
type Dated = { from?: string; until?: string; issued?: string };

const isCurrent = ({ issued = '', from = issued, until = '9' }: Dated, day: string) =>
  from <= day && day <= until;
const isWithin = ({ upTo }: { upTo?: string }, { reais }: Order) => (reais ?? 0) <= Number(upTo ?? Infinity);
const hold = (facts: readonly string[] | undefined, order: Order) =>
  (facts ?? []).every((fact) => order.facts.includes(fact));
const actsOf = ({ power }: Order) =>
  power === 'issue_credit_note' ? [power, 'sign_credit_contract'] : [power];
const sum = (entries: Representative[]) => entries.reduce((total, { weight = 0 }) => total + weight, 0);

export const subsetsOf = <T>(items: readonly T[]): T[][] =>
  items.reduce<T[][]>((sets, item) => sets.concat(sets.map((set) => [...set, item])), [[]]);

const covers = (rule: MandateRule, order: Order): boolean => {
  const names = (act: string) =>
    rule.power === '*' ? !rule.exceptPowers?.includes(act) : [rule.power].flat().includes(act);
  const isForAct = rule.allow
    ? (rule.power === '*' ? actsOf(order) : [order.power]).every(names)
    : actsOf(order).some(names);
  const isInBand =
    order.reais === null
      ? !rule.above && !rule.upTo
      : order.reais > Number(rule.above ?? -1) && isWithin(rule, order);
  return isForAct && isInBand && isCurrent(rule, order.day);
};

const has = ({ role, title }: Representative, name: string) => [title, ...role.split('-')].includes(name);

/**
 * Returns the shares that partners hold on `day` (`held`), and the company's total shares (`capital`). The total comes
 * from the latest legal document that states one, and is raised if the partners have together held more since then.
 */
const capitalOn = (
  { people = [], instruments = [] }: Company,
  day: string,
): { capital: number; held: number } => {
  const { issued = '', capital = 0 } =
    instruments.findLast((one) => one.capital && isCurrent(one, day)) ?? {};
  const heldOn = (when: string) => sum(people.filter((entry) => isCurrent(entry, when)));
  const days = [issued, ...people.map(({ from = '' }) => from)].filter((one) => issued <= one && one <= day);
  return { capital: Math.max(capital, ...days.map(heldOn)), held: heldOn(day) };
};

/**
 * `pens` lists each set of people who can sign for the holding company. `used` lists the people already counted for
 * another role.
 */
type Seating = { pens?: string[][]; used?: string[] };

/** Returns a function that says whether the `present` people include all the signers that a rule alternative needs. */
const fillerOf = (company: Company, grantOf: (entry: Representative) => Representative) => {
  const { people = [] } = company;

  const fill = (
    { roles = {}, mandatory = [] }: Signers,
    present: Representative[],
    day: string,
    { pens = [], used = [] }: Seating = {},
  ): boolean => {
    const [[role, count] = [], ...rest] = Object.entries(roles);
    if (!mandatory.every((cpf) => present.some((entry) => entry.cpf === cpf))) return false;
    if (!role || !count) return true;

    // While some shares have no recorded holder, former partners stay in the head count for "all" or "majority", so a
    // departure does not lower the number of signers needed. Former officers are not counted.
    const { capital, held } = capitalOn(company, day);
    const stillCounts = ({ until = day }: Representative) =>
      role === 'sócio' && until < day && held < capital;
    const size = people.filter(
      (entry) => has(entry, role) && (isCurrent(entry, day) || stillCounts(entry)),
    ).length;
    const isEnough = (set: Representative[]): boolean => {
      if (typeof count === 'object')
        return count.weight === '2/3' ? sum(set) * 3 >= capital * 2 : sum(set) * 2 > capital;
      const heads = new Set(set.map((entry) => grantOf(entry).name)).size;
      return count === 'majority' ? heads * 2 > size : heads >= (count === 'all' ? size : count);
    };

    const before = [
      ...used,
      ...present.filter(({ cpf = '' }) => mandatory.includes(cpf)).map(({ name }) => name),
    ];
    const free = present.filter(
      (entry) => has(grantOf(entry), role) && !before.includes(grantOf(entry).name),
    );

    return subsetsOf(free)
      .filter((set) => set.length > 0 && isEnough(set))
      .some((set) => {
        const seated = [...before, ...set.map((entry) => grantOf(entry).name)];
        // A fixed number, such as "2 partners", needs different people. For "all", "majority" or a share of the
        // capital, one person may count both as a partner and as the holding company's signer.
        const barred = typeof count === 'number' ? seated : before;
        return (set.some(({ cnpj }) => cnpj) ? pens : [[]])
          .filter((pen) => !pen.some((name) => barred.includes(name)))
          .some((pen) =>
            fill({ roles: Object.fromEntries(rest) }, present, day, { pens, used: [...seated, ...pen] }),
          );
      });
  };
  return fill;
};

/**
 * Returns the subsets of `names` that satisfy a holding company's `allow` rules. Returns none if `names` together
 * cannot sign for the holding under all of its rules.
 */
const pensOf = (holding: Company, order: Order, names: readonly string[]): string[][] => {
  const unrestricted = { ...holding, rules: holding.rules?.filter(({ allow }) => allow) };
  const officers = names.filter((name) => holding.people?.some((entry) => entry.name === name));
  return signs(holding, order, names)
    ? subsetsOf(officers).filter((pen) => signs(unrestricted, order, pen))
    : [];
};

export const signs = (
  company: Company,
  order: Order,
  names: readonly string[],
  holding?: Company,
): boolean => {
  const { people = [], rules = [], instruments = [] } = company;
  const chainOf = (entry: Representative): Representative[] => [
    entry,
    ...people.filter(({ cpf }) => entry.delegatedBy && cpf === entry.delegatedBy.cpf),
  ];
  const grantOf = (entry: Representative) => chainOf(entry).at(-1) ?? entry;
  const papersOf = (entry: Representative) =>
    instruments.filter(({ id }) => chainOf(entry).some(({ instrument }) => instrument === id));
  const fill = fillerOf(company, grantOf);

  const alternativesOf = (rule: MandateRule) => (rule.allow ?? rule.require ?? []) as Signers[];
  const isSuspended = ({ suspended }: Representative) =>
    actsOf(order).some((act) => [suspended].flat().includes(act));
  const grantorsOf = ({ grantedBy = [] }: Instrument) =>
    people.filter(
      (entry) => !entry.instrument && grantedBy.includes(entry.cpf ?? '') && isWithin(entry, order),
    );

  const wasGranted = (paper: Instrument, day = paper.issued ?? ''): boolean => {
    const granting = { ...order, power: 'grant_power_of_attorney', reais: null, day };
    const bans = rules.filter(
      (rule) => rule.forbid && !rule.instrument && !rule.unless && rule.power !== '*',
    );
    if (bans.some((rule) => covers(rule, granting))) return false;

    const rulesFor = (reais: number | null) =>
      rules.filter((rule) => !rule.instrument && !rule.forbid && covers(rule, { ...granting, reais }));
    const judging = [null, 0.01].map(rulesFor).find(({ length }) => length > 0);
    if (!paper.grantedBy || !judging) return true;

    const met = judging.filter(
      (rule) => rule.unless || alternativesOf(rule).some((one) => fill(one, grantorsOf(paper), day)),
    );
    return met.some(({ allow }) => allow) && judging.every((rule) => rule.allow || met.includes(rule));
  };

  const isMet = (rule: MandateRule, present: Representative[]): boolean => {
    const delegating = rule.delegable ? present.flatMap(papersOf).filter(({ powers }) => powers) : [];
    const byGrantors = (one: Signers, paper: Instrument) =>
      fill(
        one,
        grantorsOf(paper).filter((entry) => !isSuspended(entry)),
        paper.issued ?? '',
      );
    const open = alternativesOf(rule).filter(({ needs }) => hold(needs, order) && hold(rule.needs, order));
    // A holding company that only consents to the act is judged by its general rules, not by those for this power.
    // Asking for the power `consent`, which no rule names, selects only those general rules.
    const consents = rule.require && people.some(({ onlyConsents }) => onlyConsents);
    const pens = holding ? pensOf(holding, consents ? { ...order, power: 'consent' } : order, names) : [];
    const isLifted = rule.unless !== undefined && hold(rule.unless, order);
    return (
      isLifted ||
      open.some(
        (one) =>
          fill(one, present, order.day, { pens }) || delegating.some((paper) => byGrantors(one, paper)),
      )
    );
  };

  const applying = rules.filter((rule) => covers(rule, order));
  const obey = (present: Representative[], instrument?: string) =>
    applying.every((rule) => rule.allow || rule.instrument !== instrument || isMet(rule, present));
  const counted = (present: Representative[]): Representative[] => {
    const kept = present.filter((entry) => papersOf(entry).every(({ id }) => obey(present, id)));
    return kept.length === present.length ? kept : counted(kept);
  };

  const forbidsSubDelegation = ({ id, until = '9' }: Instrument) =>
    rules.some(
      ({ forbid, instrument, power, from = '' }) =>
        forbid && instrument === id && power.includes('grant_power_of_attorney') && from <= until,
    );

  const able = people
    .filter((entry) => !entry.delegatedBy || !papersOf(grantOf(entry)).some(forbidsSubDelegation))
    .filter(({ name, cnpj }) => cnpj ?? names.includes(name))
    .filter((entry) =>
      [...chainOf(entry), ...papersOf(entry)].every(
        (one) => isCurrent(one, order.day) && isWithin(one, order),
      ),
    )
    .filter((entry) => !chainOf(entry).some(isSuspended))
    .filter((entry) =>
      papersOf(entry).every((paper) => paper.powers?.includes(order.power) !== false && wasGranted(paper)),
    );
  const present = counted(able);
  return obey(present) && applying.some((rule) => rule.allow && isMet(rule, present));
};
