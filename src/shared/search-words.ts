/**
 * Maximum length of a search word. A `tsvector` limits a word to 2 KiB, and real names have no words near
 * that long.
 */
const longestWord = 60;

/**
 * The words by which a name is found: `Agro-Pecuária S.A.` by `agro`, `pecuaria` and `sa`. They contain only letters
 * and digits, so they are safe in a search expression.
 */
export const searchWords = (text: string): string[] => [
  ...new Set(
    text
      .normalize('NFD')
      .replace(/[\p{M}./]/gu, '')
      .toLowerCase()
      .split(/[^\p{L}\p{N}]+/u)
      .filter((word) => word !== '')
      .map((word) => word.slice(0, longestWord)),
  ),
];
