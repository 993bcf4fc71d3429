import type { CompanyName } from '../../partners/partners.ts';
import type { Db } from '../../platform/postgres/pool.ts';
import { searchWords } from '../../shared/search-words.ts';

/**
 * SQL that stores company names from `rows`, a relation with `documento`, `nome` and `palavras` (null: not a company).
 * Only new and changed names are written, so that many orders of one company do not block each other.
 */
export const upsertCompaniesSql = (rows: string): string => `INSERT INTO empresas AS e (cnpj, nome, palavras)
    SELECT DISTINCT ON (documento) documento, nome, array_to_tsvector(string_to_array(palavras, ' '))
    FROM ${rows} n
    WHERE palavras IS NOT NULL AND NOT EXISTS (SELECT FROM empresas c WHERE c.cnpj = n.documento AND c.nome = n.nome)
    -- A consistent order prevents deadlocks between statements that insert the same companies.
    ORDER BY documento
    ON CONFLICT (cnpj) DO UPDATE SET nome = excluded.nome, palavras = excluded.palavras`;

/** Stores the company names that a partner returned. */
export const upsertCompanies = async (db: Db, companies: readonly CompanyName[]): Promise<void> => {
  await db.query(
    upsertCompaniesSql(
      '(SELECT * FROM unnest($1::text[], $2::text[], $3::text[]) AS v (documento, nome, palavras))',
    ),
    [
      companies.map(({ document }) => document),
      companies.map(({ name }) => name),
      companies.map(({ name }) => searchWords(name).join(' ')),
    ],
  );
};
