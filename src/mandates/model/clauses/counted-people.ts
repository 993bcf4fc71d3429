import { isCompoundOf, roleId, roleStem } from '../../../shared/wording/roles.ts';
import { holds } from '../groups.ts';
import { delegationOf } from '../members.ts';
import { citesPowerOfAttorney } from '../papers/attorneys.ts';
import {
  type Company,
  isProportional,
  type MandateRule,
  type Representative,
  type Signers,
} from '../schema.ts';

/** Whether an entry has a role or title, as `allow` and `require` read it: a sócio-administrador has both roles. */
export const countsAs = (entry: Representative, role: string): boolean =>
  holds(entry, role) || isCompoundOf(entry.role, role) || isCompoundOf(entry.title ?? '', role);

/** Returns the attorney at the head of an entry's sub-delegations, or else the entry itself. */
export const firstAttorneyOf = (company: Company, entry: Representative): Representative =>
  delegationOf(company, entry).findLast((grant) => citesPowerOfAttorney(company, grant)) ?? entry;

/** Returns the entries that one role of an `allow` or `require` counts. `counts` is its whole alternative. */
export const countedEntries = (
  company: Company,
  rule: MandateRule,
  role: string,
  counts: NonNullable<Signers['roles']>,
): Representative[] => {
  const isProportion = isProportional(counts[role] ?? 1);
  const named = Object.keys(counts).map(roleId);
  const isOtherSpelling = (entry: Representative): boolean =>
    roleStem(entry.role) === roleStem(role) && !named.includes(roleId(entry.role));
  // Hundreds of attorneys share a few offices, and comparing spellings is slow.
  const byOffice = new Map<string, boolean>();
  const matches = (entry: Representative): boolean => {
    const office = `${entry.role}\n${entry.title}`;
    const isMatch =
      byOffice.get(office) ?? (countsAs(entry, role) || (isProportion && isOtherSpelling(entry)));
    byOffice.set(office, isMatch);
    return isMatch;
  };

  // A sub-delegate takes the delegator's place. Only a power of attorney's own rule can also name the sub-delegate's role.
  const isInGrant = citesPowerOfAttorney(company, rule);
  return (company.people ?? []).filter(
    (entry) => matches(firstAttorneyOf(company, entry)) || (isInGrant && matches(entry)),
  );
};
