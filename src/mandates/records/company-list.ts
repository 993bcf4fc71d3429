import { z } from 'zod';
import type { App } from '../../platform/http/app.ts';
import { operationsOf } from '../../platform/http/operation.ts';
import { checkedCursor } from '../../platform/http/problem.ts';
import { principalOf } from '../../platform/http/routes.ts';
import type { Db } from '../../platform/postgres/pool.ts';
import { isCnpj } from '../../shared/cpf-cnpj.ts';
import { isStaff } from '../access.ts';
import { companyEntryExample } from '../changes/examples.ts';
import { companyEntrySchema } from '../view/schema.ts';

const companyPageSchema = z
  .object({ items: z.array(companyEntrySchema), next: z.string().nullable() })
  .meta({ title: 'CompanyPage', examples: [{ items: [companyEntryExample], next: null }] });

const listCompanies = async (
  db: Db,
  { only, after = '', limit }: { only: string[] | null; after: string | undefined; limit: number },
): Promise<z.output<typeof companyPageSchema>> => {
  const { rows } = await db.query<{ cnpj: string; name: string; version: number; changedAt: Date }>(
    `SELECT chave AS cnpj, nome AS name, versao AS version, alterado_em AS "changedAt" FROM mandatos
     WHERE tipo = 'companies' AND chave > $1 AND ($2::text[] IS NULL OR chave = ANY ($2)) ORDER BY chave LIMIT $3`,
    [after, only, limit + 1],
  );

  const items = rows.slice(0, limit).map((row) => ({ ...row, changedAt: row.changedAt.toISOString() }));
  return { items, next: rows.length > limit ? (items.at(-1)?.cnpj ?? null) : null };
};

export const addCompanyListRoute = (app: App, { db }: { db: Db }): void => {
  app.get(
    '/v1/mandates/companies',
    operationsOf('mandates')('mandates:read', {
      querystring: z.strictObject({
        cursor: z.string().max(64).optional().describe('The `next` of the previous page.'),
        limit: z.coerce.number().int().min(1).max(1_000).default(100),
      }),
      response: { 200: companyPageSchema },
      operationId: 'listCompanyMandates',
      problems: ['invalid-cursor'],
      summary: 'List the stored companies, by CNPJ',
      description: "A client's token gets its own companies.",
    }),
    async (request) => {
      const principal = principalOf(request);
      return listCompanies(db, {
        only: isStaff(principal) ? null : [...principal.clients],
        after: checkedCursor(request.query.cursor, isCnpj),
        limit: request.query.limit,
      });
    },
  );
};
