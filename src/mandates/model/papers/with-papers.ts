import type { Clause, Precedence, Subgroup } from '../../../partners/contract.ts';
import type { Alternative, Group, QuorumInput, Requirement, Rule } from '../../../quorum/contract.ts';
import { namesIn, ruleApplies } from '../../../quorum/quorum.ts';
import { wholeGroupOf } from './compile-papers.ts';
import { both, maxAlternatives, type Roster, rosterOf, spread, withDelegatesApart } from './seats.ts';

/**
 * The engine takes any one alternative as enough. This file rewrites a mandate's rules for one act, so that each
 * alternative also meets the clauses that prevail and the power of attorney of everybody in it.
 */

type Paper = Subgroup['papers'][number];

type Context = {
  input: QuorumInput;
  roster: Roster;
  subgroups: readonly Subgroup[];
  clauseOf: (rule: Rule) => Clause | undefined;
  papersOf: (group: string) => Paper[];
  /** The prohibitions of a power of attorney that bar its holders from this act. */
  barring: (paper: Paper) => Rule[];
};

/** Returns each set of powers of attorney that an alternative may rely on. A mandatory signer may hold several. */
const papersUsed = (
  { input, roster, papersOf }: Context,
  { requires = [], mandatory = [] }: Alternative,
): Paper[][] =>
  mandatory.reduce(
    (sets, person) => {
      const held = input.groups.filter(({ id }) => roster.inOffice(id).some((one) => one.person === person));
      const choices = [
        ...new Map(held.map(({ id }) => [JSON.stringify(papersOf(id)), papersOf(id)])).values(),
      ];
      return choices.length === 0
        ? sets
        : sets.flatMap((set) => choices.map((more) => [...set, ...more])).slice(0, maxAlternatives);
    },
    [requires.flatMap(({ group }) => papersOf(group))],
  );

/** Opens a rule to the subgroups of its roles. A rule of a power of attorney needs one of that paper's holders. */
const withSubgroups = (context: Context, rule: Rule): Rule => {
  const { roster, subgroups, papersOf } = context;
  const clause = context.clauseOf(rule);
  const isOwn = ({ id }: Paper): boolean => clause?.isGrant === true && id === clause.paper;

  const poolOf = ({ group, min }: Requirement): string[] => {
    const pool = [group, ...subgroups.filter(({ of }) => of === group).map(({ id }) => id)];
    const holders = pool.filter((id) => papersOf(id).some(isOwn));
    const heirs = subgroups
      .filter(({ inherits, papers }) => inherits?.groups.includes(group) && papers.some(isOwn))
      .filter(({ of }) => !namesIn(rule, ['group']).includes(of))
      .map(({ id }) => id);
    if (typeof min === 'number')
      return [...new Set([...(clause?.holdersOnly && holders.length > 0 ? holders : pool), ...heirs])];

    // "All" or "majority" of the attorneys means those whom this paper names.
    return holders.length > 0 ? holders : pool;
  };

  const held = subgroups.filter(({ papers }) => papers.some(isOwn)).map(({ id }) => id);
  const alternatives = rule.alternatives
    ?.flatMap((one) =>
      spread(roster, clause?.isGrant ? withDelegatesApart(roster, one, poolOf) : one, poolOf, held),
    )
    .filter((one) => !clause?.isGrant || papersUsed(context, one).flat().some(isOwn));
  return alternatives ? { ...rule, alternatives } : rule;
};

const allOf = (roster: Roster, own: readonly Alternative[], others: readonly Alternative[]): Alternative[] =>
  own
    .values()
    .flatMap((one) => others.map((other) => both(roster, one, other)))
    .take(maxAlternatives)
    .toArray();

