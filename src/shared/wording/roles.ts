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

const compoundStems = ['sócio-administrador', 'sócio-gerente', 'sócio-diretor'].map(roleStem);

/** Whether an office is that of a managing partner, in any gender, and `role` is one of its two halves. */
export const isCompoundOf = (office: string, role: string): boolean => {
  const stem = roleStem(office);
  return compoundStems.includes(stem) && stem.split(' ').includes(roleStem(role));
};

const ownerStems = ['sócio', 'quotista', 'cotista', 'acionista'].map(roleStem);

/** Whether a role denotes only ownership, such as `sócia` or `sócio quotista`, unlike an office such as `diretor`. */
export const isOwnerRole = (role: string): boolean =>
  roleStem(role)
    .split(' ')
    .every((word) => ownerStems.includes(word));

/** Whether a member of a company is a partner: their role says so, or they hold shares (`weight`). */
export const isPartner = ({ role, weight }: { role: string; weight?: unknown }): boolean =>
  weight !== undefined || isOwnerRole(role) || isCompoundOf(role, 'sócio');

const pluralWord = (word: string): string => {
  if (word.length < 4 || /^vice$|s$/i.test(word)) return word;
  if (/[rz]$/.test(word)) return `${word}es`;
  return /[aeo]$/.test(word) ? `${word}s` : word.replace(/al$/, 'ais').replace(/[eé]l$/, 'eis');
};

/** Returns a role in the plural: "diretores de vendas". A label such as "classe A" becomes "ocupantes do cargo classe A". */
export const pluralRole = (role: string): string => {
  const [, head = '', rest = ''] = /^(.*?)( d[aeo]s? .*)?$/s.exec(role) ?? [];
  const isLabel = !/^\p{L}{4,}([ -]\p{L}{4,})*$/u.test(head) || head.includes('ão');
  return isLabel ? `ocupantes do cargo ${role}` : head.replaceAll(/\p{L}+/gu, pluralWord) + rest;
};

/** Names an office: `diretor`, `Diretor Financeiro`, or `diretor, presidente` if the title omits the role. */
export const officeName = ({ role, title }: { role: string; title?: string | undefined }): string => {
  if (!title) {
    return role;
  }

  return roleId(title).includes(roleId(role)) ? title : `${role}, ${title}`;
};
