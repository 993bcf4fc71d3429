import { dayInBrazil } from '../../shared/brazil-time.ts';
import { canonicalJson } from '../../shared/canonical-json.ts';
import {
  addDays,
  chainOf,
  type Dated,
  daysOf,
  earliest,
  isPowerOfAttorney,
  replacedAfter,
  startOf,
  statedStartOf,
  type Term,
  termOf,
} from '../model/instruments.ts';
import { grantTermOf, isSameGrant, movedAt, overlap } from '../model/members.ts';
import { citesPowerOfAttorney, mayOverlap } from '../model/papers/attorneys.ts';
import type { Company, Instrument, MandateApproval, MandateRule, Representative } from '../model/schema.ts';
import { withoutConversion } from './before-conversion.ts';
import { withDistinctInstruments } from './instrument-ids.ts';
import { succeeds, withReplacements } from './replaced.ts';
import { type Matchers, pairUp, sameClause, sameRepresentative, withoutDates } from './same-entry.ts';

type WithInstruments = Pick<Company, 'instruments'>;

/**
 * The representatives, rules or approvals in a later version of a company's record. `isDated` returns whether
 * a newly added one has a start date, which `impliedStart` gives if no `from` does.
 */
type Version<T> = {
  items: readonly T[];
  isDated: (item: Dated) => boolean;
  impliedStart: (item: Dated) => string | undefined;
  /** Whether an entry stays true although this version lacks it. */
  outlasts?: (item: T) => boolean;
};

/**
 * A representative, rule or approval, followed through the versions of a company's record. `known` is the
 * entry as it applies at the requested past instant. `original` is the entry as stored at that instant, and
 * is absent if a later version added it.
 */
type Tracked<T> = { known: T; latest: T; original?: T; removedIn?: Version<T> };

const datesOf = ({ from, until, afterTerm, afterTermUntil }: Term): Term =>
  Object.fromEntries(
    Object.entries({ from, until, afterTerm, afterTermUntil }).filter(([, value]) => value !== undefined),
  );

/**
 * Returns the entry `known` with the start and end dates of `later`, the same entry in a later version. If
 * `later` only removes `afterTerm` (staying in office after the term of office ends), that is a dismissal
 * without a date, so it is not applied retroactively.
 */
