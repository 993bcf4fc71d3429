import { z } from 'zod';
import { withOpened } from '../../platform/cli/context.ts';
import { operationsOf } from '../../platform/http/operation.ts';
import { principalOf, type Routes } from '../../platform/http/routes.ts';
import { storableText } from '../../platform/http/text-schema.ts';
import { openJournal } from '../../platform/journal/journal.ts';
import { openConfiguredStore } from '../../platform/store/configured-store.ts';
import { checkWholeBank, type SubjectDeps } from '../access/answer.ts';
import { endSuppression, listSuppressions, suppressionExample, suppressionSchema } from './suppressions.ts';

const operation = operationsOf('privacy');
const maxListed = 200;

const listSchema = z
  .object({
    items: z.array(suppressionSchema),
    hasMore: z
      .boolean()
      .describe(`There are more than ${maxListed}. \`GET /v1/privacy/requests\` pages through all.`),
  })
  .meta({ title: 'SuppressionList', examples: [{ items: [suppressionExample], hasMore: false }] });

const endBody = z
  .strictObject({ reason: storableText(1_000).trim().min(1) })
  .meta({ title: 'SuppressionEnd', examples: [{ reason: 'Abriu nova conta' }] });

export const addSuppressionRoutes = (
  app: Parameters<Routes>[0],
  { db, config, clock }: SubjectDeps,
): void => {
  app.get(
    '/v1/privacy/suppressions',
    operation('privacy:read', {
      querystring: z.strictObject({
        reference: storableText(200)
          .min(1)
          .optional()
          .describe('The reference that `lastro erase` was given.'),
      }),
      operationId: 'listSuppressions',
      response: { 200: listSchema },
      summary: 'List what has arrived since each erasure, those with stored records first',
    }),
    async (request) => {
      checkWholeBank(principalOf(request));
      const { reference } = request.query;

      const found = await listSuppressions(db, {
        references: reference ? [reference] : undefined,
        limit: maxListed + 1,
      });
      return { items: found.slice(0, maxListed), hasMore: found.length > maxListed };
    },
  );

  app.post(
    '/v1/privacy/suppressions/:id/end',
    operation('privacy:write', {
      params: z.object({ id: storableText(64).describe("The suppression's id.") }),
      body: endBody,
      operationId: 'endSuppression',
      response: { 200: suppressionSchema },
      problems: ['not-found'],
      summary: "Accept an erased person's records again",
    }),
    async (request) => {
      const principal = principalOf(request);
      checkWholeBank(principal);

      const ending = { ...request.body, by: principal.subject, at: clock(), requestId: request.id };
      return withOpened(openConfiguredStore(config), ({ store }) =>
        endSuppression(openJournal(config, db, store), request.params.id, ending),
      );
    },
  );
};
