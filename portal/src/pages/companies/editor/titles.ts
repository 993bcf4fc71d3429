import type { MandateCompany } from '../../../../../src/client/openapi.ts';
import {
  isCompoundOf,
  roleForTitle,
  roleStem,
  usualOffices,
} from '../../../../../src/shared/wording/roles.ts';
import { longForm } from '../../../../../src/shared/wording/rules.ts';
import { type Row, textIn, type Values } from './rows.ts';

/** Proposes a role for a title as the user types. */

/** Fills in a new representative's role from the title. A stored representative keeps their role. */
export const roleFromTitle = ({ stored, values }: Row): Values => {
  const title = textIn(values, 'title').trim();
  if (stored || title === '') return {};

  const office = usualOffices.find((one) => roleStem(one) === roleStem(title));
  return { role: office ?? roleForTitle(title, usualOffices) ?? title.toLowerCase() };
};

/**
 * Converts a job title from a legal document to a person's form values. For example, a "Diretora Presidente" is both
 * `diretor` and `presidente`.
 */
export const valuesForOffice = (office: string, roles: readonly string[]): Values => {
  const known = roles.find((role) => roleStem(role) === roleStem(office));
  if (known) return { role: known };
  if (!/^diretor/i.test(office)) return { role: office.toLowerCase() };

  const isPresident = roleStem(office) === roleStem('diretor presidente');
  return { role: 'diretor', title: isPresident ? 'presidente' : office };
};

/** Returns the role, among those that the rules name, that a representative without a title may also have. */
export const doubtfulRole = (
  { values }: Row,
  { rules = [], people = [] }: MandateCompany,
): string | undefined => {
  const role = textIn(values, 'role');
  if (textIn(values, 'title') !== '') return undefined;

  // Collect the roles that the signing rules name. The clerk enters people first, so if there are no rules yet, use the
  // people's roles instead.
  const counted =
    rules.length === 0
      ? people.map((person) => person.role ?? '')
      : rules
          .flatMap(({ allow, require }) => allow ?? require ?? [])
          .flatMap((one) => Object.keys(longForm(one).roles ?? {}));
  const explicit = counted.filter((other) => !isCompoundOf(role, other));
  const named = rules.flatMap(({ signers = [], with: parameters = {} }) => [
    ...signers.flatMap((one) => Object.keys(longForm(one).roles ?? {})),
    ...Object.values(parameters).map(String),
  ]);
  return roleForTitle(role, [...explicit, ...named]);
};
