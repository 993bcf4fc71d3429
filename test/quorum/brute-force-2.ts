import { createHash } from 'node:crypto';
import type {
  Alternative,
  AlternativeResult,
  Cause,
  MembershipReason,
  PersonReason,
  PersonStatus,
  QuorumInput,
  QuorumOutput,
  Repair,
  Requirement,
  Reservation,
  ReservationReason,
  Rule,
  Verdict,
  VerdictReason,
} from '../../src/quorum/contract.ts';
import {
  byIds,
  bySizeThenIds,
  canonical,
  inclusionMinimal,
  isInside,
  sorted,
  subsets,
  tolerated,
} from './brute-force.ts';

/**
 * A brute-force reference implementation of `docs/reference/quorum-contract.md`, version 2. It tries all subsets of the
 * people and every way to fill the requirements, and shares only the contract's types with the engine.
 * Suitable for up to about six people, and for instants in whole milliseconds.
 */
export const decideByBruteForce2 = (input: QuorumInput): QuorumOutput => {
  const world: World = { input, at: Date.parse(input.at), done: new Set() };
  const memberships = membershipsOf(world);
  const people = input.people.map(({ id }) => describePerson(world, id));
  const forbidding = rulesOf(world, undefined).filter(({ effect }) => effect === 'forbid');
  const states = forbidding.map((rule) => prohibition(world, rule, STRICT));
  const common = {
    people,
    memberships,
    stableUntil: nextDate(world),
    inputHash: `sha256:${createHash('sha256').update(canonical(input)).digest('hex')}`,
    engineVersion: '2',
  };
  const barred: VerdictReason[] = [];
  if (states.includes('forbidden')) barred.push('forbidden');
  if ((input.unavailable ?? []).length > 0) barred.push('source_unavailable');
  if (states.includes('unread')) barred.push('unread_restriction');
  if (states.includes('open')) barred.push('facts_missing');
  if (states.includes('forbidden')) {
    return {
      verdict: 'no_quorum',
      reasons: barred,
      coalitions: { total: 0, totalExact: true, minimal: [] },
      indispensable: [],
      toleratedAbsences: null,
      ...(input.signed && { signed: { sufficient: false, completions: [] } }),
      alternatives: [],
      nearest: [],
      inexact: [],
      ...common,
    };
  }

  const eligible = signers(world, STRICT);
  const minimal = coalitionsOf(world, undefined);
  const hasQuorum = minimal.length > 0;
  const suffices = (set: readonly string[]): boolean => minimal.some((coalition) => isInside(coalition, set));
  const judged = judge(world, undefined);
  const reasons = [...new Set([...barred, ...judged.reasons])];
  const signed = (input.signed ?? []).filter((id) => eligible.includes(id));
  const nearest = hasQuorum ? [] : nearestOf(world, memberships, people);
  return {
    verdict: barred.length > 0 ? 'undetermined' : judged.verdict,
    reasons,
    coalitions: { total: minimal.length, totalExact: true, minimal: minimal.slice(0, input.limit ?? 50) },
    indispensable: hasQuorum ? sorted(eligible.filter((id) => minimal.every((set) => set.includes(id)))) : [],
    toleratedAbsences: hasQuorum ? tolerated(eligible, suffices) : null,
    ...(input.signed && {
      signed: {
        sufficient: suffices(signed),
        completions: suffices(signed)
          ? []
          : inclusionMinimal(minimal.map((set) => set.filter((id) => !signed.includes(id))))
              .map(sorted)
              .sort(bySizeThenIds)
              .filter((set, index, all) => index === 0 || byIds(set, all[index - 1] ?? []) !== 0)
              .slice(0, 5),
      },
    }),
    alternatives: alternativesOf(world, undefined).map((one) => describeAlternative(world, one, people)),
    nearest: nearest ?? [],
    inexact: nearest ? [] : ['nearest'],
    ...common,
  };
};

/**
 * A quorum case evaluated at one instant. `done` holds, as JSON, the fixes that are assumed to have been made
 * to reach a quorum, such as lifting a reservation.
 */
type World = { input: QuorumInput; at: number; done: ReadonlySet<string> };

/**
 * Memoises a function for each `World` object, since the search over signer subsets needs the same results
 * repeatedly.
 */