/** Returns what remains of an applicable rule beside the prevailing clauses of its instrument. */
const underPrevailing = ({ roster, clauseOf }: Context, rule: Rule, applicable: readonly Rule[]): Rule[] => {
  const clause = clauseOf(rule);
  if (!clause) return [rule];

  const siblings = applicable.filter(
    (other) => other.for === rule.for && clauseOf(other)?.paper === clause.paper,
  );
  const clauses = [...new Set(siblings.flatMap((other) => clauseOf(other) ?? []))];
  const prevailing = clauses.filter(({ prevailsWith }) =>
    siblings.some((other) => prevailsWith.includes(statedId(other))),
  );
  if (prevailing.length === 0) return [rule];
  if (!prevailing.includes(clause)) return [];
  if (!rule.alternatives) return [rule];

  const binding = clauses.flatMap(({ binds }) => binds);
  const alternatives = prevailing
    .filter((other) => other !== clause)
    .map((other) => siblings.flatMap((one) => (clauseOf(one) === other ? (one.alternatives ?? []) : [])))
    .reduce((own, others) => allOf(roster, own, others), rule.alternatives)
    .map((one) =>
      binding.length > 0 ? { ...one, needs: [...new Set([...(one.needs ?? []), ...binding])] } : one,
    );
  return [{ ...rule, alternatives }];
};

const coversAct = (
  { powers, maxCents = Infinity }: Paper,
  { power, amountCents, openAmount }: QuorumInput['act'],
): boolean => (powers?.includes(power) ?? true) && (openAmount ? Infinity : (amountCents ?? 0)) <= maxCents;

/** Returns an alternative's seats, so that alternatives that differ only in order compare as equal. */
const seatsKey = ({ id: _, requires = [], ...rest }: Alternative): string =>
  JSON.stringify([requires.map((one) => JSON.stringify(one)).sort(), rest]);

/** Whether an alternative seats a sub-delegate by inheritance, although other rules say how that role signs. */
const isOnlyBound = ({ input, subgroups }: Context, rule: Rule, { requires = [] }: Alternative): boolean =>
  subgroups.some(
    ({ id, of, inherits }) =>
      inherits?.hasOwnRules &&
      requires.some(({ group }) => group === id) &&
      !namesIn(
        input.rules.filter((one) => one.id === rule.id),
        ['group'],
      ).includes(of),
  );

/** Returns an alternative with the facts that lift its attorneys' prohibitions, or nothing if one cannot be lifted. */
const unbarred = (
  { barring }: Context,
  alternative: Alternative,
  papers: readonly Paper[],
): Alternative[] => {
  const prohibitions = papers.flatMap(barring);
  if (prohibitions.length === 0) return [alternative];
  if (prohibitions.some(({ unless }) => !unless)) return [];

  const lifting = prohibitions.flatMap(({ unless = [] }) => unless);
  return [{ ...alternative, needs: [...new Set([...(alternative.needs ?? []), ...lifting])] }];
};

/** Adds to each alternative of a rule the co-signers and facts that its attorneys' papers demand. */
const withinPapers = (context: Context, rule: Rule, granted: ReadonlyMap<string, Alternative[]>): Rule => {
  const { roster, input, clauseOf } = context;
  if (!rule.alternatives) return rule;
  let steps = maxAlternatives * 10;

  function* bounded(alternative: Alternative, met: readonly string[]): Generator<Alternative> {
    for (const papers of papersUsed(context, alternative)) {
      if (steps-- <= 0 || !papers.every((paper) => coversAct(paper, input.act))) continue;
      if (!met.every((id) => papers.some((paper) => paper.id === id))) continue;

      const next = papers.find(({ id }) => granted.has(id) && !met.includes(id));
      if (!next) {
        yield* unbarred(context, alternative, papers);
        continue;
      }

      // If the signers already meet one of the paper's rules, its other rules could only add people.
      const own = granted.get(next.id) ?? [];
      const isSeated = ({ group }: Requirement) => alternative.requires?.some((one) => one.group === group);
      const likely = own.filter(({ requires = [] }) => requires.every(isSeated));
      const unchanged = seatsKey(both(roster, alternative, alternative));
      const same = allOf(roster, [alternative], likely).find((way) => seatsKey(way) === unchanged);
      for (const way of same ? [same] : allOf(roster, [alternative], own))
        yield* bounded(way, [...met, next.id]);
    }
  }

  const clause = clauseOf(rule);
  const found = rule.alternatives
    .filter((one) => !isOnlyBound(context, rule, one))
    .flatMap((one) => [...bounded(one, clause?.isGrant ? [clause.paper] : [])]);
  return numbered({
    ...rule,
    alternatives: [...new Map(found.map((one) => [`${one.id} ${seatsKey(one)}`, one])).values()],
  });
};

