import type { Membership } from '../../quorum/contract.ts';
import { dayInBrazil } from '../../shared/brazil-time.ts';

/** `[start, end)` in milliseconds; an open bound is infinite. */
export type Span = { start: number; end: number };

type Dated = { from?: string | null | undefined; to?: string | null | undefined };

export const spanOf = ({ from, to }: Dated): Span => ({
  start: from ? Date.parse(from) : Number.NEGATIVE_INFINITY,
  end: to ? Date.parse(to) : Number.POSITIVE_INFINITY,
});

const instantOf = (time: number): string | null =>
  Number.isFinite(time) ? new Date(time).toISOString() : null;

export const datesOf = ({ start, end }: Span): { from: string | null; to: string | null } => ({
  from: instantOf(start),
  to: instantOf(end),
});

export const intersection = (one: Span, other: Span): Span => ({
  start: Math.max(one.start, other.start),
  end: Math.min(one.end, other.end),
});

/** Returns the shortest span that includes all of these. */
export const hullOf = (spans: readonly Span[]): Span => ({
  start: Math.min(...spans.map(({ start }) => start)),
  end: Math.max(...spans.map(({ end }) => end)),
});

export const isEmpty = ({ start, end }: Span): boolean => start >= end;

export const contains = ({ start, end }: Span, time: number): boolean => start <= time && time < end;

/** A membership with the time span during which the member is in office. */
export type Office = Span & { member: Membership };

/**
 * Returns the time in office for each membership of a group. A term of office that is extended past its end
 * date stops when the same person's next term begins.
 */
export const officesOf = (members: readonly Membership[]): Office[] =>
  [...Map.groupBy(members, ({ person }) => person).values()].flatMap((own) =>
    own.map((member) => {
      const { start, end } = spanOf(member);
      if (!member.extension) return { member, start, end };
      const later = own.map((other) => spanOf(other).start).filter((next) => next > start);
      return { member, start, end: Math.min(spanOf({ to: member.extension.to }).end, ...later) };
    }),
  );

/** Returns the people who hold one of these offices at an instant. */
export const peopleAt = (offices: readonly Office[], time: number): Set<string> =>
  new Set(offices.filter((office) => contains(office, time)).map(({ member }) => member.person));

export const allTime: Span = { start: -Infinity, end: Infinity };

/** Whether a span lasts at most one day, such as the overlap when one term ends on the day that the next begins. */
export const isHandover = ({ start, end }: Span): boolean => start < end && end - start <= 25 * 3_600_000;

/**
 * Whether a person's signing powers were revoked at or before `at`, and they have no term of office that ends
 * after that revocation.
 */
export const isRevoked = (
  { person, revokedAt = [] }: { person: string; revokedAt?: readonly string[] | undefined },
  groups: readonly { members: readonly Membership[] }[],
  at: number,
): boolean => {
  const last = Math.max(...revokedAt.map(Date.parse).filter((time) => time <= at));
  const offices = groups.flatMap(({ members }) => officesOf(members.filter((one) => one.person === person)));
  return Number.isFinite(last) && offices.every(({ end }) => end <= last);
};

/**
 * Splits a time span wherever a term of office begins or ends, and merges adjacent pieces for which `valueAt`
 * returns the same value.
 */
export const timeline = <Value>(
  within: Span,
  offices: readonly Span[],
  valueAt: (time: number) => Value,
): (Span & { value: Value })[] => {
  const cuts = offices.flatMap(({ start, end }) => [start, end]).filter((time) => contains(within, time));
  const pieces: (Span & { value: Value })[] = [];
  for (const start of [...new Set([within.start, ...cuts])].sort((one, other) => one - other)) {
    const value = valueAt(start);
    const last = pieces.at(-1);
    if (last && JSON.stringify(last.value) === JSON.stringify(value)) continue;
    if (last) last.end = start;
    pieces.push({ start, end: within.end, value });
  }
  return pieces;
};

/** Returns the membership shortened to end no later than `to`, which must be after its start. */
export const endingBy = (member: Membership, to: string): Membership => {
  const { extension, ...term } = member;
  const end = Date.parse(to);
  if (spanOf(member).end >= end) return { ...term, to };
  return extension && spanOf({ to: extension.to }).end > end
    ? { ...term, extension: { ...extension, to } }
    : member;
};

/**
 * Merges the members of several roles into one group. While a person holds two of the roles, the membership
 * listed first is used.
 */
export const united = (members: readonly Membership[]): Membership[] => {
  const kept: Membership[] = [];
  for (const member of members) {
    const own = spanOf(member);
    const taken = kept.filter(({ person }) => person === member.person).map(spanOf);
    if (taken.every((other) => isEmpty(intersection(own, other)))) {
      kept.push(member);
      continue;
    }
    const { extension: _, ...term } = member;
    const pieces = timeline(own, taken, (time) => taken.some((other) => contains(other, time)));
    for (const piece of pieces.filter(({ value }) => !value))
      kept.push({ ...(piece.end === own.end ? member : term), ...datesOf(piece) });
  }
  return kept;
};

/** The last valid day of something that ends at this instant. */
export const lastDayOf = (end: string): string => dayInBrazil(new Date(Date.parse(end) - 1));
