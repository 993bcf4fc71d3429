import type { MandateCompany } from '../../../../../src/client/openapi.ts';
import { longForm } from '../words/rules.ts';
import { type Row, textIn, type Values } from './rows.ts';

/** Proposes a role for a title as the user types. A test keeps the proposals equal to the server's. */

const usualOffices = ['diretor', 'administrador', 'procurador', 'gerente', 'conselheiro'];
const office = /^(diretor|administrador|procurador|gerent|conselheir)[aeo]?s?$/;

const wordsOf = (text: string): string[] =>
  text
    .toLowerCase()
    .trim()
    .split(/[\s\p{Pd}]+/u);
const officeOf = (word: string): string | undefined => office.exec(word)?.[1];

/** Returns the role among `roles` that a title suggests, such as `diretor` for "Diretora Financeira". */
export const roleForTitle = (title: string, roles: readonly string[]): string | undefined => {
  const words = wordsOf(title);
  const isPresident = /^(vice )?president[ea]$/.test(words.join(' '));
  const offices = isPresident ? ['diretor'] : words.flatMap((word) => officeOf(word) ?? []);

  return roles.find((role) => offices.includes(officeOf(role.toLowerCase()) ?? ''));
};

/** Fills in a new representative's role from the title. A stored representative keeps their role. */
export const roleFromTitle = ({ stored, values }: Row): Values => {
  const title = textIn(values, 'title').trim();
  if (stored || title === '') return {};

  return { role: roleForTitle(title, usualOffices) ?? title.toLowerCase() };
};

/** Returns the role, among those that the rules name, that a representative without a title may also have. */
export const doubtfulRole = ({ values }: Row, { rules = [] }: MandateCompany): string | undefined => {
  const role = textIn(values, 'role');
  if (textIn(values, 'title') !== '' || officeOf(role.toLowerCase().trim())) return undefined;

  const named = rules.flatMap(({ signers = [], with: parameters = {} }) => [
    ...signers.flatMap((one) => Object.keys(longForm(one).roles ?? {})),
    ...Object.values(parameters).map(String),
  ]);
  return roleForTitle(role, named);
};
