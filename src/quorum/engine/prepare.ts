import type { QuorumInput, Validity } from '../contract.ts';
import type { Instant } from '../scalars/instant.ts';
import { compareInstants, formatInstant, instantOf } from '../scalars/instant.ts';
import { assessPerson } from './people.ts';

export type Span = { readonly from: Instant | undefined; readonly to: Instant | undefined };

export type Prepared = Readonly<ReturnType<typeof prepare>>;

/**
 * Resolves an input's ids and parses its dates, so that it can be decided any number of times. A person is
 * identified by the rank of their id in UTF-16 order, so that sorting by rank sorts by id.
 * @throws TypeError for an unknown person or group, which `parseInput` would have rejected
 */
export const prepare = (input: QuorumInput) => {
  const at = instantOf(input.at);
  const dates = newDates(at);
  const ids = input.people.map((person) => person.id).sort();
  const rankById = new Map<string, number>();
  for (let rank = 0; rank < ids.length; rank++) rankById.set(ids[rank] ?? '', rank);
  const rankOf = (id: string): number => {
    const rank = rankById.get(id);
    if (rank === undefined) throw new TypeError(`expected the id of a person of the input, found "${id}"`);
    return rank;
  };

  const isWithin = (validity: Validity): boolean => isInside(dates.span(validity), at);

  const people = input.people.map((person) => ({
    rank: rankOf(person.id),
    ...assessPerson(input, person, isWithin),
  }));
  /**
   * The members of each group at the time of the decision (`at`). A person's memberships never overlap, so
   * there are no duplicates.
   */
  const members = new Map(
    input.groups.map((group): [string, number[]] => [
      group.id,
      group.members.flatMap((member) => (isWithin(member) ? rankOf(member.person) : [])),
    ]),
  );
  const rules = input.rules.filter(isWithin);
  return {
    input,
    at,
    /** Person ids in sorted order. A person's index in this list is their rank. */
    ids,
    rankOf,
    /**
     * Each person's rank (position in id order), eligibility status and the reasons for it, in input order.
     */
    people,
    members,
    /** The rules that are valid at the time of the decision (`at`). */
    rules,
    /**
     * The position, in id order, of the person who requests the act; `NOBODY` if there is no requester or
     * they are not among the people.
     */
    requester: input.requester === undefined ? NOBODY : (rankById.get(input.requester) ?? NOBODY),
    signed: input.signed?.map(rankOf),
    limit: input.limit ?? 50,
    /**
     * The first instant after `at` at which anything in the input starts or ends. All dates have been read at
     * this point.
     */
    stableUntil: dates.next(),
  };
};

/** Stands for no person where a person's rank (position in id order) is expected. */
export const NOBODY = -1;

/** Whether the instant is inside `[from, to)`. */
export const isInside = (span: Span, at: Instant): boolean =>
  (!span.from || compareInstants(at, span.from) >= 0) && (!span.to || compareInstants(at, span.to) < 0);

const OPEN: Span = { from: undefined, to: undefined };

/**
 * Returns a parser for an input's validity intervals, which also remembers the earliest start or end after
 * the time of the decision (`at`).
 */
export const newDates = (at: Instant): { span: (validity: Validity) => Span; next: () => string | null } => {
  let next: Instant | undefined;
  const read = (text: string | null | undefined): Instant | undefined => {
    if (text === null || text === undefined) return undefined;
    const instant = instantOf(text);
    if (compareInstants(instant, at) > 0 && (!next || compareInstants(instant, next) < 0)) next = instant;
    return instant;
  };
  return {
    span: ({ from, to }) =>
      (from ?? to) === undefined || (from ?? to) === null ? OPEN : { from: read(from), to: read(to) },
    next: () => (next ? formatInstant(next) : null),
  };
};
