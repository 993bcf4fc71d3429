import { dayInBrazil } from '../../shared/brazil-time.ts';
import { roleId } from '../../shared/wording/roles.ts';
import { fieldOf } from '../file/read.ts';
import { asCompany } from '../model/individuals/attorneys.ts';
import { chainOf, termOf } from '../model/instruments.ts';
import { type Company, documentOf, type Entry, type Person } from '../model/schema.ts';
import { statesOf } from '../view/ends.ts';
import type { Preview } from './schema.ts';

/**
 * Warns if a change keeps or restores signing powers that were probably meant to end, as when an old file overwrites a
 * revocation. The check only compares two versions of a record, so it is cheap enough for large files.
 */

type Finding = Preview['findings'][number];
type KeptPowerCode = 'term_still_in_force' | 'revocation_removed' | 'death_removed' | 'incapacity_removed';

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
    return warning('term_still_in_force', field, message);
  });

const revivedTerms = ({ name }: Company, { old: { revokedAt }, next }: Pair) => {
  if (!revokedAt || next.some((one) => one.revokedAt && one.revokedAt <= revokedAt)) return [];

  // An entry that starts after the revocation is a new appointment.
  const day = dayInBrazil(new Date(revokedAt));
  return next
    .filter(({ isOver, from }) => !isOver && (from ?? '') <= day)
    .map(({ entry, field }) => {
      const message = `${entry.name} signs again for ${name}, because this change removes the revocation of ${day}; if it still holds, put back "revokedAt: ${revokedAt}"`;
      return { entry, finding: warning('revocation_removed', field, message) };
    });
};

const companyFindings = (before: Company, after: Company, now: Date): Finding[] => {
  if (after.active === false) return [];

  const pairs = pairsOf(before, after, now);
  const revived = pairs.flatMap((pair) => revivedTerms(after, pair));
  const reported = new Set(revived.flatMap(({ entry }) => chainOf(after, entry.instrument)));

  // Also warn if a revocation is removed from a legal document that was not reported above. Even if no representative
  // cites the document, its rules and approvals would apply again.
  const instruments = (after.instruments ?? []).flatMap((instrument, index) => {
    const revokedAt = chainOf(before, instrument.id)[0]?.revokedAt;
    if (!revokedAt || instrument.revokedAt || reported.has(instrument)) return [];

    const message = `this change removes the revocation of "${instrument.id}" from ${after.name}; if it still holds, put back "revokedAt: ${revokedAt}"`;
    return warning('revocation_removed', fieldOf(['instruments', index]), message);
  });

  return [
    ...revived.map(({ finding }) => finding),
    ...instruments,
    ...pairs.flatMap((pair) => shortenedTerms(after, pair)),
  ];
};

const capacityRanks = { represented: 0, assisted: 1, full: 2 };

const postponedDeath = ({ diedOn }: Person, after: Person): Finding[] => {
  if (!diedOn || (after.diedOn && after.diedOn <= diedOn)) return [];

  const message = `signatures made after ${diedOn} by ${after.name}, their attorneys or their sub-delegates can count again, because this change ${after.diedOn ? 'postpones' : 'removes'} the day of death; if it still holds, put back "diedOn: ${diedOn}"`;
  return [warning('death_removed', 'diedOn', message)];
};

const personFindings = (before: Person, after: Person, now: Date): Finding[] => {
  if (after.deceased) return postponedDeath(before, after);

  const { name, capacity = 'full' } = after;
  const attorneys = termsIn(asCompany(after), now).filter(({ isOver }) => !isOver);
  const removed = (
    code: KeptPowerCode,
    field: 'deceased' | 'diedOn' | 'capacity',
    what: string,
  ): Finding[] => {
    const cause = `because this change removes the ${what} on record; if it still holds, put back "${field}: ${before[field]}"`;
    return [
      warning(code, field, `${name} signs again, in person and for those they represent, ${cause}`),
      ...attorneys.map((one) =>
        warning(code, one.field, `${one.entry.name} signs again for ${name}, ${cause}`),
      ),
    ];
  };

  const gainsCapacity = capacityRanks[capacity] > capacityRanks[before.capacity ?? 'full'];
  return [
    ...(before.deceased ? removed('death_removed', before.diedOn ? 'diedOn' : 'deceased', 'death') : []),
    ...(gainsCapacity ? removed('incapacity_removed', 'capacity', 'incapacity') : []),
    ...companyFindings(asCompany(before), asCompany(after), now),
  ];
};

/** `keptPowerFindings` can warn only if the old or the new record has one of these fields. */
export const keptPowerFields = ['revokedAt', 'withoutReserve', 'afterTerm', 'deceased', 'capacity'];

/** @param before the stored content that the entry replaces */
export const keptPowerFindings = (before: object | null, { kind, content }: Entry, now: Date): Finding[] => {
  if (!before) return [];
  if (kind === 'people') return personFindings(before as Person, content, now);
  return kind === 'companies' ? companyFindings(before as Company, content, now) : [];
};