const memoise = <T>(work: (world: World, key: readonly string[]) => T) => {
  const known = new WeakMap<World, Map<string, T>>();
  return (world: World, ...key: string[]): T => {
    const own = known.get(world) ?? new Map<string, T>();
    known.set(world, own);
    const name = key.join('\n');
    const answer = own.has(name) ? (own.get(name) as T) : work(world, key);
    own.set(name, answer);
    return answer;
  };
};

type Reading = { people: boolean; facts: boolean };
const STRICT: Reading = { people: false, facts: false };

const isDone = ({ done }: World, repair: Repair | { fact: string }): boolean =>
  done.has(JSON.stringify(repair));

const isUsable = (status: PersonStatus, { people }: Reading): boolean =>
  status === 'eligible' || (status === 'uncertain' && people);

const worst = (statuses: readonly PersonStatus[]): PersonStatus =>
  statuses.includes('blocked') ? 'blocked' : statuses.includes('uncertain') ? 'uncertain' : 'eligible';

const startOf = (date: string | null | undefined): number =>
  typeof date === 'string' ? Date.parse(date) : Number.NEGATIVE_INFINITY;
const endOf = (date: string | null | undefined): number =>
  typeof date === 'string' ? Date.parse(date) : Number.POSITIVE_INFINITY;
const isWithin = (span: { from?: string | null; to?: string | null }, at: number): boolean =>
  startOf(span.from) <= at && at < endOf(span.to);

const isListed = (list: readonly string[] | undefined, value: string | undefined): boolean =>
  !list?.length || (value !== undefined && list.includes(value));

const amountOf = ({ act }: QuorumInput): number | null =>
  act.openAmount ? Number.POSITIVE_INFINITY : act.amountCents;

const effect = ({ input, at }: World, one: Reservation): PersonStatus => {
  const { power, channel, product } = input.act;
  if (!isListed(one.powers, power) || !isListed(one.channels, channel) || !isListed(one.products, product)) {
    return 'eligible';
  }
  const amount = amountOf(input);
  switch (one.kind) {
    case 'suspended':
      return 'blocked';
    case 'other':
      return 'uncertain';
    case 'validity':
      return isWithin(one, at) ? 'eligible' : 'blocked';
    case 'value_limit':
      return amount !== null && amount > one.maxCents ? 'blocked' : 'eligible';
    case 'period_limit':
      if (amount === null) return 'eligible';
      if (one.usedCents === null) return amount > one.maxCents ? 'blocked' : 'uncertain';
      return amount + one.usedCents > one.maxCents ? 'blocked' : 'eligible';
  }
};

/** Returns the restrictions (`reservations`) that still apply to a person, each with its index. */
const heldBy = (
  world: World,
  reservations: readonly Reservation[] | undefined,
  repairOf: (reservation: number) => Repair,
): { status: PersonStatus; reason: ReservationReason }[] =>
  (reservations ?? []).flatMap((one, reservation) => {
    const status = effect(world, one);
    return status === 'eligible' || isDone(world, repairOf(reservation))
      ? []
      : [{ status, reason: { code: one.kind, reservation } }];
  });

type Member = { isRegistered: boolean; status: PersonStatus; reasons: MembershipReason[] };

const membership = memoise((world, [group = '', person = '']): Member => {
  const { input, at } = world;
  const all = (input.groups.find(({ id }) => id === group)?.members ?? []).filter((m) => m.person === person);
  const current = all.find((one) => isWithin(one, at));
  const last = all.filter((one) => endOf(one.to) <= at).sort((a, b) => endOf(b.to) - endOf(a.to))[0];
  const member = current ?? last;
  if (!member) return { isRegistered: false, status: 'blocked', reasons: [{ code: 'not_begun' }] };
  const held = heldBy(world, member.reservations, (reservation) => ({
    person,
    action: 'lift_reservation',
    reservation,
    group,
  }));
  const reasons: MembershipReason[] = [];
  const statuses: PersonStatus[] = held.map(({ status }) => status);
  let isRegistered = true;
  if (!current) {
    const isExtended = member.extension !== undefined && at < endOf(member.extension.to);
    if (!isExtended) {
      const isRenewed = isDone(world, { person, action: 'renew_membership', group });
      reasons.push({ code: isRenewed ? 'extended' : 'ended' });
      isRegistered = isRenewed;
    } else if (
      member.extension?.status === 'unconfirmed' &&
      !isDone(world, { person, action: 'confirm_membership', group })
    ) {
      reasons.push({ code: 'unconfirmed' });
      statuses.push('uncertain');
    } else reasons.push({ code: 'extended' });
  }
  if (member.source) {
    const above = membership(world, member.source.group, member.source.person);
    if (!above.isRegistered) isRegistered = false;
    if (!above.isRegistered || above.status !== 'eligible') reasons.push({ code: 'source' });
    statuses.push(above.status);
  }
  reasons.push(...held.map(({ reason }) => reason));
  return { isRegistered, status: isRegistered ? worst(statuses) : 'blocked', reasons };
});

