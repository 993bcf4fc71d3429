import type { Holder } from '../contract.ts';

/** A word on a page, and whether a stamp touches it. */
export type Word = { text: string; isCovered: boolean };

/**
 * The words that accompany a name at a signature line. Capacities that create an obligation, such as
 * "avalista" and "fiador", are left out on purpose.
 */
const label =
  /^(nome|cpf|mf|no?|assinatura|cargo|por|sra?|d[aeo]s?|soci[oa]|(diretor|administrador|procurador)a?|presidente|gerente|financeir[oa]|representante|legal|testemunha)$/;

/** A line with more words than this, besides the signer's, is running text. */
const maxOtherWords = 3;

/** Splits text into lower-case words without accents, numbers without punctuation, and symbols. */
const tokensOf = (text: string): string[] =>
  text
    .normalize('NFKD')
    .replaceAll(/\p{M}|(?<=\d)[.-](?=\d)/gu, '')
    .toLowerCase()
    .match(/\p{L}+|\d+|[^\s.,:;()/°–—-]/gu) ?? [];

/** Whether a stamp touches nothing of a line but its signer's name, CPF and title, as printed where they sign. */
export const isOwnCaption = (
  words: readonly Word[],
  { name, cpf }: Pick<Holder, 'name' | 'cpf'>,
): boolean => {
  if (name === null || cpf === null) return false;

  const names = tokensOf(name).filter((token) => /^\p{L}/u.test(token));
  const tokens = words.map(({ text }) => tokensOf(text));
  const isOwn = (token: string): boolean =>
    token === cpf || label.test(token) || names.some((one) => token === one || token === one[0]);
  // A person can have taken a surname since the certificate was issued.
  const isAddedSurname = ({ text }: Word, index: number): boolean =>
    /^\p{Lu}\p{Ll}+,?$/u.test(text) &&
    !/^(avalista|fiador|devedor|garant|emitente)/i.test(text) &&
    /\p{Ll}$/u.test(words[index - 1]?.text ?? '') &&
    tokens.slice(0, index).flat().join() === names.join();

  const others = words.filter((word, index) => !tokens[index]?.every(isOwn) && !isAddedSurname(word, index));
  if (others.length > maxOtherWords || others.some(({ isCovered }) => isCovered)) return false;

  const namesSigner = tokens.flat().some((token) => token === cpf || token === names[0]);
  const isBareLabel =
    others.length === 0 &&
    tokens.flat().some(({ length }) => length > 2) &&
    !/[.;]$/.test(words.at(-1)?.text ?? '');
  return namesSigner || isBareLabel;
};
