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

/** Returns the role, among those that the rules name, that a representative without a title may also have. */
export const doubtfulRole = ({ values }: Row, { rules = [] }: MandateCompany): string | undefined => {
  const role = textIn(values, 'role');
  if (textIn(values, 'title') !== '') return undefined;

  const explicit = rules
    .flatMap(({ allow, require }) => allow ?? require ?? [])
    .flatMap((one) => Object.keys(longForm(one).roles ?? {}))
    .filter((counted) => !isCompoundOf(role, counted));
  const named = rules.flatMap(({ signers = [], with: parameters = {} }) => [
    ...signers.flatMap((one) => Object.keys(longForm(one).roles ?? {})),
    ...Object.values(parameters).map(String),
  ]);
  return roleForTitle(role, [...explicit, ...named]);
};
