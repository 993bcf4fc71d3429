import { officeName, roleId } from '../../shared/wording/roles.ts';
import { type Company, documentOf } from '../model/schema.ts';
import { statesOf } from '../view/ends.ts';
import type { Preview } from './schema.ts';

const officersOf = (company: Company, now: Date) => {
  const states = statesOf(company, now).people;

  return (company.people ?? []).flatMap((entry, index) => {
    const [person, office] = [documentOf(entry), officeName(entry)];
    const key = JSON.stringify([person, roleId(office), entry.instrument, entry.from]);
    const isOver = ['expired', 'revoked'].includes(states[index]?.state ?? '');

    return roleId(entry.role) === 'procurador' ? [] : { name: entry.name, person, office, key, isOver };
  });
};

/** Lists the officers who get an office other than those that they hold or, if their terms are over, held last. */
export const officeChangesOf = (before: Company, after: Company, now: Date): Preview['officeChanges'] => {
  const earlier = Map.groupBy(officersOf(before, now), ({ person }) => person);

  return officersOf(after, now).flatMap(({ name, person, office, key }) => {
    const own = earlier.get(person) ?? [];
    const current = own.filter(({ isOver }) => !isOver);
    const held = (current.length > 0 ? current : own.slice(-1)).map((entry) => entry.office);

    const isKept = own.some((entry) => entry.key === key) || held.map(roleId).includes(roleId(office));
    return held.length === 0 || isKept ? [] : { name, before: [...new Set(held)], after: office };
  });
};
