// A pseudonym stands for a CPF in joins and counts: an area, a hyphen, and 80 bits of a keyed hash. It is a computed
// column, not a function, so that a reader cannot apply it to a CPF of their choice.

import { createHmac, hash } from 'node:crypto';
import { quoteName, quoteText } from '../../platform/duckdb/session.ts';
import type { Policies } from '../iceberg/policy-schema.ts';
import type { Field, Schema } from '../iceberg/schema/schema.ts';
import { QueryError } from '../query/engine.ts';
import { documentName } from './column-masks.ts';
import { personalColumns, type TablePolicy } from './table-policy.ts';

export const pseudonymSuffix = '_pseudonimo';

/** The DuckDB variable that holds the key, which thus appears in no SQL text. Queries cannot read variables. */
export const keyVariable = 'pseudonym_key';

const hashLength = 20;

/** Matches a pseudonym, and captures its area. */
export const pseudonymPattern = `^(.+)-[0-9a-f]{${hashLength}}$`;

export const pseudonymName = (column: string): string => `${column.toLowerCase()}${pseudonymSuffix}`;

const contactName = /(^|_)(e_?mail|nome|name|telefone|fone|celular|phone|endereco)s?(_|$)/i;

const holdsDocuments = (column: string, { personal, foundCpfs = [] }: TablePolicy): boolean =>
  documentName.test(column) ||
  personal.get(column.toLowerCase())?.erase !== undefined ||
  foundCpfs.includes(column.toLowerCase());

/** A mask shows nothing of a number, which may be a salary, so a number must be known as a CPF. */
const mayHoldCpfs = ({ name, type }: Field, policy: TablePolicy): boolean => {
  const isDocument = holdsDocuments(name, policy);
  const element = typeof type !== 'string' && type.type === 'list' ? type.element : type;

  if (element === 'string') return isDocument || !contactName.test(name);
  return isDocument && typeof type === 'string' && /^(int|long|double|decimal)/.test(type);
};

/**
 * Whether a masked column probably has other codes than CPFs and CNPJs, whose pseudonyms are null: it is declared as a
 * link, or nothing says that it has documents.
 */
export const mayHoldOtherCodes = ({ name }: Field, policy: TablePolicy): boolean =>
  policy.personal.get(name.toLowerCase())?.via !== undefined || !holdsDocuments(name, policy);

/** Whether a masked column is known to have CPFs. One that is named only for CNPJs has none, unless some were found. */
export const holdsCpfs = (field: Field, policy: TablePolicy): boolean => {
  const name = field.name.toLowerCase();
  const isOfCompanies = name.includes('cnpj') && !name.includes('cpf') && !policy.foundCpfs?.includes(name);
  return !isOfCompanies && !mayHoldOtherCodes(field, policy);
};

/** Returns the masked columns that have a pseudonym, by its name. A stored column of that name takes precedence. */
export const pseudonymColumns = (
  policy: TablePolicy,
  schema: Schema,
  current = schema,
): Map<string, Field> => {
  const shown = personalColumns(policy, schema, current);
  const stored = new Set(schema.fields.map(({ name }) => name.toLowerCase()));

  return new Map(
    schema.fields
      .filter((field) => shown.get(field.name) === 'masked' && mayHoldCpfs(field, policy))
      .map((field) => [pseudonymName(field.name), field] as const)
      .filter(([name]) => !stored.has(name)),
  );
};

/** The area whose pseudonyms a reader gets: `*` for a reader of all, or else the first of theirs. */
export const pseudonymArea = (areas: ReadonlySet<string>): string =>
  areas.has('*') ? '*' : ([...areas].sort()[0] ?? '?');

const areaKey = (personIdKey: string, area: string): string =>
  createHmac('sha256', Buffer.from(personIdKey, 'hex'))
    .update(`lake pseudonyms ${area}`)
    .digest('base64url')
    .slice(0, 32);

/** @throws QueryError if this process has no PERSON_ID_KEY */
export const pseudonymKey = ({ personIdKeys }: Policies, area: string): string => {
  const [current] = personIdKeys?.() ?? [];
  if (current === undefined)
    throw new QueryError("pseudonyms need the installation's PERSON_ID_KEY: set it, or run `lastro up` once");
  return areaKey(current, area);
};

/** Returns a person's pseudonyms in an area, under the current key and the earlier ones. */
export const pseudonymsOf = ({ personIdKeys }: Policies, area: string, cpf: string): string[] =>
  (personIdKeys?.() ?? []).map(
    (key) => `${area}-${hash('sha1', areaKey(key, area) + cpf).slice(0, hashLength)}`,
  );

/** SQL for whether the digit at a position of a CPF, 10 or 11, checks those before it. */
const checkDigitSql = (cpf: string, position: number): string => {
  const digit = (at: number): string => `(ascii(${cpf}[${at}]) - 48)`;
  const terms = Array.from({ length: position - 1 }, (_, at) => `${digit(at + 1)} * ${position - at}`);
  return `(${terms.join(' + ')}) * 10 % 11 % 10 = ${digit(position)}`;
};

/**
 * SQL for a CPF or CNPJ without punctuation, or null for any other text. Digits of another length than eleven are a
 * CPF that lost or gained leading zeros, if its check digits agree. The lambdas only name values.
 */
const plainDocumentSql = (text: string): string => {
  const stripped = `upper(regexp_replace(${text}, '^(\\d+)\\.0$|[\\s\\x{a0}./-]', '\\1', 'g'))`;
  const isCpf = `regexp_full_match(_plain, '0*[1-9]\\d{0,10}') AND ${checkDigitSql('_cpf', 10)} AND ${checkDigitSql('_cpf', 11)}`;

  return `CASE WHEN regexp_full_match(${text}, '\\d{11}') THEN ${text}
    WHEN regexp_full_match(${text}, '\\d{3}\\.\\d{3}\\.\\d{3}-\\d{2}') THEN replace(replace(${text}, '.', ''), '-', '')
    ELSE list_transform([${stripped}], lambda _plain: list_transform([lpad(ltrim(_plain, '0'), 11, '0')], lambda _cpf:
      CASE WHEN regexp_full_match(_plain, '\\d{11}') OR ${isCpf} THEN _cpf
        WHEN regexp_full_match(_plain, '\\d{12,13}|[0-9A-Z]{12}\\d{2}') THEN lpad(_plain, 14, '0') END)[1])[1] END`;
};

/**
 * Returns the SQL of a column's pseudonym. The 192-bit key and the document fit one block of SHA-1, and the result is
 * truncated, so neither length extension nor collision attacks apply. DuckDB's SHA-256 takes twice as long.
 */
export const pseudonymSql = ({ name, type }: Field, area: string): string => {
  const column = quoteName(name);
  const hashed = (text: string): string =>
    `${quoteText(`${area}-`)} || left(sha1(getvariable('${keyVariable}') || ${plainDocumentSql(text)}), ${hashLength})`;

  if (typeof type !== 'string') return `list_transform(${column}, lambda _each: ${hashed('_each')})`;
  return hashed(type === 'string' ? column : `TRY_CAST(${column} AS BIGINT)::VARCHAR`);
};
