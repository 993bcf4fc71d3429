import type { Db } from '../../platform/postgres/pool.ts';
import { searchWords } from '../../shared/search-words.ts';

/** The possible interpretations of a search text. */
export type SearchTerms = {
  /** The text as an order key, if it is one. */
  key: string | null;
  /** A CNPJ or CNPJ prefix, without punctuation. */
  cnpj: string | null;
  /** LIKE patterns for a contract id prefix: as typed, and in upper case. */
  contracts: string[];
  /** A tsquery expression for company names. */
  words: string | null;
};

/** Minimum length of a contract id prefix. Shorter ones match too many contracts. */
const shortestContract = 3;

export const readSearchTerms = (typed: string): SearchTerms => {
  const text = typed.trim();
  const bare = text.toUpperCase().replace(/[\s./-]/g, '');
  const words = searchWords(text);
  const pattern = (start: string): string => `${start.replace(/[\\%_]/g, '\\$&')}%`;
  return {
    key: /^ord_[0-9A-Z]{26}$/.test(text) ? text : null,
    // A CNPJ prefix needs at least the first eight characters, which all branches of a company share.
    cnpj: /^(?=.*\d)[0-9A-Z]{8,14}$/.test(bare) ? bare : null,
    contracts: text.length < shortestContract ? [] : [...new Set([text, text.toUpperCase()])].map(pattern),
    // The words contain only letters and digits, so they cannot inject tsquery operators.
    words: words.length === 0 ? null : words.map((word) => `'${word}':*`).join(' & '),
  };
};

const maxCompanies = 500;
const newestOrders = 20_000;

/** Finds companies by name or CNPJ. `all` is false if the result was truncated at `maxCompanies`. */
export const findCompanies = async (
  db: Db,
  { words, cnpj }: SearchTerms,
): Promise<{ documents: string[]; all: boolean }> => {
  const { rows } = await db.query<{ cnpj: string }>(
    `SELECT cnpj FROM empresas WHERE palavras @@ $1::tsquery
     UNION SELECT cnpj FROM empresas WHERE cnpj >= $2 AND cnpj < $2 || '~'
     UNION SELECT $2 WHERE length($2) = 14
     LIMIT ${maxCompanies + 1}`,
    [words, cnpj],
  );
  const documents = rows.map((row) => row.cnpj);
  return { documents: documents.slice(0, maxCompanies), all: documents.length <= maxCompanies };
};

/**
 * Whether the contract prefix matches very many orders, which determines the query plan. PostgreSQL does not
 * know that contract ids correlate with time, so for a rare prefix it might scan all orders from the newest.
 */
export const matchesManyContracts = async (db: Db, { contracts }: SearchTerms): Promise<boolean> => {
  if (contracts.length === 0) return false;
  // One subquery per pattern, because an index supports LIKE but not LIKE ANY.
  const counts = contracts.map(
    (_, index) =>
      `(SELECT count(*) FROM (SELECT FROM envelopes WHERE contrato_id LIKE $${index + 1} LIMIT ${newestOrders}) c)`,
  );
  const { rows } = await db.query<{ many: boolean }>(
    `SELECT ${counts.join(' + ')} >= ${newestOrders} AS many`,
    contracts,
  );
  return rows[0]?.many === true;
};

/**
 * Filters on `order_states`: SQL `conditions`, and the placeholder of the array of areas (null for all areas).
 */
export type Narrowed = { readonly conditions: string; readonly areas: string | null };

/**
 * Returns SQL for the newest orders of company `c.cnpj`. It queries each area separately, because the index
 * is by company and area, so a company's many orders in other areas cost nothing.
 */
export const newestOfCompanySql = ({ conditions, areas }: Narrowed, limit: string): string => {
  const newest = (inArea: string): string =>
    `SELECT envelope_id FROM order_states WHERE requisitante_id = c.cnpj${inArea} AND ${conditions}
     ORDER BY envelope_id DESC LIMIT ${limit}`;
  if (areas === null) return newest('');
  return `SELECT p.envelope_id FROM unnest(${areas}::text[]) AS a (area), LATERAL (${newest(' AND area_id = a.area')}) p
    ORDER BY p.envelope_id DESC LIMIT ${limit}`;
};

/**
 * Returns SQL for the keys of the newest orders that match the terms. It is a union of one indexed, limited
 * query per kind of match. Hundreds of matching companies may have a million orders, so it first finds each
 * company's newest order, and reads only the companies that rank high enough to appear on the page. If a name
 * matches too many companies, it also scans a fixed number of the newest orders; finding older matches
 * requires a longer search text.
 */
export const matchingOrdersSql = (
  { key, contracts, words }: SearchTerms,
  found: {
    readonly companies: { readonly documents: readonly string[]; readonly all: boolean };
    readonly manyContracts: boolean;
  },
  narrowed: Narrowed,
  { most, add }: { most: string; add: (value: unknown) => string },
): string => {
  const { companies, manyContracts } = found;
  const inAreas = narrowed.areas === null ? '' : ` AND area_id = ANY (${narrowed.areas}::text[])`;
  const newest = (condition: string): string =>
    `SELECT envelope_id FROM order_states WHERE ${condition}${inAreas} AND ${narrowed.conditions}
     ORDER BY envelope_id DESC LIMIT ${most}`;
  const ways = [
    ...(key ? [newest(`envelope_id = ${add(key)}`)] : []),
    ...contracts.map((pattern) => {
      const alike = `contrato_id LIKE ${add(pattern)}`;
      if (manyContracts) return newest(alike);
      // OFFSET 0 makes the planner use the contract index first and sort afterwards.
      return `SELECT envelope_id FROM (SELECT envelope_id FROM order_states WHERE ${alike}${inAreas} AND ${narrowed.conditions} OFFSET 0) k
        ORDER BY envelope_id DESC LIMIT ${most}`;
    }),
    `SELECT o.envelope_id FROM (
       SELECT c.cnpj FROM unnest(${add(companies.documents)}::text[]) AS c (cnpj), LATERAL (${newestOfCompanySql(narrowed, '1')}) n
       ORDER BY n.envelope_id DESC LIMIT ${most}
     ) c, LATERAL (${newestOfCompanySql(narrowed, most)}) o ORDER BY o.envelope_id DESC LIMIT ${most}`,
    ...(companies.all
      ? []
      : [
          `SELECT envelope_id FROM (
             SELECT envelope_id, requisitante_id FROM order_states WHERE ${narrowed.conditions}${inAreas}
             ORDER BY envelope_id DESC LIMIT ${newestOrders}
           ) n
           WHERE (SELECT c.palavras @@ ${add(words)}::tsquery FROM empresas c WHERE c.cnpj = n.requisitante_id)
           ORDER BY envelope_id DESC LIMIT ${most}`,
        ]),
  ];
  return ways.map((way) => `(${way})`).join(' UNION ');
};