/** Gives distinct ids to the alternatives that came from the same one. */
const numbered = (rule: Rule): Rule =>
  rule.alternatives
    ? {
        ...rule,
        alternatives: [...Map.groupBy(rule.alternatives, ({ id }) => id).values()].flatMap((same) =>
          same.map((one, index) => (index === 0 ? one : { ...one, id: `${one.id}.${index + 1}` })),
        ),
      }
    : rule;

/** Extends a suspension under one power of attorney to the person's other grants in that role, while both last. */
const withSharedSuspensions = ({ input, roster }: Context): Group[] => {
  const roleOf = (group: string): string => wholeGroupOf(roster.seatOf(group));
  const suspensions = input.groups.flatMap(({ id }) =>
    roster
      .inOffice(id)
      .flatMap(({ person, reservations = [] }) =>
        reservations
          .filter(({ kind }) => kind === 'suspended')
          .map((reservation) => ({ id, person, reservation })),
      ),
  );

  return input.groups.map(({ id, members }) => ({
    id,
    members: members.map((member) => {
      const added = suspensions
        .filter(
          (one) =>
            one.person === member.person &&
            roleOf(one.id) === roleOf(id) &&
            roster.seatOf(one.id) !== roster.seatOf(id),
        )
        .map(({ reservation }) => reservation);
      return added.length > 0
        ? { ...member, reservations: [...(member.reservations ?? []), ...added] }
        : member;
    }),
  }));
};

/** An order without `requestedBy` splits a rule in two, and marks one id. */
const statedId = ({ id }: Rule): string => id.replace(/#requester-unknown$/, '');

/** Applies titles, prevailing clauses and the bounds of powers of attorney to the input for one act. */
export const withPapers = (
  input: QuorumInput,
  { subgroups = [], signing: clauses = [] }: Precedence,
): QuorumInput => {
  if (subgroups.length + clauses.length === 0) return input;

  const byRule = new Map(clauses.flatMap((clause) => clause.rules.map((id) => [id, clause] as const)));
  const byGroup = new Map(subgroups.map(({ id, papers }) => [id, papers]));
  const barsHolders = ({ id }: Rule): boolean => byRule.get(id)?.barsHolders === true;
  const prohibitions = input.rules.filter((rule) => barsHolders(rule) && ruleApplies(rule, input));
  const context: Context = {
    input,
    roster: rosterOf(input, subgroups),
    subgroups,
    clauseOf: (rule) => byRule.get(statedId(rule)),
    papersOf: (group) => byGroup.get(group) ?? [],
    barring: (paper) => prohibitions.filter(({ id }) => byRule.get(id)?.paper === paper.id),
  };

  // A rule that has ended is opened too, so that an explanation can say whose powers ended with it.
  const opened = input.rules
    .filter((rule) => !barsHolders(rule))
    .map((rule) => (ruleApplies({ ...rule, to: null }, input) ? withSubgroups(context, rule) : rule));
  const applicable = opened.filter((rule) => ruleApplies(rule, input));
  const remaining = opened.flatMap((rule) =>
    applicable.includes(rule) ? underPrevailing(context, rule, applicable) : [rule],
  );

  const granted = new Map(
    clauses.filter(({ isGrant }) => isGrant).map(({ paper }): [string, Alternative[]] => [paper, []]),
  );
  for (const rule of remaining) {
    const clause = context.clauseOf(rule);
    if (clause?.isGrant && ruleApplies(rule, input))
      granted.get(clause.paper)?.push(...(rule.alternatives ?? []));
  }

  return {
    ...input,
    groups: withSharedSuspensions(context),
    rules: remaining.map((rule) =>
      ruleApplies(rule, input) ? withinPapers(context, rule, granted) : numbered(rule),
    ),
  };
};
