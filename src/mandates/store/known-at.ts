import { canonicalJson } from '../../shared/canonical-json.ts';
import { roleId } from '../model/fields.ts';
import { overlap } from '../model/members.ts';
import { type Company, documentOf, type Representative } from '../model/schema.ts';

/** A representative, rule or approval. */
type Item = Pick<Representative, 'from' | 'until' | 'afterTerm' | 'afterTermUntil'> & {
  id?: string | undefined;
};

/** Predicates that match an entry to the same entry in a later version, most reliable first. */
type Matchers<T> = readonly ((one: T, other: T) => boolean)[];

/** An entry as it applies to the past instant. `original` is absent if a later version added it. */
type Tracked<T> = { known: T; latest: T; original?: T; isRemoved?: true };

const withoutDates = <T extends Item>({ from, until, afterTerm, afterTermUntil, ...rest }: T) => rest;

const isSameGrant = (one: Representative, other: Representative): boolean =>
  documentOf(one) === documentOf(other) && roleId(one.role) === roleId(other.role);

const sameRepresentative: Matchers<Representative> = [
  (one, other) => isSameGrant(one, other) && one.from === other.from && one.until === other.until,
  (one, other) => isSameGrant(one, other) && one.from === other.from,
  (one, other) => isSameGrant(one, other) && overlap(one, other),
  isSameGrant,
];

const texts = new WeakMap<Item, string>();
const textOf = (item: Item): string => {
  const text = texts.get(item) ?? canonicalJson(withoutDates(item));
  texts.set(item, text);
  return text;
};

const sameClause: Matchers<Item> = [
  (one, other) => one.from === other.from && textOf(one) === textOf(other),
  (one, other) => textOf(one) === textOf(other),
  (one, other) => one.id !== undefined && one.id === other.id,
  (one, other) => one.from !== undefined && one.from === other.from,
];

/** `known` with the dates of `later`. Dropping only `afterTerm` is a dismissal without a date. */
const redated = <T extends Item>(known: T, later: T): T => {
  const { from, until, afterTerm, afterTermUntil } = later;
  const isSame = from === known.from && until === known.until;
  if (isSame && (afterTermUntil === known.afterTermUntil || afterTerm === undefined)) return known;
  const dates = Object.entries({ from, until, afterTerm, afterTermUntil });
  return {
    ...withoutDates(known),
    ...Object.fromEntries(dates.filter(([, value]) => value !== undefined)),
  } as T;
};

const follow = <T extends Item>({ known, original }: Tracked<T>, later: T): Tracked<T>[] => {
  if (original && (later.from === undefined || later.from === original.from))
    return [{ known: redated(original, later), latest: later, original }];
  if (later.from === undefined) return [];
  return [
    {
      known: later.from === known.from ? redated(known, later) : later,
      latest: later,
      ...(original && { original }),
    },
  ];
};

const advance = <T extends Item>(
  tracked: readonly Tracked<T>[],
  version: readonly T[],
  matchers: Matchers<T>,
): Tracked<T>[] => {
  const unmatched = new Set(version);
  const successors = new Map<Tracked<T>, T>();
  // A removed entry must not take the successor of one that is still on record.
  const rounds = [
    tracked.filter(({ isRemoved }) => !isRemoved),
    tracked.filter(({ isRemoved }) => isRemoved),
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
      if (later) return follow(entry, later);
      // A removal has no date, so the entry still held. One that was added and removed since never did.
      return entry.original ? [{ ...entry, isRemoved: true as const }] : [];
    }),
    ...[...unmatched].flatMap((item) => (item.from === undefined ? [] : [{ known: item, latest: item }])),
  ];
};

const listAsKnown = <T extends Item>(
  base: readonly T[] | undefined,
  later: readonly (readonly T[] | undefined)[],
  matchers: Matchers<T>,
): T[] =>
  later
    .reduce(
      (tracked: Tracked<T>[], version) => advance(tracked, version ?? [], matchers),
      (base ?? []).map((item) => ({ known: item, latest: item, original: item })),
    )
    .map(({ known }) => known);

const shifted = (day: string, days: number): string =>
  new Date(Date.parse(day) + days * 86_400_000).toISOString().slice(0, 10);

/** The parts of a term that lie before and after another. */
const outside = (term: Representative, other: Representative): Representative[] => {
  if (!isSameGrant(term, other) || !overlap(term, other)) return [term];
  const { afterTerm, afterTermUntil, ...ended } = term;
  return [
    ...(other.from && (term.from ?? '') < other.from ? [{ ...ended, until: shifted(other.from, -1) }] : []),
    ...(other.until && other.until < (term.until ?? '9') ? [{ ...term, from: shifted(other.until, 1) }] : []),
  ];
};

/**
 * A removed term can overlap one whose dates were moved since, which no mandate may. The earlier entry of the list keeps
 * the shared days, and entries that were stored at the time come first.
 */
const withoutOverlaps = (people: readonly Representative[]): Representative[] => {
  const kept: Representative[] = [];
  for (const entry of people) {
    const same = kept.filter((other) => isSameGrant(entry, other));
    kept.push(...same.reduce((parts, other) => parts.flatMap((part) => outside(part, other)), [entry]));
  }
  return kept;
};

/**
 * A company at a past instant according to what is known now: the version that was stored then, with what later
 * versions say about dates. Every other change takes effect when it is stored ("When a signature counts" in
 * `docs/orders.md`).
 * @param later the versions stored since, oldest first
 */
export const companyAsKnown = (base: Company, later: readonly Company[]): Company => {
  if (later.length === 0) return base;
  const each = <K extends keyof Company>(list: K): Company[K][] => later.map((version) => version[list]);
  return {
    ...base,
    facts: Object.assign({}, ...each('facts'), base.facts),
    people: withoutOverlaps(listAsKnown(base.people, each('people'), sameRepresentative)),
    rules: listAsKnown<NonNullable<Company['rules']>[number]>(base.rules, each('rules'), sameClause),
    approvals: listAsKnown<NonNullable<Company['approvals']>[number]>(
      base.approvals,
      each('approvals'),
      sameClause,
    ),
  };
};