const membershipsOf = (world: World): NonNullable<QuorumOutput['memberships']> =>
  world.input.groups.flatMap(({ id: group, members }) =>
    [...new Set(members.map(({ person }) => person))].flatMap((person) => {
      const { status, reasons } = membership(world, group, person);
      return reasons.length > 0 ? [{ group, person, status, reasons }] : [];
    }),
  );

const isCompany = ({ input }: World, id: string): boolean =>
  input.people.some((one) => one.id === id && one.company === true);

/**
 * Returns a person's eligibility from their own restrictions (`reservations`) and channel operator record.
 * For a company, its signing rules are ignored.
 */
const personal = memoise((world, [id = '']): { status: PersonStatus; reasons: PersonReason[] } => {
  const person = world.input.people.find((one) => one.id === id);
  const held = heldBy(world, person?.reservations, (reservation) => ({
    person: id,
    action: 'lift_reservation',
    reservation,
  }));
  const reasons: PersonReason[] = held.map(({ reason }) => reason);
  const statuses = held.map(({ status }) => status);
  if (world.input.requiresChannelAccess && person && !person.company) {
    const { operator } = person;
    const add = (code: 'operator_unknown' | 'operator_inactive' | 'no_account_access', repair: Repair) => {
      if (isDone(world, repair)) return;
      reasons.push({ code });
      statuses.push(code === 'operator_unknown' ? 'uncertain' : 'blocked');
    };
    if (!operator) add('operator_unknown', { person: id, action: 'confirm_operator' });
    if (operator && !operator.active) add('operator_inactive', { person: id, action: 'activate_operator' });
    if (operator && !operator.accountAccess) {
      add('no_account_access', { person: id, action: 'grant_account_access' });
    }
  }
  return { status: worst(statuses), reasons };
});

const describePerson = (world: World, id: string): QuorumOutput['people'][number] => {
  const { status, reasons } = personal(world, id);
  if (!isCompany(world, id) || status === 'blocked') return { id, status, reasons };
  const { verdict } = judge(world, id);
  if (verdict === 'quorum') return { id, status, reasons };
  return verdict === 'no_quorum'
    ? { id, status: 'blocked', reasons: [...reasons, { code: 'company_no_quorum' }] }
    : { id, status: 'uncertain', reasons: [...reasons, { code: 'company_undetermined' }] };
};

const signers = (world: World, reading: Reading): string[] =>
  world.input.people
    .map(({ id }) => id)
    .filter((id) => !isCompany(world, id) && isUsable(personal(world, id).status, reading));

const rulesOf = ({ input, at }: World, party: string | undefined): Rule[] =>
  input.rules.filter((rule) => {
    const { power, channel, product } = input.act;
    if (rule.for !== party || !isWithin(rule, at)) return false;
    if (rule.power === '*' ? rule.exceptPowers?.includes(power) : rule.power !== power) return false;
    if (!isListed(rule.channels, channel) || !isListed(rule.products, product)) return false;
    if (!rule.band) return true;
    const amount = amountOf(input);
    if (amount === null) return false;
    const { minCents, maxCents } = rule.band;
    return (minCents ?? 0) <= amount && (typeof maxCents !== 'number' || amount < maxCents);
  });

/**
 * Returns whether a fact that rules depend on is recorded as true or false, or null if it is not recorded or
 * its record has expired (`to`).
 */
const recorded = ({ input, at }: World, id: string): boolean | null =>
  input.facts?.find((one) => one.id === id && at < endOf(one.to))?.holds ?? null;

const holds = (world: World, id: string, reading: Reading): boolean | null =>
  recorded(world, id) ?? (reading.facts || isDone(world, { fact: id }) ? true : null);

const prohibition = (
  world: World,
  rule: Rule,
  reading: Reading,
): 'lifted' | 'forbidden' | 'unread' | 'open' => {
  const unless = (rule.unless ?? []).map((fact) => holds(world, fact, reading));
  if (unless.length > 0 && unless.every((one) => one === true)) return 'lifted';
  if (rule.coverage === 'unknown') return 'unread';
  return unless.length > 0 && !unless.includes(false) ? 'open' : 'forbidden';
};

