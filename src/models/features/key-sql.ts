import type { Features } from '../definition/features.ts';

type Keyed = Pick<Features, 'keyType'>;

/** A DuckDB regular expression for the punctuation that `plainDocument` removes. */
const punctuation = String.raw`[\s\p{Z}./\x{2010}-\x{2015}\x{200b}\x{feff}-]`;

/** Returns SQL that normalises a customer's key for joins. It yields null if the text cannot be a key. */
export const keySql = (sql: string, { keyType = 'cpf' }: Keyed): string => {
  const text = `CAST(${sql} AS VARCHAR)`;
  if (keyType === 'id') return `nullif(trim(${text}), '')`;
  const plain = `regexp_replace(${text}, '${punctuation}', '', 'g')`;
  if (keyType === 'cnpj') return `nullif(ltrim(upper(${plain}), '0'), '')`;
  // Fast path for the usual CPF formats. It avoids the regular expression, which costs more than the scan.
  const usual = `CASE WHEN contains(${text}, '.') THEN replace(replace(${text}, '.', ''), '-', '') ELSE ${text} END`;
  // Without its punctuation, a CNPJ with leading zeros can equal somebody's CPF.
  const isCnpj = `regexp_matches(${text}, '/[0-9]{4}')`;
  return `coalesce(TRY_CAST(${usual} AS BIGINT), CASE WHEN NOT ${isCnpj} THEN TRY_CAST(${plain} AS BIGINT) END)`;
};

const checkDigitSql = (length: number, term: (fromRight: number) => string): string =>
  `((${Array.from({ length }, (_, at) => term(at)).join(' + ')}) * 10 % 11 % 10)`;

/** The check digit that follows the first `length` digits of a CPF, given as a number. */
export const cpfDigitSql = (digits: string, length: 9 | 10): string =>
  checkDigitSql(length, (at) => `${digits} // ${10 ** at} % 10 * ${at + 2}`);

/**
 * Returns SQL that tests whether a result of `keySql` is valid, by the same rules as `readDocument`. It never
 * yields null.
 */
export const isValidKeySql = (key: string, { keyType = 'cpf' }: Keyed): string => {
  if (keyType === 'id') return `(${key} IS NOT NULL)`;
  if (keyType === 'cpf')
    return `CASE WHEN ${key} BETWEEN 1 AND 99999999999 THEN ${key} % 11111111111 <> 0
      AND ${cpfDigitSql(`(${key} // 100)`, 9)} = ${key} // 10 % 10 AND ${cpfDigitSql(`(${key} // 10)`, 10)} = ${key} % 10 ELSE false END`;
  const character = (place: number): string => `(ascii(lpad(${key}, 14, '0')[${place}]) - 48)`;
  const holds = (length: number): string =>
    `${checkDigitSql(length, (at) => `${character(length - at)} * ${2 + (at % 8)}`)} = ${character(length + 1)}`;
  return `coalesce(regexp_full_match(${key}, '[0-9A-Z]{1,14}') AND ${holds(12)} AND ${holds(13)}, false)`;
};
