import type { Alternative, Requirement, Rule } from '../../contract.ts';
import { NOBODY } from '../prepare.ts';
import type { Alternative as Places } from '../rules.ts';
import type { MembershipStanding, Repaired, Standing } from './standing.ts';
import { instrumentStatus, NOTHING_REPAIRED, statusOf } from './standing.ts';
import type { Budget, Slot } from './weights.ts';
import { weightCombinations } from './weights.ts';

/**
 * The assumptions of a search: whether uncertain people count as eligible, whether missing facts hold (see
 * "5. Satisfying an alternative" in `docs/reference/quorum-contract.md`), and which repairs count as done.
 */
export type Reading = { readonly people: boolean; readonly facts: boolean; readonly repaired: Repaired };

export const STRICT: Reading = { people: false, facts: false, repaired: NOTHING_REPAIRED };

/**
 * A party's alternatives reduced to plain requirements (slots) on natural persons, as the search needs them.
 * An alternative with weights or companies expands into several variants, any of which suffices; `origin`
 * maps each variant to its alternative.
 */
export type Arranged = {
  readonly places: readonly Places[];
  readonly origin: readonly number[];
  /**
   * False if the limit was reached while expanding alternatives into variants for weights and companies, so a
   * coalition may exist even if none is found.
   */
  readonly isWhole: boolean;
};

/**
 * Maximum number of variants into which one search expands the rules' alternatives. A variant is one choice of
 * the shareholders who reach a required weight, and of the representatives who sign for a member company.
 */
const MAX_EXPANSIONS = 5_000;

/** An alternative of a fully interpreted permitting rule, with that rule. */
export type Candidate = { readonly rule: Rule; readonly alternative: Alternative };

export const candidatesOf = ({ rules }: Standing, party: string | undefined): Candidate[] =>
  rules.flatMap((rule) =>
    rule.for === party && rule.effect !== 'forbid'
      ? (rule.alternatives ?? []).map((alternative) => ({ rule, alternative }))
      : [],
  );

/**
 * Returns the state of a forbidding rule: `lifted` by its `unless` facts, in force (`applies`), not
 * interpreted (`unread`), or `open` until a missing fact is on record.
 */
export const prohibitionOf = (
  standing: Standing,
  { unless = [], coverage }: Rule,
  reading: Reading,
): 'lifted' | 'applies' | 'unread' | 'open' => {
  const facts = unless.map((fact) => factHolds(standing, fact, reading));
  if (facts.length > 0 && facts.every((holds) => holds === true)) return 'lifted';
  if (coverage === 'unknown') return 'unread';
  return facts.length === 0 || facts.includes(false) ? 'applies' : 'open';
};

export const factHolds = ({ facts }: Standing, id: string, reading: Reading): boolean | null => {
  const known = facts.get(id);
  if (!known) throw new TypeError(`expected the id of a fact of the input, found "${id}"`);
  return known.fact.holds ?? (reading.facts || reading.repaired.has(known.repair) ? true : null);
};

/**
 * Whether a person or membership with this status counts towards a requirement, under the assumptions in
 * `reading`.
 */
export const isUsable = (status: 'eligible' | 'uncertain' | 'blocked', reading: Reading): boolean =>
  status === 'eligible' || (status === 'uncertain' && reading.people);

/**
 * Returns the registered members that a requirement counts, and the number of people or the weight that it
 * needs.
 */
export const readRequirement = (
  standing: Standing,
  { group, min, by }: Requirement,
  { mandatory = [], mandatoryCounts }: Alternative,
  reading: Reading,
): { members: MembershipStanding[]; size: number; need: number } => {
  const members = (standing.groups.get(group) ?? []).filter(
    (one) =>
      (mandatoryCounts || !mandatory.includes(one.person)) &&
      instrumentStatus(standing, one, reading.repaired) !== undefined,
  );
  const size = by === 'weight' ? members.reduce((sum, { weight }) => sum + weight, 0) : members.length;
  const need = typeof min === 'number' ? min : Math.max(1, min === 'all' ? size : Math.floor(size / 2) + 1);
  return { members, size, need };
};

type Draft = {
  readonly slots: readonly Slot[];
  readonly mandatory: readonly string[];
  readonly notTogether: readonly string[];
  readonly excludesRequester: boolean;
  /** Companies already used as signers, so that none signs twice. */
  readonly signing: readonly string[];
};

const EMPTY: Draft = { slots: [], mandatory: [], notTogether: [], excludesRequester: false, signing: [] };

type Context = {
  readonly standing: Standing;
  readonly reading: Reading;
  readonly budget: Budget;
  readonly isCompany: (id: string) => boolean;
  readonly usable: (person: string) => boolean;
  readonly waysOf: Map<string, readonly Draft[]>;
};

