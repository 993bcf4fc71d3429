import { canonicalJson } from '../../shared/canonical-json.ts';
import { addDays, daysOf, earliest, type Term, termOf } from '../model/instruments.ts';
import { grantTermOf, isSameGrant, overlap } from '../model/members.ts';
import { citesPowerOfAttorney, issuedOn, mayOverlap } from '../model/papers/attorneys.ts';
import type { Company, Instrument, MandateApproval, MandateRule, Representative } from '../model/schema.ts';
import { withDistinctInstruments } from './instrument-ids.ts';

/** A representative, rule or approval. */
type Item = Term & Pick<Representative, 'instrument' | 'clause'> & { id?: string | undefined };

/**
 * The representatives, rules or approvals in a later version of a company's record. `isDated` returns whether
 * a newly added one has a start date, which `impliedStart` gives if no `from` does.
 */
type Version<T> = {
  items: readonly T[];
  isDated: (item: Item) => boolean;
  impliedStart: (item: Item) => string | undefined;
};

/**
 * Predicates that recognise the same representative, rule or approval in a later version of a company's
 * record, most reliable first.
 */
type Matchers<T> = readonly ((one: T, other: T) => boolean)[];

/**
 * A representative, rule or approval, followed through the versions of a company's record. `known` is the
 * entry as it applies at the requested past instant. `original` is the entry as stored at that instant, and
 * is absent if a later version added it.
 */
type Tracked<T> = { known: T; latest: T; original?: T; removedIn?: Version<T> };

const withoutDates = <T extends Item>({ from, until, afterTerm, afterTermUntil, ...rest }: T) => rest;

const datesOf = ({ from, until, afterTerm, afterTermUntil }: Term): Term =>
  Object.fromEntries(
    Object.entries({ from, until, afterTerm, afterTermUntil }).filter(([, value]) => value !== undefined),
  );

const withoutCitation = ({ instrument, clause, ...rest }: Item): object => rest;

const sameRepresentative: Matchers<Representative> = [
  (one, other) =>
    isSameGrant(one, other) &&
    one.instrument === other.instrument &&
    one.from === other.from &&
    one.until === other.until,
  (one, other) => isSameGrant(one, other) && one.from === other.from && one.until === other.until,
  (one, other) => isSameGrant(one, other) && one.from === other.from,
  (one, other) => isSameGrant(one, other) && overlap(one, other),
  isSameGrant,
];

const texts = new WeakMap<Item, string>();
const textOf = (item: Item): string => {
  const text = texts.get(item) ?? canonicalJson(withoutCitation(withoutDates(item)));
  texts.set(item, text);
  return text;
};

const sameClause: Matchers<Item> = [
  (one, other) =>
    one.instrument === other.instrument && one.from === other.from && textOf(one) === textOf(other),
  (one, other) => one.from === other.from && textOf(one) === textOf(other),
  (one, other) => textOf(one) === textOf(other),
  (one, other) => one.id !== undefined && one.id === other.id,
  (one, other) => one.from !== undefined && one.from === other.from,
];

/**
 * Returns the entry `known` with the start and end dates of `later`, the same entry in a later version. If
 * `later` only removes `afterTerm` (staying in office after the term of office ends), that is a dismissal
 * without a date, so it is not applied retroactively.
 */
const redated = <T extends Item>(known: T, later: T): T => {
  const { from, until, afterTerm, afterTermUntil } = later;
  const isSame = from === known.from && until === known.until;
  if (isSame && (afterTermUntil === known.afterTermUntil || afterTerm === undefined)) return known;
  return { ...withoutDates(known), ...datesOf(later) } as T;
};

/**
 * Applies a revocation from the instant at which it takes effect, regardless of when it was entered. A
 * revocation that was already stored at the requested past instant is never undone.
 */
const revoked = <T extends Term>(known: T, original: Term | undefined, later: Term): T => {
  const { revokedAt: _, ...rest } = known;
  const revokedAt = earliest(original?.revokedAt, later.revokedAt);
  return { ...rest, ...(revokedAt && { revokedAt }) } as T;
};

