import { dayInBrazil } from '../../shared/brazil-time.ts';
import { startOfDay } from '../../shared/local-days.ts';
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

/** An instrument's first day. */
export const startOf = ({ from, issued }: Pick<Instrument, 'from' | 'issued'>): string | undefined =>
  from ?? issued;

/** The last days that replacements give, by the id of the instrument or rule that is replaced. */
type LastDays = Record<'replaces' | 'replacesRules', Map<string, string[]>>;

const lastDayIndexes = new WeakMap<readonly Instrument[], LastDays>();

/** An instrument that was never in force replaces nothing. */
const lastDaysIn = (instruments: readonly Instrument[]): LastDays => {
  const known = lastDayIndexes.get(instruments);
  if (known) return known;

  const index: LastDays = { replaces: new Map(), replacesRules: new Map() };
  for (const instrument of instruments) {
    const { until = '9', revokedAt, replaces, replacesRules } = instrument;
    const start = (replaces ?? replacesRules) && startOf(instrument);
    if (!start || until < start) continue;
    if (revokedAt && Date.parse(revokedAt) <= Date.parse(startOfDay(start))) continue;

    for (const field of ['replaces', 'replacesRules'] as const)
      for (const id of instrument[field] ?? [])
        index[field].set(id, [...(index[field].get(id) ?? []), addDays(start, -1)]);
  }

  lastDayIndexes.set(instruments, index);
  return index;
};

/** A representative, rule or approval. Only a rule has an `id`. */
export type Dated = Term & Pick<Representative, 'instrument'> & { id?: string | undefined };

/** Returns an entry's last day before another instrument replaces it or its instrument, if one does. */
export const replacedAfter = (company: WithInstruments, entry: Dated): string | undefined => {
  if (!company.instruments) return undefined;

  const { replaces, replacesRules } = lastDaysIn(company.instruments);
  const chain = chainOf(company, entry.instrument);
  // A rule of a later instrument may reuse the id of a replaced one.
  const start = (chain[0] && startOf(chain[0])) ?? '';
  const own = replacesRules.get(entry.id ?? '')?.filter((lastDay) => start <= lastDay) ?? [];
  return earliest(...chain.flatMap(({ id }) => replaces.get(id) ?? []), ...own);
};

/** The latest `from` of an entry and its instruments, whatever their `issued`. */
export const statedStartOf = (company: WithInstruments, entry: Dated): string | undefined =>
  [entry, ...chainOf(company, entry.instrument)]
    .flatMap(({ from }) => from ?? [])
    .sort()
    .at(-1);

const limitingByLaws = new WeakMap<readonly Instrument[], Instrument[]>();

/** A term in months ends on the day of the same number (Código Civil, art. 132), or on the last of a shorter month. */
const addMonths = (day: string, months: number): string => {
  const [year = 0, month = 0, date = 0] = day.split('-').map(Number);
  const end = Math.min(Date.UTC(year, month - 1 + months, date), Date.UTC(year, month + months, 0));
  return new Date(Math.min(end, Date.UTC(9999, 0))).toISOString().slice(0, 10);
};

/**
 * Returns the longest term that the by-laws allow a procuração, if they limit it. Its `lastDay` is undefined if the
 * record does not say when the procuração began.
 * @param entryFrom the holder's own first day, which stands in for a missing date of the procuração
 */
export const longestTermOf = (
  { instruments = [] }: WithInstruments,
  paper: Instrument,
  entryFrom?: string,
): { months: number; lastDay: string | undefined } | undefined => {
  const byLaws = limitingByLaws.get(instruments) ?? instruments.filter((one) => one.maxAttorneyMonths);
  limitingByLaws.set(instruments, byLaws);
  if (byLaws.length === 0 || paper.kind !== 'procuracao' || paper.adJudicia) return undefined;

  const start = startOf(paper) ?? entryFrom;
  const limits = byLaws.flatMap(({ id, maxAttorneyMonths, ...dates }) => {
    const { from = '', until = '9' } = daysOf(dates);
    const lastDay = earliest(until, replacedAfter({ instruments }, { instrument: id })) ?? until;
    const wasInForce = start === undefined ? from <= lastDay : from <= start && start <= lastDay;
    return wasInForce ? (maxAttorneyMonths ?? []) : [];
  });
  const months = Math.min(...limits);
  return limits.length > 0 ? { months, lastDay: start && addMonths(start, months) } : undefined;
};

/**
 * Returns the effective term of a representative, rule or approval: its own dates, narrowed by its instrument, by
 * those that the instrument is delegated from, and by whatever replaces them. `grantTermOf` also follows `delegatedBy`.
 * The term may be empty.
 */
export const termOf = (company: WithInstruments, entry: Dated): Term => {
  const { from, until, afterTerm, afterTermUntil, revokedAt } = entry;
  const chain = chainOf(company, entry.instrument);
  const limits = chain.flatMap((paper): Term[] =>
    isPowerOfAttorney(paper)
      ? [{ ...paper, from: startOf(paper) }, { until: longestTermOf(company, paper, from)?.lastDay }]
      : [paper],
  );
  const lastDay = replacedAfter(company, entry);
  if (lastDay) limits.push({ until: lastDay });
  const term = limits.reduce(narrowed, { from, until, afterTerm, afterTermUntil, revokedAt });

  // By-laws can restate a term that ended before they were issued, such as that of a director who stays in office.
  const issued = chain[0]?.issued;
  return term.from === undefined && issued && issued <= (until ?? '9') ? { ...term, from: issued } : term;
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

export const isCharter = ({ kind }: Instrument): boolean => kind === 'contrato_social' || kind === 'estatuto';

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
