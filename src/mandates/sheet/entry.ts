import { roleId } from '../../shared/wording/roles.ts';
import { chainOf, termOf } from '../model/instruments.ts';
import { isBounding } from '../model/papers/attorneys.ts';
import type { Company, Representative } from '../model/schema.ts';
import type { SheetRow } from './rows.ts';
import { isSameRole } from './terms.ts';

/**
 * Returns the fields that a new term inherits from the person's latest term in that role, so that a renewal never
 * lifts a restriction by omission. That includes a power of attorney that bounds its holder.
 */
export const renewalOf = (
  company: Company,
  terms: readonly Representative[],
  givenRole?: unknown,
): Partial<Representative> | undefined => {
  const firstDay = (entry: Representative): string => termOf(company, entry).from ?? '';
  const latest = terms.toSorted((one, other) => firstDay(one).localeCompare(firstDay(other))).at(-1);
  if (!latest) return undefined;

  const instrument = chainOf(company, latest.instrument).some((one) => isBounding(company, one))
    ? latest.instrument
    : undefined;
  // A title can grant powers, so it passes to the new term only if the row repeats it.
  const title = isSameRole(latest.title, givenRole) ? latest.title : undefined;
  const { role, delegatedBy, upTo, limits, suspended, reservations, access } = latest;
  return { role, title, instrument, delegatedBy, upTo, limits, suspended, reservations, access };
};

/**
 * Applies a row to a stored entry. A field that the row lacks is unchanged.
 * @param isNamed whether a rule of the company names the role with this id
 */
export const entryOf = (
  { values: { cnpj: _cnpj, company: _company, ...given } }: SheetRow,
  stored: Partial<Representative> = {},
  isNamed: (role: string) => boolean,
): Record<string, unknown> => {
  const entry: Record<string, unknown> = { ...stored, ...given };
  const { role, until, reservations = [] } = stored;
  // Keep the stored spelling of the role if no rule names the new one, so that the rules still apply to the
  // person.
  if (
    isSameRole(role, given.role) &&
    roleId(String(role)) !== roleId(String(given.role)) &&
    !isNamed(roleId(String(given.role)))
  )
    entry.role = role;
  // A sheet that still gives the title as the role does not undo the role that a person confirmed.
  if (given.title === undefined && isSameRole(stored.title, given.role))
    Object.assign(entry, { role, title: stored.title });
  // Moving the last day earlier also removes any extension of the term, as it does in the portal.
  if (until !== undefined && typeof given.until === 'string' && given.until < until)
    Object.assign(entry, { afterTerm: undefined, afterTermUntil: undefined });
  // If several free-text restrictions are stored, one cell cannot say which it replaces, so add it to them.
  if (reservations.length > 1 && Array.isArray(given.reservations))
    entry.reservations = [...new Set([...reservations, ...given.reservations])];
  return Object.fromEntries(Object.entries(entry).filter(([, value]) => value !== undefined));
};