type Candidate = { rule: Rule; alternative: Alternative };

const alternativesOf = (world: World, party: string | undefined): Candidate[] =>
  rulesOf(world, party)
    .filter(({ effect: kind, coverage }) => kind !== 'forbid' && coverage === 'complete')
    .flatMap((rule) => (rule.alternatives ?? []).map((alternative) => ({ rule, alternative })));

const requirementOf = (world: World, alternative: Alternative, { group, min, by }: Requirement) => {
  const entries = world.input.groups.find(({ id }) => id === group)?.members ?? [];
  const members = [...new Set(entries.map(({ person }) => person))]
    .filter((id) => alternative.mandatoryCounts || !alternative.mandatory?.includes(id))
    .filter((id) => membership(world, group, id).isRegistered)
    .map((id) => ({ id, weight: by === 'weight' ? weightOf(world, group, id) : 1 }));
  const size = members.reduce((sum, { weight }) => sum + weight, 0);
  const wanted = min === 'all' ? size : min === 'majority' ? Math.floor(size / 2) + 1 : min;
  return { members, size, need: size === 0 && typeof min !== 'number' ? 1 : wanted };
};

const weightOf = ({ input, at }: World, group: string, person: string): number => {
  const all = (input.groups.find(({ id }) => id === group)?.members ?? []).filter((m) => m.person === person);
  const ended = all.filter((one) => endOf(one.to) <= at).sort((a, b) => endOf(b.to) - endOf(a.to));
  return (all.find((one) => isWithin(one, at)) ?? ended[0])?.weight ?? 0;
};

/** A signing requirement, which is met when the weights of the members who sign add up to at least `need`. */
type Place = { members: { id: string; weight: number }[]; need: number };

/**
 * Returns a signing alternative's requirements, keeping only the members who may sign, or undefined if a fact
 * that it needs does not hold. `reading` says whether to accept people of uncertain eligibility and unknown
 * facts.
 */
const placesOf = (world: World, alternative: Alternative, reading: Reading): Place[] | undefined => {
  const { needs = [], mandatory = [], requires = [], mandatoryCounts } = alternative;
  if (!needs.every((fact) => holds(world, fact, reading) === true)) return undefined;
  const may = (id: string): boolean => isUsable(personal(world, id).status, reading);
  const own = mandatory.map((id) => ({ members: may(id) ? [{ id, weight: 1 }] : [], need: 1 }));
  const asked = requires.map((requirement) => {
    const { members, need } = requirementOf(world, alternative, requirement);
    const present = members.filter(
      ({ id }) => may(id) && isUsable(membership(world, requirement.group, id).status, reading),
    );
    return { members: present, need };
  });
  return [...(mandatoryCounts ? [] : own), ...asked];
};

/**
 * Whether a set of signers satisfies a signing alternative. Tries every way to fill its requirements in
 * order.
 */
const satisfies = (world: World, set: readonly string[], top: Alternative, reading: Reading): boolean => {
  const isFair = (used: readonly Alternative[]): boolean =>
    used.every(
      ({ notTogether = [], excludesRequester, mandatoryCounts, mandatory = [] }) =>
        !notTogether.some((pair) => isInside(pair, set)) &&
        !(excludesRequester && set.includes(world.input.requester ?? '')) &&
        (!mandatoryCounts || isInside(mandatory, set)),
    );
  const fill = (
    places: readonly Place[],
    free: readonly string[],
    signing: readonly string[],
    used: readonly Alternative[],
  ): boolean => {
    const [place, ...rest] = places;
    if (!place) return isFair(used);
    if (place.need <= 0) return fill(rest, free, signing, used);
    return place.members.some(({ id, weight }, index) => {
      if (weight === 0) return false;
      // Earlier members have already been tried, so the rest of this requirement uses only later ones.
      const left = { members: place.members.slice(index + 1), need: place.need - weight };
      if (!isCompany(world, id)) {
        return (
          free.includes(id) &&
          fill(
            [left, ...rest],
            free.filter((one) => one !== id),
            signing,
            used,
          )
        );
      }
      if (signing.includes(id)) return false;
      const rules = rulesOf(world, id);
      const bars = rules
        .filter((rule) => rule.effect === 'forbid')
        .map((rule) => prohibition(world, rule, reading));
      if (bars.includes('forbidden') || bars.includes('open')) return false;
      if (bars.includes('unread') && !reading.people) return false;
      const next = [left, ...rest];
      const isUnread = rules.some((rule) => rule.effect !== 'forbid' && rule.coverage === 'unknown');
      if (isUnread && reading.people && fill(next, free, [...signing, id], used)) return true;
      return alternativesOf(world, id).some(({ alternative }) => {
        const own = placesOf(world, alternative, reading);
        return own && fill([...own, ...next], free, [...signing, id], [...used, alternative]);
      });
    });
  };
  const places = placesOf(world, top, reading);
  if (!places) return false;
  if (top.counting !== 'cumulative') return fill(places, set, [], [top]);
  return (
    isFair([top]) &&
    places.every(
      ({ members, need }) =>
        members.filter(({ id }) => set.includes(id)).reduce((sum, { weight }) => sum + weight, 0) >= need,
    )
  );
};

