/** The reference model of who is in office, written from "Terms and revocation" in docs/reference/decision-rules.md. */
import { plain } from './model-rules.ts';
import { type Company, type Entry, type Grant, type Instrument, instantOf, type World } from './story.ts';

/**
 * A person's grant of a role, with its effective dates. The person is in office during [begins, ends);
 * `isInOffice` says whether that includes the evaluated instant.
 */
export type Term = Grant &
  Dates & { source: Term | undefined; begins: number; ends: number; isInOffice: boolean };

/** A company's record as evaluated at the instant `now`. */
export type Mandate = Omit<Company, 'people'> & { people: Term[]; now: number };
export type Mandates = Record<string, Mandate>;

type Dates = { from: number; until: number; revokedAt: number };

/** Returns a legal instrument and the chain of instruments from which it is delegated. */
export const instrumentsFrom = (record: Company, key: number | undefined): Instrument[] => {
  const found = record.instruments.find((one) => one.key === key);
  return found ? [found, ...instrumentsFrom(record, found.delegatedFrom)] : [];
};

const narrowest = (all: Partial<Dates>[]): Dates => ({
  from: Math.max(...all.map(({ from = -Infinity }) => from)),
  until: Math.min(...all.map(({ until = Infinity }) => until), Infinity),
  revokedAt: Math.min(...all.map(({ revokedAt = Infinity }) => revokedAt)),
});

/**
 * Returns the validity and revocation dates of a representative, rule or approval, narrowed to those of its
 * legal instrument and of the instruments from which that one is delegated.
 */
export const effectiveDates = (record: Company, entry: Entry): Dates =>
  narrowest([entry, ...instrumentsFrom(record, entry.instrument)]);

const compare = (a: number, b: number): number => Number(a > b) - Number(a < b);

export const chainOf = (term: Term | undefined): Term[] => (term ? [term, ...chainOf(term.source)] : []);

export const termsOf = (record: Company, now: number): Term[] => {
  const grantsOf = (who: string, role: string): Term[] =>
    record.people.filter((one) => one.who === who && plain(one.role) === plain(role)).map(linked);
  const sourceOf = ({ delegatedBy, instrument }: Grant, from: number): Term | undefined => {
    const all = delegatedBy ? grantsOf(delegatedBy.cpf, delegatedBy.role) : [];
    const above = instrumentsFrom(record, instrument).slice(1);
    const named = all.filter((one) => above.some(({ key }) => key === one.instrument));
    const terms = (named.length > 0 ? named : all).toSorted(
      (a, b) => compare(a.from, b.from) || compare(a.revokedAt, b.revokedAt),
    );
    return terms.findLast((one) => one.from <= from) ?? terms[0];
  };
  const linked = (grant: Grant): Term => {
    const dates = effectiveDates(record, grant);
    const source = sourceOf(grant, dates.from);
    const revokedAt = Math.min(dates.revokedAt, source?.revokedAt ?? Infinity);
    return { ...grant, ...dates, revokedAt, source, begins: dates.from, ends: -Infinity, isInOffice: false };
  };
  const predecessorsOf = ({ key, who, role, weight, from }: Term): Term[] => [
    ...grantsOf(who, role).filter((other) => other.key !== key),
    ...record.people
      .filter((other) => weight !== undefined && other.weight !== undefined)
      .map(linked)
      .filter((other) => other.from < from),
  ];
  const beginningOf = (term: Term): number =>
    Math.max(
      term.from,
      ...predecessorsOf(term)
        .map((other) => other.revokedAt)
        .filter((instant) => Math.floor(instant) === term.from && instant <= term.revokedAt),
    );
  const isVoid = (term: Term): boolean =>
    chainOf(term).some((one) => one.from > one.until || one.revokedAt <= beginningOf(one));
  const timed = (term: Term): Term => {
    if (isVoid(term)) return term;
    const source = term.source && timed(term.source);
    const next = grantsOf(term.who, term.role)
      .filter((one) => !isVoid(one))
      .map(beginningOf)
      .filter((instant) => instant > beginningOf(term));
    const { until } = narrowest(instrumentsFrom(record, term.instrument));
    const extended = term.afterTerm
      ? Math.min((term.afterTermUntil ?? Infinity) + 1, until + 1, ...next)
      : -Infinity;
    const begins = Math.max(beginningOf(term), source?.begins ?? -Infinity);
    const ends = Math.min(Math.max(term.until + 1, extended), term.revokedAt, source?.ends ?? Infinity);
    return { ...term, source, begins, ends, isInOffice: begins <= now && now < ends };
  };
  return record.people.map((grant) => timed(linked(grant)));
};

/**
 * Returns the companies' records as evaluated at a scenario step. A revoked rule or approval is treated as
 * having ended yesterday.
 */
export const mandatesAt = (world: World, step: number): Mandates => {
  const now = instantOf(step);
  const mandateOf = (record: Company): Mandate => {
    const dated = <T extends Entry>(entry: T): T => {
      const { from, until, revokedAt } = effectiveDates(record, entry);
      return { ...entry, from, until: revokedAt <= now ? -1 : until };
    };
    const { rules, approvals } = record;
    return {
      ...record,
      now,
      people: termsOf(record, now),
      rules: rules.map(dated),
      approvals: approvals.map(dated),
    };
  };
  return Object.fromEntries(Object.entries(world).map(([id, record]) => [id, mandateOf(record)]));
};
