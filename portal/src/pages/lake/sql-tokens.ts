type Kind = 'comment' | 'text' | 'number' | 'word' | 'plain';

const words =
  'all and as asc between by case cast cross date desc distinct else end exists false from full group having in inner ' +
  'intersect interval is join left like limit not null on or order outer over partition right select then true union ' +
  'using values when where with';

const token = new RegExp(
  `(--.*|/\\*[^]*?(?:\\*/|$))|('(?:[^']|'')*'?)|(\\b\\d+(?:\\.\\d+)?\\b)|\\b(${words.replaceAll(' ', '|')})\\b`,
  'gi',
);

const kinds: readonly Kind[] = ['comment', 'text', 'number', 'word'];

/** Splits SQL into tokens for highlighting. Concatenated, the tokens equal the input. */
export const tokensOf = (sql: string): { kind: Kind; text: string; at: number }[] => {
  const found: { kind: Kind; text: string; at: number }[] = [];
  let at = 0;
  const add = (kind: Kind, end: number): void => {
    if (end > at) found.push({ kind, text: sql.slice(at, end), at });
    at = end;
  };
  for (const match of sql.matchAll(token)) {
    add('plain', match.index);
    const kind = kinds[match.slice(1).findIndex((part) => part !== undefined)] ?? 'plain';
    add(kind, match.index + match[0].length);
  }
  add('plain', sql.length);
  return found;
};