/** Expands alternatives into slots for natural persons. @param rankOf the rank of each natural person. */
export const arrange = (
  standing: Standing,
  candidates: readonly Candidate[],
  reading: Reading,
  rankOf: ReadonlyMap<string, number>,
): Arranged => {
  const budget = { left: MAX_EXPANSIONS };
  const { people, input } = standing;
  const context: Context = {
    standing,
    reading,
    budget,
    isCompany: (id) => people.get(id)?.person.company === true,
    usable: (id) => isUsable(statusOf(people.get(id)?.hindrances ?? [], reading.repaired), reading),
    waysOf: new Map(),
  };
  const ranksByMembers = new Map<readonly string[], number[]>();
  const ranksOf = (members: readonly string[]): number[] => {
    const known = ranksByMembers.get(members) ?? members.map((id) => rankOf.get(id) ?? NOBODY);
    ranksByMembers.set(members, known);
    return known;
  };
  const requester = input.requester === undefined ? NOBODY : (rankOf.get(input.requester) ?? NOBODY);
  const places: Places[] = [];
  const origin: number[] = [];
  candidates.forEach(({ rule, alternative }, index) => {
    for (const draft of begin(context, alternative).flatMap((one) => resolveCompanies(context, one))) {
      origin.push(index);
      places.push({
        rule,
        id: alternative.id,
        requires: draft.slots.map(({ members, need }) => ({
          group: '',
          members: ranksOf(members),
          need,
          isNumber: true,
        })),
        distinct: alternative.counting !== 'cumulative',
        mandatory: ranksOf(draft.mandatory),
        notTogether: ranksOf(draft.notTogether),
        excluded: draft.excludesRequester ? requester : NOBODY,
        possible: true,
      });
    }
  });
  return { places, origin, isWhole: budget.left > 0 };
};

/**
 * Returns the ways to fill an alternative's requirements, before signing companies are replaced by their own
 * representatives. Empty if it cannot be filled.
 */
const begin = (context: Context, alternative: Alternative): Draft[] => {
  const { standing, reading, budget, usable } = context;
  const { needs = [], mandatory = [], mandatoryCounts = false, requires = [] } = alternative;
  if (needs.some((fact) => factHolds(standing, fact, reading) !== true) || !mandatory.every(usable))
    return [];
  let ways: Slot[][] = [mandatoryCounts ? [] : mandatory.map((person) => ({ members: [person], need: 1 }))];
  for (const requirement of requires) {
    const { members, need } = readRequirement(standing, requirement, alternative, reading);
    const present = members.filter(
      (one) =>
        usable(one.person) &&
        isUsable(instrumentStatus(standing, one, reading.repaired) ?? 'blocked', reading),
    );
    const own =
      requirement.by === 'weight'
        ? weightCombinations(present, need, budget)
        : present.length < need
          ? []
          : [[{ members: present.map(({ person }) => person), need }]];
    budget.left -= ways.length * own.length;
    if (budget.left <= 0) return [];
    ways = ways.flatMap((before) => own.map((more) => [...before, ...more]));
  }
  return ways.map((slots) => ({
    slots,
    mandatory: mandatoryCounts ? mandatory : [],
    notTogether: (alternative.notTogether ?? []).flat(),
    excludesRequester: alternative.excludesRequester ?? false,
    signing: [],
  }));
};

/**
 * Replaces the companies in a partly expanded alternative (draft). Each company either signs, which adds the
 * requirements of its own representatives, or is left out.
 */
const resolveCompanies = (context: Context, first: Draft): Draft[] => {
  const resolved: Draft[] = [];
  const open = [first];
  for (let draft = open.pop(); draft && context.budget.left > 0; draft = open.pop()) {
    context.budget.left -= 1;
    if (draft.slots.some(({ members, need }) => members.length < need)) continue;
    const at = draft.slots.findIndex(({ members }) => members.some(context.isCompany));
    const slot = draft.slots[at];
    const company = slot?.members.find(context.isCompany);
    if (!slot || company === undefined) {
      resolved.push(draft);
      continue;
    }
    const others = slot.members.filter((one) => one !== company);
    open.push({ ...draft, slots: draft.slots.with(at, { ...slot, members: others }) });
    const rest = draft.slots.with(at, { members: others, need: slot.need - 1 });
    for (const way of waysOf(context, company)) open.push(join({ ...draft, slots: rest }, way, company));
  }
  return resolved;
};

const join = (draft: Draft, way: Draft, company: string): Draft => {
  const signing = [...draft.signing, company];
  return {
    slots: [...draft.slots, ...way.slots]
      .filter(({ need }) => need > 0)
      .map((slot) =>
        slot.members.some((one) => signing.includes(one))
          ? { ...slot, members: slot.members.filter((one) => !signing.includes(one)) }
          : slot,
      ),
    mandatory: [...new Set([...draft.mandatory, ...way.mandatory])],
    notTogether: [...draft.notTogether, ...way.notTogether],
    excludesRequester: draft.excludesRequester || way.excludesRequester,
    signing,
  };
};

/**
 * Returns the ways in which a representing company can sign. If the search assumes that uncertain people are
 * eligible, an uninterpreted permitting rule lets the company sign without any representative.
 */
const waysOf = (context: Context, company: string): readonly Draft[] => {
  const known = context.waysOf.get(company);
  if (known) return known;
  const { standing, reading } = context;
  const rules = standing.rules.filter((rule) => rule.for === company);
  const isBarred = rules
    .filter(({ effect }) => effect === 'forbid')
    .map((rule) => prohibitionOf(standing, rule, reading))
    .some((state) => state === 'applies' || state === 'open' || (state === 'unread' && !reading.people));
  const isUnread = rules.some(({ effect, coverage }) => effect !== 'forbid' && coverage === 'unknown');
  const ways = isBarred
    ? []
    : [
        ...(isUnread && reading.people ? [EMPTY] : []),
        ...candidatesOf(standing, company).flatMap(({ alternative }) => begin(context, alternative)),
      ];
  context.waysOf.set(company, ways);
  return ways;
};
