import type { z } from 'zod';
import { nullIfUnavailable } from '../../partners/partners.ts';
import type { Principal } from '../../platform/http/auth.ts';
import { visibleAreas } from '../../platform/http/auth.ts';
import type { Db } from '../../platform/postgres/pool.ts';
import type { Caller } from '../callers.ts';
import type { OrdersDeps } from '../dependencies.ts';
import { upsertCompanies } from '../store/companies.ts';
import type { companySchema, searchSchema } from './desk-schema.ts';
import { listOrders } from './list.ts';
import { findCompanies, newestOfCompanySql, readSearchTerms, type SearchTerms } from './search.ts';

type Found = z.output<typeof searchSchema>;
export type CompanyView = Found['companies'][number];

const maxCounted = 1_000;

const ordersOf = `(SELECT count(*)::int FROM (SELECT FROM envelopes e WHERE e.requisitante_id = c.cnpj
    AND ($2::text[] IS NULL OR e.area_id = ANY ($2)) LIMIT ${maxCounted}) o)`;

/**
 * Returns a company's name and latest order, for a form in which a full CNPJ was entered. The name comes from
 * the registry, or from the stored copy while the registry is unavailable.
 */
export const readCompany = async (
  { db, partners }: Pick<OrdersDeps, 'db' | 'partners'>,
  { principal, requestId }: Caller,
  document: string,
): Promise<z.output<typeof companySchema>> => {
  const areas = visibleAreas(principal);
  const answer = await nullIfUnavailable(partners.companies([document], { requestId }));
  if (answer) await upsertCompanies(db, answer.value);
  const [{ rows }, { orders }] = await Promise.all([
    db.query<CompanyView>(
      `SELECT c.cnpj AS document, e.nome AS name, ${ordersOf} AS orders
       FROM (SELECT $1::text) AS c (cnpj) LEFT JOIN empresas e USING (cnpj)`,
      [document, areas],
    ),
    listOrders(db, { areas, requester: document, limit: 1 }),
  ]);
  return { ...(rows[0] ?? { document, name: null, orders: 0 }), last: orders[0] ?? null };
};

const maxResults = 5;

/** Returns the people of these orders whom the search text names. */
const peopleIn = async (
  db: Db,
  orders: Found['orders'],
  { person, cpf }: SearchTerms,
): Promise<Found['people']> => {
  if (orders.length === 0 || !(person ?? cpf)) return [];

  // `|| ''` keeps the planner from using the index of all names.
  const { rows } = await db.query<Found['people'][number]>(
    `SELECT DISTINCT pessoa_id AS id, nome AS name FROM participantes
     WHERE envelope_id = ANY ($1) AND nome IS NOT NULL AND (name_words(nome || '') @@ $2::tsquery OR documento = $3)
     ORDER BY nome LIMIT ${maxResults}`,
    [orders.map(({ orderKey }) => orderKey), person, cpf],
  );
  return rows;
};

/**
 * Type-ahead search for companies (most recent order first), people and orders. Returns only companies that have an
 * order visible to the caller, so that other areas' clients are not disclosed.
 */
export const search = async (
  { db }: Pick<OrdersDeps, 'db'>,
  principal: Principal,
  text: string,
): Promise<Found> => {
  const areas = visibleAreas(principal);
  const terms = readSearchTerms(text);
  const found = await findCompanies(db, terms);
  const [{ rows: companies }, { orders }] = await Promise.all([
    db.query<CompanyView>(
      `SELECT c.cnpj AS document, e.nome AS name, ${ordersOf} AS orders
       FROM (
         SELECT c.cnpj, n.envelope_id FROM unnest($1::text[]) AS c (cnpj), LATERAL (${newestOfCompanySql(
           { conditions: 'true', areas: areas && '$2' },
           '1',
         )}) n ORDER BY n.envelope_id DESC LIMIT ${maxResults}
       ) c LEFT JOIN empresas e USING (cnpj) ORDER BY c.envelope_id DESC`,
      [found.documents, areas],
    ),
    listOrders(db, { areas, text, limit: maxResults }),
  ]);
  return { companies, people: await peopleIn(db, orders, terms), orders };
};