const coalitionsOf = (world: World, party: string | undefined, reading = STRICT): string[][] => {
  const alternatives = alternativesOf(world, party);
  const sets = subsets(signers(world, reading)).filter((set) =>
    alternatives.some(({ alternative }) => satisfies(world, set, alternative, reading)),
  );
  return inclusionMinimal(sets).map(sorted).sort(bySizeThenIds);
};

/**
 * Applies the steps of the "Verdict" table in docs/reference/quorum-contract.md: 1 to 5 for a company that
 * acts as a signer, or 3 to 5 for the case's own party, whose prohibitions and data sources the caller
 * checks.
 */
const judge = (world: World, party: string | undefined): { verdict: Verdict; reasons: VerdictReason[] } => {
  const rules = rulesOf(world, party);
  if (party !== undefined) {
    const bars = rules
      .filter((rule) => rule.effect === 'forbid')
      .map((rule) => prohibition(world, rule, STRICT));
    if (bars.includes('forbidden')) return { verdict: 'no_quorum', reasons: [] };
    if (bars.includes('unread') || bars.includes('open')) return { verdict: 'undetermined', reasons: [] };
  }
  const has = (people: boolean, facts: boolean): boolean =>
    coalitionsOf(world, party, { people, facts }).length > 0;
  if (has(false, false)) return { verdict: 'quorum', reasons: [] };
  const permitting = rules.filter((rule) => rule.effect !== 'forbid');
  const reasons: VerdictReason[] = [];
  if (has(true, true)) {
    const [byPeople, byFacts] = [has(true, false), has(false, true)];
    if (byFacts || !byPeople) reasons.push('facts_missing');
    if (byPeople || !byFacts) reasons.push('uncertain_people');
  }
  if (permitting.some(({ coverage }) => coverage === 'unknown')) reasons.push('unread_rule');
  if (reasons.length > 0) return { verdict: 'undetermined', reasons };
  return { verdict: 'no_quorum', reasons: [permitting.length === 0 ? 'no_rule' : 'not_enough_people'] };
};

const describeAlternative = (
  world: World,
  { rule, alternative }: Candidate,
  people: QuorumOutput['people'],
): AlternativeResult => {
  const result = { rule: rule.id, version: rule.version, alternative: alternative.id };
  const sets = subsets(signers(world, STRICT));
  if (sets.some((set) => satisfies(world, set, alternative, STRICT))) {
    return { ...result, satisfied: true, missing: [], causes: [] };
  }
  const excluded = alternative.excludesRequester ? world.input.requester : undefined;
  const isThere = (id: string): boolean =>
    id !== excluded && people.some((one) => one.id === id && one.status === 'eligible');
  const asked = (alternative.requires ?? []).map((requirement) => {
    const { members, size, need } = requirementOf(world, alternative, requirement);
    const have = members
      .filter(({ id }) => isThere(id) && membership(world, requirement.group, id).status === 'eligible')
      .reduce((sum, { weight }) => sum + weight, 0);
    return { group: requirement.group, have, need, size, min: requirement.min };
  });
  const causes: Cause[] = [];
  const facts = (alternative.needs ?? []).map((fact) => holds(world, fact, STRICT));
  if (facts.includes(null)) causes.push('fact_missing');
  if (facts.includes(false)) causes.push('fact_refused');
  if (!(alternative.mandatory ?? []).every(isThere)) causes.push('mandatory_unavailable');
  const free = withoutPairs(world);
  if (sets.some((set) => satisfies(free, set, { ...alternative, notTogether: [] }, STRICT))) {
    causes.push('not_together');
  }
  if (asked.some(({ size }) => size === 0)) causes.push('empty_group');
  if (asked.some(({ min, size }) => typeof min === 'number' && min > size)) causes.push('above_group_size');
  const missing = asked
    .filter(({ have, need }) => have < need)
    .map(({ group, have, need }) => ({ group, have, need }));
  if (missing.length === 0 && causes.length === 0) causes.push('overlap');
  return { ...result, satisfied: false, missing, causes };
};