const redated = <T extends Dated>(known: T, later: T): T => {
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

const follow = <T extends Dated>(
  { known, original }: Tracked<T>,
  later: T,
  { isDated }: Version<T>,
): Tracked<T>[] => {
  const tracked = (entry: T): Tracked<T>[] => {
    // If a representative, rule or approval cited no legal instrument and a later version links it to one,
    // that instrument's dates apply to it.
    const instrument = entry.instrument ?? later.instrument;
    const id = later.id ?? entry.id;
    const filed = {
      ...revoked(entry, original, later),
      ...(instrument && { instrument }),
      ...(id && { id }),
    };
    return [{ known: filed, latest: later, ...(original && { original }) }];
  };
  if (original && (later.from === undefined || later.from === original.from))
    return tracked(redated(original, later));
  if (!isDated(later)) return [];
  return tracked(later.from === known.from ? redated(known, later) : later);
};

const advance = <T extends Dated>(
  record: WithInstruments,
  tracked: readonly Tracked<T>[],
  version: Version<T>,
  matchers: Matchers<T>,
): Tracked<T>[] => {
  // Entries that are still in the record are matched first, so that a removed one cannot take their counterparts.
  const unmatched = new Set(version.items);
  const successors = new Map(
    [tracked.filter(({ removedIn }) => !removedIn), tracked.filter(({ removedIn }) => removedIn)].flatMap(
      (entries) => [...pairUp(entries, unmatched, matchers, ({ latest }) => latest)],
    ),
  );

  return [
    ...tracked.flatMap((entry) => {
      const later = successors.get(entry);
      if (later) return follow(entry, later, version);
      // Removing a representative, rule or approval has no effective date, so one that was stored at the
      // requested past instant still applies then. One that was both added and removed after that instant
      // does not, unless it was replaced or erased.
      const stays = entry.original || replacedAfter(record, entry.known) || version.outlasts?.(entry.latest);
      return stays ? [{ removedIn: version, ...entry }] : [];
    }),
    ...[...unmatched].flatMap((item) => (version.isDated(item) ? [{ known: item, latest: item }] : [])),
  ];
};

/** Whether `later` cites a newer instrument, before whose start `earlier` had ended. It is then another entry. */
const beginsAfter = (record: WithInstruments, earlier: Dated, later: Dated): boolean => {
  if (earlier.instrument === later.instrument || earlier.instrument === undefined) return false;

  const [cited] = chainOf(record, later.instrument);
  const { until, afterTerm, afterTermUntil } = termOf(record, earlier);
  const end = afterTerm ? afterTermUntil : until;
  return cited !== undefined && end !== undefined && end < (startOf(cited) ?? '');
};

const firstDay = '1900-01-01';

/** Whether an entry that cited no instrument was later filed under by-laws. Their `issued` does not start it. */
const isFiledLater = (
  record: WithInstruments,
  { known, original }: Pick<Tracked<Dated>, 'known' | 'original'>,
): boolean =>
  original !== undefined &&
  original.instrument === undefined &&
  !citesPowerOfAttorney(record, known) &&
  statedStartOf(record, known) !== termOf(record, known).from;

const listAsKnown = <T extends Dated>(
  record: WithInstruments,
  base: readonly T[] | undefined,
  later: readonly Version<T>[],
  matchers: Matchers<T>,
): Tracked<T>[] => {
  const sameEntry = matchers.map(
    (matches) => (one: T, other: T) => matches(one, other) && !beginsAfter(record, one, other),
  );
  const tracked = later.reduce(
    (entries: Tracked<T>[], version) => advance(record, entries, version, sameEntry),
    (base ?? []).map((item) => ({ known: item, latest: item, original: item })),
  );

  return tracked.map((entry) => {
    const isNew = !entry.original && !entry.removedIn;
    const implied = isNew ? later.at(-1)?.impliedStart(entry.known) : undefined;
    const from = isFiledLater(record, entry) ? firstDay : implied;
    return from ? { ...entry, known: { ...entry.known, from } } : entry;
  });
};

/**
 * Returns the first day of an undated rule of an undated power of attorney that was entered after `base`. It begins
 * with the first new holder, who would otherwise be unbounded.
 */
const impliedStartOf = (base: Company, version: Company, item: Dated): string | undefined => {
  const isNew =
    citesPowerOfAttorney(version, item) && !base.instruments?.some(({ id }) => id === item.instrument);
  if (!isNew || !('power' in item) || termOf(version, item).from !== undefined) return undefined;

  const holders = (version.people ?? []).filter(
    (entry) =>
      entry.instrument === item.instrument &&
      !base.people?.some((old) => isSameGrant(old, entry) && !old.instrument && old.from === entry.from),
  );
  return earliest(...holders.map(({ from }) => from));
};

/**
 * Returns every instrument from any version, with its content as first stored and its dates from the last
 * version that lists it. By-laws that were on record without `issued` do not take it, because they were in force.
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
    const issued = original && !original.issued && !isPowerOfAttorney(original) ? undefined : last.issued;
    return {
      ...revoked(redated(first, last), original, last),
      ...(delegatedFrom && { delegatedFrom }),
      ...(issued && { issued }),
    };
  });

/**
 * Returns the representatives in one version of a company's record, each with its effective revocation time.
 * That time may come from its legal instrument or from the person who delegated the powers, even if they were
 * added later.
 */
export const withRevocations = (company: Company): Representative[] =>
  (company.people ?? []).map((entry) => {
    // A grant that moved to a sub-delegate was not revoked: that would end the sub-delegate's too.
    const term = grantTermOf(company, entry);
    return revoked(
      entry,
      undefined,
      term.revokedAt === movedAt(company, entry) ? termOf(company, entry) : term,
    );
  });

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
    ...(taken.until && (!own.until || taken.until < own.until)
      ? [{ ...term, from: addDays(taken.until, 1) }]
      : []),
  ];
};

/**
 * Trims overlapping terms of office of the same representative in the same role. They can occur if a later
 * version moved a term's dates onto those of a removed term. The earlier entry in the list keeps the shared
 * days; entries from the original version come first.
 */
