import { z } from 'zod';
import type { App } from '../../platform/http/app.ts';
import { operationsOf } from '../../platform/http/operation.ts';
import { principalOf } from '../../platform/http/routes.ts';
import type { Db } from '../../platform/postgres/pool.ts';
import { isStaff, noCompany, requireCompany } from '../access.ts';
import { audit } from '../audit.ts';
import { differencesOf } from '../changes/differences.ts';
import { differences } from '../changes/schema.ts';
import { cnpj } from '../model/fields.ts';
import { readVersionAt } from '../store/records.ts';
import { readHistory } from '../view/company.ts';
import { historyEntrySchema, versionNumber } from '../view/schema.ts';

const versionSchema = historyEntrySchema
  .extend({
    differences: differences
      .nullable()
      .describe(
        'From the previous version. Null for the first, and if retention has removed the previous one.',
      ),
  })
  .meta({ title: 'CompanyVersion' });

const pageSchema = z
  .object({
    items: z.array(versionSchema),
    next: z.int().nullable().describe('The `before` of the next page.'),
  })
  .meta({
    title: 'CompanyVersionPage',
    examples: [
      {
        items: [
          {
            version: 2,
            since: '2026-11-22T12:00:00.000Z',
            author: { id: 'ana.operadora', name: 'Ana Moreira' },
            approver: { id: 'bruno.revisor', name: 'Bruno Tavares' },
            reason: 'Nova razão social.',
            document: null,
            changeId: 'chg_01KAPZ3V9W7H2M5T8QXR4C6DNE',
            isErased: false,
            isCorrection: false,
            differences: [
              {
                section: null,
                before: { name: 'Padaria Aurora ME' },
                after: { name: 'Padaria Aurora Ltda' },
              },
            ],
          },
        ],
        next: 2,
      },
    ],
  });

const differencesIn = async (
  db: Db,
  company: string,
  version: number,
): Promise<z.output<typeof differences> | null> => {
  const before = await readVersionAt(db, company, null, version - 1);
  const after = await readVersionAt(db, company, null, version);
  return before && after && differencesOf(before.content, after.content);
};

/** Registers the route that lists a company's versions, each with what it changed. */
export const addVersionRoute = (app: App, deps: { db: Db; clock: () => Date }): void => {
  app.get(
    '/v1/mandates/companies/:cnpj/versions',
    operationsOf('mandates')('mandates:read', {
      params: z.object({ cnpj }),
      querystring: z.strictObject({
        before: versionNumber.optional().describe('Only the versions with a lower number.'),
        limit: z.coerce.number().int().min(1).max(20).default(10),
      }),
      response: { 200: pageSchema },
      operationId: 'listCompanyVersions',
      summary: "List a company's versions with what each changed, newest first",
    }),
    async (request) => {
      const principal = principalOf(request);
      const company = request.params.cnpj;
      const { before, limit } = request.query;
      requireCompany(principal, company);

      const found = await readHistory(deps.db, company, {
        isClient: !isStaff(principal),
        before,
        limit: limit + 1,
      });
      if (found.length === 0) throw noCompany();

      const items = await Array.fromAsync(found.slice(0, limit), async (entry) => ({
        ...entry,
        differences: await differencesIn(deps.db, company, entry.version),
      }));
      await audit(deps, request, 'mandate.read', company);
      return { items, next: found.length > limit ? (items.at(-1)?.version ?? null) : null };
    },
  );
};
