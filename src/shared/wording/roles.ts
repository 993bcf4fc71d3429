import { foldText } from './accents.ts';

/** Roles are compared without case, accents and repeated spaces. */
export const roleId = (role: string): string => foldText(role);

/**
 * Returns a role's stem, which is the same for spellings that differ only in gender or number. Short words
 * ("classe A") are unchanged.
 */
export const roleStem = (role: string): string =>
  roleId(role)
    .replace(/\(([aeo]?s|[ao])\)|\/([aeo]?s|a)\b|[ºª°]|(?<=\d)[ao]\b|\./g, '')
    .trim()
    .split(/[ \p{Pd}]+/u)
    .map((word) => {
      if (/^d[aeo]s?$/.test(word)) return 'd';
      return word.length > 3 ? word.replace(/(?<=[ae])is$/, 'l').replace(/[aeo]*s?$/, '') : word;
    })
    .join(' ');

export const usualOffices = ['diretor', 'administrador', 'procurador', 'gerente', 'conselheiro'];
const usualStems = usualOffices.map(roleStem);

/** Returns the role among `roles` that a title suggests, such as `diretor` for "Diretora Financeira". */
export const roleForTitle = (title: string, roles: readonly string[]): string | undefined => {
  const words = roleStem(title).split(' ');
  const isPresident = /^(vice[ -])?president[ea]$/.test(roleId(title));
  const offices = isPresident
    ? ['diretor']
    : usualStems.filter((stem) => words.length > 1 && words.includes(stem));

  return offices.length === 0
    ? undefined
    : [...new Set(roles)].find((role) => offices.includes(roleStem(role)));
};
