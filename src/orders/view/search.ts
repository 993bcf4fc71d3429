import type { Db } from '../../platform/postgres/pool.ts';
import { searchWords } from '../../shared/search-words.ts';
import { isCpf } from '../../shared/wording/check-digits.ts';

/** The possible interpretations of a search text. */
export type SearchTerms = {
  /** The text as an order key, if it is one. */
  key: string | null;
  /** A CNPJ or CNPJ prefix, without punctuation. */
  cnpj: string | null;
  /** LIKE patterns for a contract id prefix: as typed, and in upper case. */
  contracts: string[];
  /** A part of a contract id, as `plain_contract` writes it. */
  contractPart: string | null;
  /** A tsquery expression for company names. */
  words: string | null;
  /** A tsquery expression for people's names. */
  person: string | null;
  cpf: string | null;
};

/** Minimum length of a part of a contract id or of a person's name. Shorter ones match too many orders. */
const shortestPart = 3;

export const readSearchTerms = (typed: string): SearchTerms => {
  const text = typed.trim();
  const bare = text.toUpperCase().replace(/[\s./-]/g, '');
  const words = searchWords(text);
  const pattern = (start: string): string => `${start.replace(/[\\%_]/g, '\\$&')}%`;
  const key = /^ord_[0-9A-Z]{26}$/.test(text) ? text : null;
  const plain = text.replace(/[^0-9A-Za-z]/g, '').toUpperCase();
  const hasDigit = /\d/.test(text);
  // The words contain only letters and digits, so they cannot inject tsquery operators.
  const prefixes = words.length === 0 ? null : words.map((word) => `'${word}':*`).join(' & ');

  return {
    key,
    // A CNPJ prefix needs at least the first eight characters, which all branches of a company share.
    cnpj: /^(?=.*\d)[0-9A-Z]{8,14}$/.test(bare) ? bare : null,
    contracts: text.length < shortestPart ? [] : [...new Set([text, text.toUpperCase()])].map(pattern),
    contractPart: hasDigit && !key && plain.length >= shortestPart ? plain : null,
    words: prefixes,
    person: !hasDigit && words.some(({ length }) => length >= shortestPart) ? prefixes : null,
    cpf: isCpf(bare) ? bare : null,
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

const hasContractPart = (part: string): string =>
  `contract_trigrams(contrato_id) COLLATE "C" @> contract_trigrams(${part}) AND contrato_id IS NOT NULL`;

/** Which kinds of match find very many orders. */
export type Common = {
  readonly contracts: boolean;
  readonly contractPart: boolean;
  readonly person: boolean;
};

/**
 * Counts the matches of each kind, which determines the query plan. PostgreSQL does not know that contract ids
 * correlate with time, so for a rare text it might scan all orders from the newest.
 */
export const findCommon = async (
  db: Db,
  { contracts, contractPart, person }: SearchTerms,
): Promise<Common> => {
  const values: string[] = [];
  const add = (value: string): string => `$${values.push(value)}`;
  const count = (rows: string): string =>
    `(SELECT count(*) FROM (SELECT FROM ${rows} LIMIT ${newestOrders}) c)`;

  // One subquery per pattern, because an index supports LIKE but not LIKE ANY.
  const starts = contracts.map((pattern) => count(`envelopes WHERE contrato_id LIKE ${add(pattern)}`));
  const parts = contractPart ? count(`envelopes WHERE ${hasContractPart(add(contractPart))}`) : 0;
  const people = person ? count(`participantes WHERE name_words(nome) @@ ${add(person)}::tsquery`) : 0;

  const { rows } = await db.query<Common>(
    `SELECT contracts, CASE WHEN contracts THEN true ELSE ${parts} >= ${newestOrders} END AS "contractPart",
       ${people} >= ${newestOrders} AS person
     FROM (SELECT ${starts.join(' + ') || 0} >= ${newestOrders} AS contracts OFFSET 0) s`,
    values,
  );
  return rows[0] as Common;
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
 * company's newest order, and reads only the companies that rank high enough to appear on the page. If a name or
 * a part of a contract id is very common, it scans a fixed number of the newest orders; finding older matches
 * requires a longer search text.
 */
export const matchingOrdersSql = (
  { key, contracts, contractPart, words, person, cpf }: SearchTerms,
  found: {
    readonly companies: { readonly documents: readonly string[]; readonly all: boolean };
    readonly common: Common;
  },
  narrowed: Narrowed,
  { most, add }: { most: string; add: (value: unknown) => string },
): string => {
  const { companies, common } = found;
  const inAreas = narrowed.areas === null ? '' : ` AND area_id = ANY (${narrowed.areas}::text[])`;
  const matching = (condition: string): string =>
    `SELECT envelope_id, requisitante_id, contrato_id FROM order_states WHERE ${condition}${inAreas} AND ${narrowed.conditions}`;
  const page = (rows: string, condition = 'true'): string =>
    `SELECT envelope_id FROM (${rows}) n WHERE ${condition} ORDER BY envelope_id DESC LIMIT ${most}`;

  const newest = (condition: string): string => page(matching(condition));
  // OFFSET 0 makes the planner use the condition's index first and sort afterwards.
  const byIndex = (condition: string, check?: string): string =>
    page(`${matching(condition)} OFFSET 0`, check);
  const amongNewest = (check: string): string =>
    page(`${matching('true')} ORDER BY envelope_id DESC LIMIT ${newestOrders}`, check);
  const among = (keys: string): string => newest(`envelope_id = ANY (ARRAY(${keys}))`);

  const byContractPart = (part: string): string => {
    const check = `strpos(plain_contract(contrato_id), ${part}) > 0`;
    return common.contractPart ? amongNewest(check) : byIndex(hasContractPart(part), check);
  };
  const byPerson = (name: string): string => {
    const people = `SELECT envelope_id FROM participantes q WHERE name_words(nome) @@ ${name}::tsquery`;
    if (!common.person) return among(people);
    return amongNewest(`(SELECT bool_or(name_words(nome) @@ ${name}::tsquery) FROM participantes q
      WHERE q.envelope_id = n.envelope_id)`);
  };
  const byCpf = (document: string): string =>
    among(`SELECT envelope_id FROM participantes WHERE documento = ${document} AND habilitado
      UNION SELECT envelope_id FROM partes WHERE documento = ${document} AND papel = 'garantidor'
      UNION SELECT envelope_id FROM envelopes WHERE requisitante_id = ${document}`);

  const ways = [
    key && newest(`envelope_id = ${add(key)}`),
    ...contracts.map((pattern) => (common.contracts ? newest : byIndex)(`contrato_id LIKE ${add(pattern)}`)),
    contractPart && byContractPart(add(contractPart)),
    person && byPerson(add(person)),
    cpf && byCpf(add(cpf)),
    `SELECT o.envelope_id FROM (
       SELECT c.cnpj FROM unnest(${add(companies.documents)}::text[]) AS c (cnpj), LATERAL (${newestOfCompanySql(narrowed, '1')}) n
       ORDER BY n.envelope_id DESC LIMIT ${most}
     ) c, LATERAL (${newestOfCompanySql(narrowed, most)}) o ORDER BY o.envelope_id DESC LIMIT ${most}`,
    !companies.all &&
      amongNewest(
        `(SELECT c.palavras @@ ${add(words)}::tsquery FROM empresas c WHERE c.cnpj = n.requisitante_id)`,
      ),
  ];
  return ways.flatMap((way) => (way ? `(${way})` : [])).join(' UNION ');
};