const follow = <T extends Item>(
  { known, original }: Tracked<T>,
  later: T,
  { isDated }: Version<T>,
): Tracked<T>[] => {
  const tracked = (entry: T): Tracked<T>[] => {
    // If a representative, rule or approval cited no legal instrument and a later version links it to one,
    // that instrument's dates apply to it.
    const instrument = entry.instrument ?? later.instrument;
    const filed = { ...revoked(entry, original, later), ...(instrument && { instrument }) };
    return [{ known: filed, latest: later, ...(original && { original }) }];
  };
  if (original && (later.from === undefined || later.from === original.from))
    return tracked(redated(original, later));
  if (!isDated(later)) return [];
  return tracked(later.from === known.from ? redated(known, later) : later);
};

const advance = <T extends Item>(
  tracked: readonly Tracked<T>[],
  version: Version<T>,
  matchers: Matchers<T>,
): Tracked<T>[] => {
  const unmatched = new Set(version.items);
  const successors = new Map<Tracked<T>, T>();
  // Representatives, rules or approvals that are still in the record are matched to the next version first,
  // so that a removed one cannot take their counterparts.
  const rounds = [
    tracked.filter(({ removedIn }) => !removedIn),
    tracked.filter(({ removedIn }) => removedIn),
  ];
  for (const [entries, matches] of rounds.flatMap((round) => matchers.map((one) => [round, one] as const)))
    for (const entry of entries) {
      const found = !successors.has(entry) && unmatched.values().find((item) => matches(entry.latest, item));
      if (!found) continue;
      successors.set(entry, found);
      unmatched.delete(found);
    }
  return [
    ...tracked.flatMap((entry) => {
      const later = successors.get(entry);
      if (later) return follow(entry, later, version);
      // Removing a representative, rule or approval has no effective date, so one that was stored at the
      // requested past instant still applies then. One that was both added and removed after that instant
      // does not.
      return entry.original ? [{ removedIn: version, ...entry }] : [];
    }),
    ...[...unmatched].flatMap((item) => (version.isDated(item) ? [{ known: item, latest: item }] : [])),
  ];
};

const listAsKnown = <T extends Item>(
  base: readonly T[] | undefined,
  later: readonly Version<T>[],
  matchers: Matchers<T>,
  whenRemoved = (known: T, _version: number): T => known,
): T[] =>
  later
    .reduce(
      (tracked: Tracked<T>[], version) => advance(tracked, version, matchers),
      (base ?? []).map((item) => ({ known: item, latest: item, original: item })),
    )
    .map(({ known, original, removedIn }) => {
      if (removedIn) return whenRemoved(known, later.indexOf(removedIn));
      const from = original ? undefined : later.at(-1)?.impliedStart(known);
      return from ? { ...known, from } : known;
    });

/**
 * Returns the first day of an undated entry of a power of attorney that was entered after `base`: the day of issue.
 * Its rules begin no later than its new holders, who would otherwise be unbounded.
 */
const impliedStartOf = (base: Company, version: Company, item: Item): string | undefined => {
  const isNew =
    citesPowerOfAttorney(version, item) && !base.instruments?.some(({ id }) => id === item.instrument);
  if (!isNew || termOf(version, item).from !== undefined) return undefined;

  const holders = ('power' in item ? (version.people ?? []) : []).filter(
    (entry) =>
      entry.instrument === item.instrument &&
      !base.people?.some((old) => isSameGrant(old, entry) && !old.instrument && old.from === entry.from),
  );
  return earliest(issuedOn(version, item), ...holders.map(({ from }) => from));
};

/**
 * Returns every instrument from any version, with its content as first stored and its dates from the last
 * version that lists it.
 */
const instrumentsAsKnown = (base: Company, later: readonly Company[]): Instrument[] =>
  [
    ...Map.groupBy(
      [base, ...later].flatMap(({ instruments = [] }) => instruments),
      ({ id }) => id,
    ).values(),
  ].map((versions) => {
    const [first, last] = [versions[0], versions.at(-1)] as [Instrument, Instrument];
    const delegatedFrom = first.delegatedFrom ?? last.delegatedFrom;
    const original = base.instruments?.includes(first) ? first : undefined;
    return { ...revoked(redated(first, last), original, last), ...(delegatedFrom && { delegatedFrom }) };
  });

