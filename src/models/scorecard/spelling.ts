import type { DuckDBConnection } from '@duckdb/node-api';
import { cleanText, readBooleanWord } from '../../platform/columns/read.ts';
import { allRows, quoteName } from '../../platform/duckdb/session.ts';
import { foldText } from '../../shared/wording/accents.ts';
import { readNumber } from '../../shared/written/number.ts';
import { type Characteristic, namedCategories, type Person, pointsOf, type Scorecard } from './scorecard.ts';

/**
 * Normalises a category's case, accents and whitespace. Training merges texts that normalise alike; '' is a
 * missing value.
 */
export const fold = (text: string): string => foldText(cleanText(text));

/** Returns SQL that lower-cases a text, strips its accents and trims it. */
export const foldSql = (text: string): string => `lower(strip_accents(trim(${text})))`;

/**
 * Normalises a category's case, accents and whitespace, and also drops word separators, and an integer's
 * leading zeros and zero decimals. Too loose for merging categories in training.
 */
const looseKey = (text: string): string =>
  fold(text)
    .replaceAll(/(?<=\p{L})[-_ ]+(?=\p{L})/gu, '')
    .replace(/^0*(\d+?)(?:[.,]0{1,2})?$/, '$1');

const flagKey = (text: string): string => readBooleanWord(looseKey(text)) ?? looseKey(text);

type CategoryReader = (text: string) => string | null;

const newReader = (characteristic: Characteristic): CategoryReader => {
  const known = [...namedCategories(characteristic), ...(characteristic.rare ?? [])];
  const isFlag = known.every((text) => readBooleanWord(fold(text)) !== undefined);
  const exact = new Set(known);
  const indexes = [fold, isFlag ? flagKey : looseKey].map((key) => ({ key, texts: Map.groupBy(known, key) }));
  return (text) => {
    if (exact.has(text)) return text;
    for (const { key, texts } of indexes) {
      // Models from earlier training algorithms treat each spelling as a separate category. An unseen
      // spelling maps to the lowest-scoring category that it matches.
      const worst = texts
        .get(key(text))
        ?.reduce((one, next) =>
          pointsOf(characteristic, next) < pointsOf(characteristic, one) ? next : one,
        );
      if (worst !== undefined) return worst;
    }
    return fold(text) === '' ? null : text.trim();
  };
};

/**
 * Reads a number as `lastro load` does: `9.40%`, `0,094`, `R$ 1.250,00`. Blank text is null. Returns the text itself if it
 * is no number, or has two readings, like `1.250`.
 */
export const readNumeric = (text: string): number | string | null => {
  if (fold(text) === '') return null;

  const written = readNumber(text.trim());
  const [value, other] = new Set([written?.['.'] ?? [], written?.[','] ?? []].flat().map(Number));
  return value !== undefined && Number.isFinite(value) && other === undefined ? value : text;
};

const readers = new WeakMap<Characteristic, CategoryReader>();

/**
 * Maps a value to its spelling in the training data. Blank text becomes null, and an unknown category is only
 * trimmed.
 */
const readValue = (
  characteristic: Characteristic,
  value: Person[string],
): NonNullable<Person[string]> | null => {
  if (value === null || value === undefined) return null;
  if (characteristic.kind === 'number') return typeof value === 'string' ? readNumeric(value) : value;
  const read = readers.get(characteristic) ?? newReader(characteristic);
  readers.set(characteristic, read);
  const category = read(String(value));
  return category === String(value) ? value : category;
};

/** Returns only the variables that a scorecard uses, mapped to their spellings in the training data. */
export const readPerson = ({ characteristics }: Scorecard, person: Person): Person =>
  Object.fromEntries(characteristics.map((each) => [each.variable, readValue(each, person[each.variable])]));

/**
 * Returns the scorecard with each category spelling found in a relation mapped to its spelling in the
 * training data, so that scoring in SQL matches scoring a single applicant.
 */
export const withSpellings = async (
  connection: DuckDBConnection,
  card: Scorecard,
  relation: string,
): Promise<Scorecard> => {
  const characteristics: Characteristic[] = [];
  for (const each of card.characteristics) {
    const sql = `SELECT DISTINCT ${quoteName(each.variable)}::VARCHAR AS texto FROM ${relation}`;
    const rows = each.kind === 'category' ? await allRows(connection, sql) : [];
    const spellings = rows.flatMap(({ texto }) => {
      const category = typeof texto === 'string' ? readValue(each, texto) : null;
      return category === texto
        ? []
        : [[String(texto), category === null ? null : String(category)] as const];
    });
    characteristics.push({ ...each, spellings });
  }
  return { ...card, characteristics };
};
