import { dayInBrazil } from '../../shared/brazil-time.ts';
import type { Company, Instrument, Representative } from './schema.ts';

/** The dates of a representative, rule, approval or instrument. */
export type Term = Pick<Representative, 'from' | 'until' | 'afterTerm' | 'afterTermUntil' | 'revokedAt'>;

type WithInstruments = Pick<Company, 'instruments'>;

const indexes = new WeakMap<readonly Instrument[], ReadonlyMap<string, Instrument>>();

/** Returns an instrument and those that it is delegated from, nearest first. Stops at a cycle. */
export const chainOf = ({ instruments }: WithInstruments, id: string | undefined): Instrument[] => {
  if (!instruments || id === undefined) return [];
  const byId = indexes.get(instruments) ?? new Map(instruments.map((one) => [one.id, one]));
  indexes.set(instruments, byId);
  const chain = new Set<Instrument>();
  for (let one = byId.get(id); one && !chain.has(one); one = byId.get(one.delegatedFrom ?? ''))
    chain.add(one);
  return [...chain];
};

/** Returns the earliest of the given days or normalised instants. */
export const earliest = (...dates: (string | undefined)[]): string | undefined => dates.sort()[0];

const narrowed = (term: Term, limit: Term): Term => {
  const outlasts = limit.until === undefined || (term.until !== undefined && term.until < limit.until);
  const afterTerm = outlasts ? term.afterTerm : undefined;
  return {
    from: (limit.from ?? '') > (term.from ?? '') ? limit.from : term.from,
    until: earliest(term.until, limit.until),
    afterTerm,
    afterTermUntil: afterTerm && earliest(term.afterTermUntil, limit.until),
    revokedAt: earliest(term.revokedAt, limit.revokedAt),
  };
};

/**
 * Returns the effective term of a representative, rule or approval: its own dates, narrowed by its instrument and by
 * those that the instrument is delegated from. `grantTermOf` also follows `delegatedBy`.
 */
export const termOf = (company: WithInstruments, entry: Term & Pick<Representative, 'instrument'>): Term => {
  const { from, until, afterTerm, afterTermUntil, revokedAt } = entry;
  const own: Term = { from, until, afterTerm, afterTermUntil, revokedAt };
  return chainOf(company, entry.instrument).reduce(narrowed, own);
};

export const addDays = (day: string, days: number): string =>
  new Date(Date.parse(day) + days * 86_400_000).toISOString().slice(0, 10);

/**
 * Returns the days that a term of office covers, which other terms of the same person and role must not
 * overlap. The day of a revocation is excluded.
 */
export const daysOf = ({ from, until, revokedAt }: Term): Pick<Term, 'from' | 'until'> => ({
  from,
  until: earliest(until, revokedAt && addDays(dayInBrazil(new Date(revokedAt)), -1)),
});

export const isPowerOfAttorney = ({ kind }: Pick<Instrument, 'kind'>): boolean =>
  kind === 'procuracao' || kind === 'substabelecimento';

/** Returns the powers of attorney that were granted to this person and to nobody else. */
export const personalInstruments = (company: Company, cpf: string): Instrument[] => {
  const { instruments = [], people = [] } = company;
  return instruments.filter(({ id, kind }) => {
    const holders = people.filter(({ instrument }) => instrument === id);
    return isPowerOfAttorney({ kind }) && holders.length > 0 && holders.every((entry) => entry.cpf === cpf);
  });
};