/**
 * Returns the representatives in one version of a company's record, each with its effective revocation time.
 * That time may come from its legal instrument or from the person who delegated the powers, even if they were
 * added later.
 */
const withRevocations = (company: Company): Representative[] =>
  (company.people ?? []).map((entry) => revoked(entry, undefined, grantTermOf(company, entry)));

/** Returns the portions of a term of office that lie before and after the term `other`. */
const outside = (
  company: Pick<Company, 'instruments'>,
  term: Representative,
  other: Representative,
): Representative[] => {
  const [own, taken] = [daysOf(termOf(company, term)), daysOf(termOf(company, other))];
  if (!overlap(own, taken)) return [term];
  const { afterTerm, afterTermUntil, ...ended } = term;
  return [
    ...(taken.from && (own.from ?? '') < taken.from ? [{ ...ended, until: addDays(taken.from, -1) }] : []),
    ...(taken.until && taken.until < (own.until ?? '9') ? [{ ...term, from: addDays(taken.until, 1) }] : []),
  ];
};

/**
 * Trims overlapping terms of office of the same representative in the same role. They can occur if a later
 * version moved a term's dates onto those of a removed term. The earlier entry in the list keeps the shared
 * days; entries from the original version come first.
 */
const withoutOverlaps = (
  company: Pick<Company, 'instruments'>,
  people: readonly Representative[],
): Representative[] => {
  const kept: Representative[] = [];
  for (const entry of people) {
    const same = kept.filter((other) => isSameGrant(entry, other) && !mayOverlap(company, entry, other));
    kept.push(
      ...same.reduce((parts, other) => parts.flatMap((part) => outside(company, part, other)), [entry]),
    );
  }
  return kept;
};

/**
 * A company at a past instant according to what is known now: the version that was stored then, corrected by the
 * start, end and revocation dates in later versions. Every other change takes effect when it is stored ("When a signature counts" in
 * `docs/reference/signing-rules.md`).
 * @param since the versions stored since, oldest first
 */
export const companyAsKnown = (base: Company, since: readonly Company[]): Company => {
  if (since.length === 0) return base;
  const later = withDistinctInstruments(base, since);
  const instruments = instrumentsAsKnown(base, later);
  // A representative, rule or approval that has no start date of its own and is added to an existing legal
  // instrument takes effect when it is stored, not from the instrument's date.
  const isDatedIn =
    (version: Company) =>
    (item: Item): boolean =>
      (item.from ?? impliedStartOf(base, version, item)) !== undefined ||
      (!base.instruments?.some(({ id }) => id === item.instrument) &&
        termOf(version, item).from !== undefined);
  const each = <T>(listOf: (version: Company) => readonly T[] | undefined): Version<T>[] =>
    later.map((version) => ({
      items: listOf(version) ?? [],
      isDated: isDatedIn(version),
      impliedStart: (item) => impliedStartOf(base, version, item),
    }));
  // Two powers of attorney often have the same wording, and each needs its own rule to bound its holders.
  const sameRule = sameClause.map(
    (matches) => (one: Item, other: Item) => !mayOverlap({ instruments }, one, other) && matches(one, other),
  );
  // Extending a legal instrument does not extend the term of office of a person who had already been removed
  // from it.
  const asWhenRemoved = (entry: Representative, version: number): Representative => {
    const then = termOf({ instruments: instrumentsAsKnown(base, later.slice(0, version)) }, entry);
    if (canonicalJson(datesOf(then)) === canonicalJson(datesOf(termOf({ instruments }, entry)))) return entry;
    return { ...withoutDates(entry), ...datesOf(then) };
  };
  const people = listAsKnown(withRevocations(base), each(withRevocations), sameRepresentative, asWhenRemoved);
  return {
    ...base,
    ...(instruments.length > 0 && { instruments }),
    facts: Object.assign({}, ...later.map(({ facts }) => facts), base.facts),
    people: withoutOverlaps({ instruments }, people),
    rules: listAsKnown<MandateRule>(
      base.rules,
      each(({ rules }) => rules),
      sameRule,
    ),
    approvals: listAsKnown<MandateApproval>(
      base.approvals,
      each(({ approvals }) => approvals),
      sameClause,
    ),
  };
};
