import { isCpf } from './wording/check-digits.ts';

const separators = ['', '.', ' ', '-', '/'];

/**
 * A regular expression for a CPF in a text, which JavaScript, RE2 and PostgreSQL read alike. It finds the CPF with any or
 * none of its separators, padded to 14 digits, and as a whole value without its leading zeros, but not inside a longer number.
 */
export const cpfPattern = (cpf: string): string => {
  const groups = [cpf.slice(0, 3), cpf.slice(3, 6), cpf.slice(6, 9), cpf.slice(9)];
  const written = `(?:^|[^0-9])(?:000)?${groups.join('[ ./-]?')}(?:[^0-9]|$)`;
  const number = cpf.replace(/^0{1,3}/, '');
  // Matches the CPF without its leading zeros, but only as an entire JSON value or CSV field. JSON may be
  // indented, and a number may end in `.0`.
  const value = `(?:^|[\\t\\n":,;[]|(?:":?|[,[\\n]) +)${number}(?:\\.0+)?(?:$|[\\t\\r\\n",;]| *[}\\]])`;
  return number === cpf ? written : `${written}|${value}`;
};

/** Returns substrings for a fast pre-filter: every text that `cpfPattern` matches contains one of them. */
export const cpfFragments = (cpf: string): string[] =>
  separators.map((separator) => `${cpf.slice(3, 6)}${separator}${cpf.slice(6, 9)}`);

/** Matches without consuming, because two spellings of CPFs can overlap. */
const writtenCpfs = /(?<![0-9])(?=(?:000)?((?:[0-9]{3}[ ./-]?){3}[0-9]{2})(?![0-9]))/g;
const cpfsWithoutZeros = /(?<![0-9])([0-9]{8,10})(?![0-9])/g;

/** Returns the numbers in a text that are spelt like a CPF, as eleven digits. */
export const cpfCandidates = (text: string): string[] => {
  const matches = [...text.matchAll(writtenCpfs), ...text.matchAll(cpfsWithoutZeros)];
  return [...new Set(matches.map(([, found = '']) => found.replace(/[ ./-]/g, '').padStart(11, '0')))];
};

/** Returns every valid CPF whose `cpfPattern` matches a text. */
export const cpfsIn = (text: string): string[] =>
  cpfCandidates(text).filter((cpf) => isCpf(cpf) && new RegExp(cpfPattern(cpf)).test(text));

/** Whether most of a column's filled values are valid CPFs. One random number in a hundred is one by chance. */
export const areMostlyCpfs = (sample: readonly unknown[]): boolean => {
  const values = sample.filter(Boolean).map((value) => String(value).replace(/[.-]/g, ''));
  const cpfs = values.filter((value) => value.length >= 9 && isCpf(value.padStart(11, '0')));
  return 2 * cpfs.length > values.length;
};
