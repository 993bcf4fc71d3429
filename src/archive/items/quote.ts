// Orders reuse the same few hundred attribute names, and most strings need no escaping, so a cache and a
// regex test are faster than JSON.stringify.

const names = new Map<string, Member>();
const maxNames = 10_000;

const plain = /^[ !#-[\]-~]*$/;

/** Whether a string needs no escaping in JSON. */
export const isPlainText = (text: string): boolean => plain.test(text);

/** Encodes a string as JSON. */
export const quoteText = (text: string): string => (plain.test(text) ? `"${text}"` : JSON.stringify(text));

/** The prefixes of a JSON object member: `"name":` for the first member and `,"name":` for later ones. */
export type Member = { readonly first: string; readonly next: string };

export const memberOf = (name: string): Member => {
  const found = names.get(name);
  if (found !== undefined) return found;
  const first = `${JSON.stringify(name)}:`;
  const member = { first, next: `,${first}` };
  if (names.size < maxNames) names.set(name, member);
  return member;
};
