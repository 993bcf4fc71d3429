import { ignoresCase, isBinaryCollation } from './collations.ts';
import { unsupported } from './syntax.ts';

// PostgreSQL's LIKE has no character classes, and its regular expressions ignore collations. A LIKE pattern
// therefore becomes a regular expression in which each character is replaced by the class of characters that
// the SQL Server collation treats as equal to it.

const between = (first: number, last: number): string[] =>
  Array.from({ length: last - first + 1 }, (_, at) => String.fromCodePoint(first + at));

/** The Latin characters that are tested for equality: printable ASCII, Latin-1 and Latin Extended-A. */
const latin = [...between(0x20, 0x7e), ...between(0xa1, 0xac), ...between(0xae, 0x17f)];

type Compare = (one: string, other: string) => number;

const comparisonOf = (collation: string): Compare => {
  const sensitivity = ignoresCase(collation) ? (/_CI_AI/i.test(collation) ? 'base' : 'accent') : 'variant';
  return new Intl.Collator('en', { sensitivity }).compare;
};

const escaped = (character: string): string => character.replace(/[\\^$.|?*+()[\]{}-]/, '\\$&');

/** Builds the content of a regex character class, with runs of consecutive characters written as ranges. */
const classOf = (characters: readonly string[]): string => {
  const codes = [...new Set(characters.map((each) => each.codePointAt(0) ?? 0))].sort((a, b) => a - b);
  return codes
    .map((code, at) => {
      const isInside = codes[at - 1] === code - 1 && codes[at + 1] === code + 1;
      return isInside ? '\0' : escaped(String.fromCodePoint(code));
    })
    .join('')
    .replace(/\0+/g, '-');
};

const equalsOf = (character: string, collation: string): string[] => {
  if (!ignoresCase(collation) || !/\p{L}/u.test(character)) return [character];
  const compare = comparisonOf(collation);
  const candidates = [...latin, character.toLowerCase(), character.toUpperCase()];
  return [character, ...candidates.filter((each) => each.length === 1 && compare(each, character) === 0)];
};

/** A range follows the sort order of the collation: `[a-c]` contains `á`, and `[0-9]` contains `²`. */
const rangeOf = (first: string, last: string, collation: string): string[] => {
  if (isBinaryCollation(collation)) return between(first.charCodeAt(0), last.charCodeAt(0));
  // SQL collations and Windows collations disagree on whether `a` sorts before `A`.
  if (!/^\d\d$/.test(first + last) && !(/^[a-z]{2}$/i.test(first + last) && ignoresCase(collation)))
    return unsupported(`the range [${first}-${last}] under the collation ${collation}`);
  const compare = comparisonOf(collation);
  return latin.filter((each) => compare(first, each) <= 0 && compare(each, last) <= 0);
};

/** A regular expression that matches this text under a collation. */
export const literalPattern = (text: string, collation: string): string =>
  [...text]
    .map((character) => {
      const equals = new Set(equalsOf(character, collation));
      return equals.size > 1 ? `[${classOf([...equals])}]` : escaped(character);
    })
    .join('');

type Piece = { readonly character: string; readonly isEscaped: boolean };

const isWildcard = (piece: Piece | undefined, character: string): boolean =>
  piece?.character === character && !piece.isEscaped;

const bracketPattern = (pieces: readonly Piece[], collation: string): string => {
  const isNegated = isWildcard(pieces[0], '^');
  const members: string[] = [];
  for (let at = isNegated ? 1 : 0; at < pieces.length; at++) {
    const [first = '', last] = [pieces[at]?.character, pieces[at + 2]?.character];
    const isRange = isWildcard(pieces[at + 1], '-') && last !== undefined;
    members.push(...(isRange ? rangeOf(first, last, collation) : equalsOf(first, collation)));
    if (isRange) at += 2;
  }
  if (members.length === 0) return unsupported('an empty character class');
  return `[${isNegated ? '^' : ''}${classOf(members)}]`;
};

/** A LIKE pattern as a regular expression, without anchors. @throws UntranslatableError */
export const likePattern = (pattern: string, collation: string, escapeMark?: string): string => {
  const pieces: Piece[] = [];
  const characters = [...pattern];
  for (let at = 0; at < characters.length; at++) {
    const isEscaped = characters[at] === escapeMark;
    const character = characters[isEscaped ? ++at : at] ?? unsupported('a pattern that ends with its ESCAPE');
    pieces.push({ character, isEscaped });
  }
  let regex = '';
  for (let piece = pieces.shift(); piece; piece = pieces.shift()) {
    if (isWildcard(piece, '%')) regex += '.*';
    else if (isWildcard(piece, '_')) regex += '.';
    else if (isWildcard(piece, '[')) {
      const end = pieces.findIndex((each) => isWildcard(each, ']'));
      if (end < 0) return unsupported('a pattern with an unclosed [');
      regex += bracketPattern(pieces.splice(0, end + 1).slice(0, -1), collation);
    } else regex += literalPattern(piece.character, collation);
  }
  return regex;
};
