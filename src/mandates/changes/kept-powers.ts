import { roleId } from '../../shared/wording/roles.ts';
import { fieldOf } from '../file/read.ts';
import { asCompany } from '../model/individuals/attorneys.ts';
import { termOf } from '../model/instruments.ts';
import { type Company, documentOf, type Entry, type Person } from '../model/schema.ts';
import { statesOf } from '../view/ends.ts';
import type { Preview } from './schema.ts';

/**
 * Warns if a change shortens the term of an individual's attorney, whom `afterTerm` keeps. For a company that is a doubt.
 * The check only compares two versions of a record, so it is cheap enough for large files.
 */

type Finding = Preview['findings'][number];
type KeptPowerCode = 'attorney_term_kept';

const warning = (code: KeptPowerCode, field: string, message: string): Finding => ({
  severity: 'warning',
  code,
  field,
  message,
});

/** Returns each representative with their effective dates. `key` tells apart the entries of one person. */
const termsIn = (company: Company, now: Date) => {
  const states = statesOf(company, now).people;

  return (company.people ?? []).flatMap((entry, index) => {
    const state = states[index];
    if (!state) return [];

    const isOver = company.active === false || state.state === 'expired' || state.state === 'revoked';
    const key = JSON.stringify([roleId(entry.role), entry.instrument, entry.from]);
    return { ...state, entry, isOver, key, person: documentOf(entry), field: fieldOf(['people', index]) };
  });
};

/**
 * Pairs each entry of the old record with the person's entries that have the same key in the new one. If there are
 * none, it is paired with the person's newly added entries.
 */
const pairsOf = (before: Company, after: Company, now: Date) => {
  const [earlier, later] = [termsIn(before, now), Map.groupBy(termsIn(after, now), ({ person }) => person)];
  const known = new Set(earlier.map(({ person, key }) => person + key));

  return earlier.map((old) => {
    const own = later.get(old.person) ?? [];
    const same = own.filter(({ key }) => key === old.key);
    return { old, next: same.length > 0 ? same : own.filter(({ person, key }) => !known.has(person + key)) };
  });
};

type Pair = ReturnType<typeof pairsOf>[number];

const shortenedTerms = (company: Company, { old, next }: Pair): Finding[] =>
  next.flatMap(({ entry, until, revokedAt, isOver, field }) => {
    const { afterTerm, afterTermUntil } = termOf(company, entry);
    const isShortened = until !== null && until < (old.until ?? '9');
    if (!isShortened || !afterTerm || afterTermUntil === until || revokedAt || isOver) return [];

    const effect = afterTerm === 'stays' ? 'still signs' : 'can still sign, with a review,';
    const message = `${entry.name} ${effect} for ${company.name} after ${until}, because the entry has "afterTerm"; if they left office, delete "afterTerm" and any "afterTermUntil"`;
    return warning('attorney_term_kept', field, message);
  });

const companyFindings = (before: Company, after: Company, now: Date): Finding[] =>
  after.active === false ? [] : pairsOf(before, after, now).flatMap((pair) => shortenedTerms(after, pair));

/** `keptPowerFindings` can warn only if the old or the new record has one of these fields. */
export const keptPowerFields = ['afterTerm'];

/** @param before the stored content that the entry replaces */
export const keptPowerFindings = (before: object | null, { kind, content }: Entry, now: Date): Finding[] => {
  return before && kind === 'people'
    ? companyFindings(asCompany(before as Person), asCompany(content), now)
    : [];
};
