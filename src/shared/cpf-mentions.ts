/**
 * Finds CPFs in text. `cpfPattern` defines what counts as a mention of one known CPF. The `cpfCandidates` functions,
 * for JavaScript, DuckDB and PostgreSQL, list the CPFs that a text may mention: they return every CPF whose pattern
 * matches, and may return other numbers too.
 */
import { isCpf } from './wording/check-digits.ts';

/** Placeholder CPF for a person known only by other identifiers, such as a customer id. It matches no text. */
export const unknownCpf = 'unknown';

const separators = ['', '.', ' ', '-', '/'];

/**
 * A regular expression for a CPF in a text, which JavaScript, RE2 and PostgreSQL read alike. It finds the CPF with any or
 * none of its separators, padded to 14 digits, and as a whole value without its leading zeros, but not inside a longer number.
 */
export const cpfPattern = (cpf: string): string => {
  if (cpf === unknownCpf) return '[^\\s\\S]';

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

const elevenDigits = '(?:[0-9]{3}[ ./-]?){3}[0-9]{2}';

/**
 * A CPF has 11 digits, or 8 to 10 without leading zeros. The two forms are searched separately because their matches
 * can overlap: `123456789.00` could be CPF 123.456.789-00 or 001.234.567-89.
 */
const spellings = [`(?:000)?(${elevenDigits})`, '([0-9]{8,10})'];
const wholeNumbers = spellings.map((spelling) => `(?<![0-9])${spelling}(?![0-9])`);
const wholeNumberPatterns = wholeNumbers.map((pattern) => new RegExp(pattern, 'g'));

/** Returns the numbers in a text that are spelt like a CPF, as eleven digits. */
export const cpfCandidates = (text: string): string[] => {
  const matches = wholeNumberPatterns.flatMap((pattern) => [...text.matchAll(pattern)]);
  return [...new Set(matches.map(([, found = '']) => found.replace(/[ ./-]/g, '').padStart(11, '0')))];
};

/** Returns a PostgreSQL query for the possible CPFs in the SQL expression `text`, as 11 digits in the column `cpf`. */
export const cpfCandidatesPostgres = (text: string): string =>
  `SELECT lpad(translate(digits[1], ' ./-', ''), 11, '0') AS cpf
   FROM unnest(ARRAY['${wholeNumbers.join("', '")}']) spelling, regexp_matches(${text}, spelling, 'g') digits`;

/**
 * Returns a DuckDB expression that lists the possible CPFs in the SQL expression `text`, as BIGINTs. DuckDB's regexes
 * have no look-behind to find where a number starts. The expression therefore extracts each sequence of digits and
 * separators first, and then matches CPFs between `\b` boundaries inside it.
 */
export const cpfCandidatesDuckDb = (text: string): string => {
  const runs = `regexp_extract_all(${text}, '[0-9]*(?:[0-9]{8}|${elevenDigits})(?:[ ./-]?[0-9])*')`;
  const isOneNumber = `__run LIKE '___.___.___-__' OR regexp_full_match(__run, '[0-9]{8,11}')`;
  const inRun = spellings.map((spelling) => `regexp_extract_all(__run, '\\b${spelling}\\b')`).join(' || ');

  return `list_transform(
    flatten(list_transform(${runs}, lambda __run: CASE WHEN ${isOneNumber} THEN [__run] ELSE ${inRun} END)),
    lambda __digits: translate(__digits, ' ./-', '')::BIGINT)`;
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