const withoutPairs = (world: World): World => ({
  ...world,
  input: {
    ...world.input,
    rules: world.input.rules.map((rule) => ({
      ...rule,
      alternatives: (rule.alternatives ?? []).map((one) => ({ ...one, notTogether: [] })),
    })),
  },
});

/**
 * The search tries every subset of the fixes that could give a quorum (such as lifting a reservation) only if
 * there are at most this many.
 */
const MAX_REPAIRS = 6;

/**
 * Returns the decision's `nearest` field (the smallest sets of fixes that would give a quorum), or undefined
 * if there are too many fixes to try.
 */
const nearestOf = (
  world: World,
  memberships: NonNullable<QuorumOutput['memberships']>,
  people: QuorumOutput['people'],
): QuorumOutput['nearest'] | undefined => {
  const possible: (Repair | { fact: string })[] = [
    ...memberships.flatMap(({ group, person, reasons }) =>
      reasons.flatMap((reason): Repair[] => {
        if ('reservation' in reason) {
          return [{ person, action: 'lift_reservation', reservation: reason.reservation, group }];
        }
        if (reason.code === 'ended') return [{ person, action: 'renew_membership', group }];
        return reason.code === 'unconfirmed' ? [{ person, action: 'confirm_membership', group }] : [];
      }),
    ),
    ...(world.input.facts ?? [])
      .filter(({ id }) => recorded(world, id) === null)
      .map(({ id }) => ({ fact: id })),
    ...people.flatMap(({ id: person, reasons }) =>
      reasons.flatMap((reason): Repair[] => {
        if ('reservation' in reason) {
          return [{ person, action: 'lift_reservation', reservation: reason.reservation }];
        }
        if (reason.code === 'operator_unknown') return [{ person, action: 'confirm_operator' }];
        if (reason.code === 'operator_inactive') return [{ person, action: 'activate_operator' }];
        return reason.code === 'no_account_access' ? [{ person, action: 'grant_account_access' }] : [];
      }),
    ),
  ];
  if (possible.length > MAX_REPAIRS) return undefined;
  const places = subsets(possible.map((_, place) => String(place))).sort(
    (a, b) =>
      a.length - b.length ||
      (a.map(Number).find((one, i) => one !== Number(b[i])) ?? 0) -
        (b.map(Number).find((one, i) => one !== Number(a[i])) ?? 0),
  );
  const found: { set: string[]; coalition: string[] }[] = [];
  for (const set of places) {
    if (found.length === 5) break;
    if (found.some((other) => isInside(other.set, set))) continue;
    const done = new Set(set.map((place) => JSON.stringify(possible[Number(place)])));
    const [coalition] = coalitionsOf({ ...world, done }, undefined);
    if (coalition) found.push({ set, coalition });
  }
  return found.map(({ set, coalition }) => {
    const repairs = set.flatMap((place) => possible[Number(place)] ?? []);
    return {
      repairs: repairs.filter((one) => 'action' in one),
      facts: repairs.flatMap((one) => ('fact' in one ? [one.fact] : [])),
      coalition,
    };
  });
};

const nextDate = ({ input, at }: World): string | null => {
  const reserved = [...input.people, ...input.groups.flatMap(({ members }) => members)].flatMap(
    ({ reservations }) => (reservations ?? []).flatMap((one) => (one.kind === 'validity' ? [one] : [])),
  );
  const members = input.groups.flatMap((group) => group.members);
  const later = [...members, ...input.rules, ...reserved]
    .flatMap(({ from, to }) => [from, to])
    .concat(members.map(({ extension }) => extension?.to))
    .concat((input.facts ?? []).map(({ to }) => to))
    .flatMap((date) => (typeof date === 'string' ? [Date.parse(date)] : []))
    .filter((date) => date > at);
  if (later.length === 0) return null;
  return new Date(Math.min(...later))
    .toISOString()
    .replace(/\.(\d*?)0*Z$/, (_, digits) => (digits ? `.${digits}Z` : 'Z'));
};
