import { dayInBrazil } from '../../shared/brazil-time.ts';
import { type Company, documentOf } from '../model/schema.ts';
import { statesOf } from '../view/ends.ts';
import type { Preview } from './schema.ts';

const revocationsOf = (company: Company, now: Date) => {
  const states = statesOf(company, now).people;
  return (company.people ?? []).flatMap((entry, index) => {
    const at = states[index]?.revokedAt;
    const key = JSON.stringify([documentOf(entry), entry.role, entry.instrument, at]);
    return at ? [{ entry, at, key }] : [];
  });
};

/**
 * Returns the people whom a change revokes, directly or through an instrument or a delegator, with the roles that
 * they still hold afterwards.
 */
export const departuresOf = (before: Company | null, after: Company, now: Date): Preview['departures'] => {
  const known = new Set(before ? revocationsOf(before, now).map(({ key }) => key) : []);
  const added = revocationsOf(after, now).filter(({ key }) => !known.has(key));
  const current = statesOf(after, now).people;

  return [...Map.groupBy(added, ({ entry }) => documentOf(entry))].map(([document, revocations]) => {
    const at =
      revocations
        .map((revocation) => revocation.at)
        .toSorted()
        .at(-1) ?? '';
    const day = dayInBrazil(new Date(at));

    const keeps = (after.people ?? []).flatMap((entry, index) => {
      const { state, until = null, revokedAt = null } = current[index] ?? {};
      const isOver =
        state === 'expired' ||
        state === 'revoked' ||
        (revokedAt !== null && revokedAt <= at) ||
        (until !== null && until < day && !entry.afterTerm);
      if (documentOf(entry) !== document || isOver) return [];
      return [{ role: entry.role, until: entry.afterTerm ? (entry.afterTermUntil ?? null) : until }];
    });
    return { name: revocations[0]?.entry.name ?? '', day, keeps };
  });
};