export const withoutOverlaps = (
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
 * Applies a revocation to a person's matching entry under another legal document. Suppose document B replaces A.
 * Revoking the entry under B also revokes the one under A, if A's entry was removed from the record.
 * Revoking the entry under A also revokes the one under B, if B's was added later but starts before the revocation.
 */
const acrossReplacements = (
  record: WithInstruments,
  { known, original, removedIn }: Tracked<Representative>,
  all: readonly Tracked<Representative>[],
): Representative => {
  const start = termOf(record, known).from ?? '';
  const endsIt = ({ instrument, revokedAt = '' }: Representative): boolean =>
    (removedIn !== undefined && succeeds(record, instrument, known.instrument)) ||
    (!original && succeeds(record, known.instrument, instrument) && start < dayInBrazil(new Date(revokedAt)));

  return all
    .map((other) => other.known)
    .filter((other) => other.revokedAt && isSameGrant(known, other) && endsIt(other))
    .reduce((ended, other) => revoked(ended, ended, other), known);
};

/** A later instrument may reuse a rule's id. The earlier rule then loses it, and keeps the end that it gave. */
const withDistinctIds = (record: WithInstruments, rules: readonly MandateRule[]): MandateRule[] =>
  rules.map((rule) => {
    const { id, ...unnamed } = rule;
    if (id === undefined || rules.findLast((other) => other.id === id) === rule) return rule;
    return { ...unnamed, ...datesOf({ until: termOf(record, rule).until }) };
  });

/**
 * A company at a past instant according to what is known now: the version that was stored then, with the start, end
 * and revocation dates and the replacements in later versions. Every other change takes effect when it is stored
 * ("When a signature counts" in `docs/reference/signing-rules.md`).
 * @param since the versions stored since, oldest first
 * @param erased see `erasedTerms`
 */
export const companyAsKnown = (
  base: Company,
  since: readonly Company[],
  erased: readonly Representative[] = [],
): Company => {
  if (since.length === 0) return base;
  const { versions, storedIds } = withDistinctInstruments(base, since);
  const later = withoutConversion(base, versions);
  const dated = { instruments: instrumentsAsKnown(base, later) };
  const instruments = withReplacements(dated.instruments, { versions: [base, ...later], storedIds });
  const record = { instruments };

  // A representative, rule or approval that has no start date of its own and is added to an existing legal
  // instrument takes effect when it is stored, not from the instrument's date.
  const isDatedIn =
    (version: Company) =>
    (item: Dated): boolean =>
      (item.from ?? impliedStartOf(base, version, item)) !== undefined ||
      (!base.instruments?.some(({ id }) => id === item.instrument) &&
        termOf(version, item).from !== undefined);
  const each = <T>(listOf: (version: Company) => readonly T[] | undefined): Version<T>[] =>
    later.map((version) => ({
      items: listOf(version) ?? [],
      isDated: isDatedIn(version),
      impliedStart: (item) => impliedStartOf(base, version, item),
    }));
  const outlasts = (entry: Representative): boolean =>
    erased.some((term) => isSameGrant(term, entry) && term.from === entry.from);
  const [laterPeople, laterRules, laterApprovals] = [
    each(withRevocations).map((version): Version<Representative> => ({ ...version, outlasts })),
    each(({ rules }) => rules),
    each(({ approvals }) => approvals),
  ];

  // Two powers of attorney often have the same wording, and each needs its own rule to bound its holders.
  const sameRule = sameClause.map(
    (matches) => (one: Dated, other: Dated) => !mayOverlap(record, one, other) && matches(one, other),
  );
  const rules = listAsKnown<MandateRule>(record, base.rules, laterRules, sameRule).map(({ known }) => known);
  const approvals = listAsKnown<MandateApproval>(record, base.approvals, laterApprovals, sameClause);

  // Extending a legal instrument does not extend the term of office of a person who had already been removed
  // from it.
  const asWhenRemoved = (entry: Representative, removedIn: Version<Representative>): Representative => {
    const before = later.slice(0, laterPeople.indexOf(removedIn));
    const then = termOf({ instruments: instrumentsAsKnown(base, before) }, entry);
    if (canonicalJson(datesOf(then)) === canonicalJson(datesOf(termOf(dated, entry)))) return entry;
    return { ...withoutDates(entry), ...datesOf(then) };
  };
  const tracked = listAsKnown(record, withRevocations(base), laterPeople, sameRepresentative);
  const people = tracked.map((entry) => {
    const known = acrossReplacements(record, entry, tracked);
    return entry.removedIn ? asWhenRemoved(known, entry.removedIn) : known;
  });

  return {
    ...base,
    ...(instruments.length > 0 && { instruments }),
    facts: Object.assign({}, ...later.map(({ facts }) => facts), base.facts),
    people: withoutOverlaps(record, people),
    rules: withDistinctIds(record, rules),
    approvals: approvals.map(({ known }) => known),
  };
};
