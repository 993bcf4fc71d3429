/** Roles are compared without case, accents and repeated spaces. */
export const roleId = (role: string): string =>
  role.normalize('NFD').replace(/\p{M}/gu, '').toLowerCase().replace(/\s+/g, ' ').trim();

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

/** Returns the role among `roles` that a title suggests, such as `diretor` for "Diretora Financeira". */
export const roleForTitle = (title: string, roles: readonly string[]): string | undefined => {
  const words = roleStem(title).split(' ');
  const isPresident = /^(vice[ -])?president[ea]$/.test(roleId(title));

  return roles.find((role) => {
    const stem = roleStem(role);
    return isPresident
      ? stem === 'diretor'
      : usualOffices.map(roleStem).includes(stem) && words.length > 1 && words.includes(stem);
  });
};
