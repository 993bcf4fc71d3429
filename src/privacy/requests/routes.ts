import { z } from 'zod';
import type { App } from '../../platform/http/app.ts';
import { operationsOf } from '../../platform/http/operation.ts';
import { principalOf } from '../../platform/http/routes.ts';
import { storableText } from '../../platform/http/text-schema.ts';
import { holdKinds, readHolds } from '../../platform/privacy/holds.ts';
import { maskCpf, maskText } from '../../shared/mask.ts';
import { checkWholeBank, type SubjectDeps } from '../access/answer.ts';
import {
  erasureDetailsSchema,
  erasureRequestSchema,
  listErasureRequests,
  readErasureRequest,
  requestExample,
} from './erasure-requests.ts';

const operation = operationsOf('privacy');
const maxListed = 200;

const listSchema = z
  .object({
    items: z.array(erasureRequestSchema),
    hasMore: z.boolean().describe(`There are more than ${maxListed}. Search by \`reference\`.`),
  })
  .meta({ title: 'ErasureRequestList', examples: [{ items: [requestExample], hasMore: false }] });

const holdSchema = z
  .object({
    id: z.string(),
    kind: z.enum(holdKinds),
    subject: z.string().describe("An order's id, a CNPJ, a masked CPF, an area's id or a contract number."),
    reason: z.string().describe('With CPFs, e-mail addresses and phone numbers masked.'),
    by: z.string(),
    since: z.string(),
  })
  .meta({ title: 'LegalHold' });

const holdsSchema = z.object({ items: z.array(holdSchema) }).meta({
  title: 'LegalHolds',
  examples: [
    {
      items: [
        {
          id: 'hld_01K9Z3V7Q8R2M4N6P8S0T2V4W6',
          kind: 'person',
          subject: '***.982.247-**',
          reason: 'Ação de cobrança 4711',
          by: 'local:juridico',
          since: '2026-11-03T14:00:00.000Z',
        },
      ],
    },
  ],
});

/** Registers the routes that show the state of each erasure request, and the legal holds. */
export const addErasureRequestRoutes = (app: App, deps: SubjectDeps): void => {
  app.get(
    '/v1/privacy/erasures',
    operation('privacy:read', {
      querystring: z.strictObject({
        reference: storableText(200)
          .min(1)
          .optional()
          .describe('The reference that `lastro erase` was given.'),
      }),
      operationId: 'listErasureRequests',
      response: { 200: listSchema },
      summary: 'List erasure requests with their present state, those to repeat first',
    }),
    async (request) => {
      checkWholeBank(principalOf(request));

      const found = await listErasureRequests(
        deps.db,
        { ...request.query, limit: maxListed + 1 },
        deps.clock(),
      );
      return { items: found.slice(0, maxListed), hasMore: found.length > maxListed };
    },
  );

  app.get(
    '/v1/privacy/erasures/:id',
    operation('privacy:read', {
      params: z.object({ id: storableText(64) }),
      operationId: 'getErasureRequest',
      response: { 200: erasureDetailsSchema },
      summary: 'Get what an erasure erased, kept and left to do, and what has arrived since',
    }),
    async (request) => {
      checkWholeBank(principalOf(request));
      return readErasureRequest(deps, request.params.id);
    },
  );

  app.get(
    '/v1/privacy/holds',
    operation('privacy:read', {
      operationId: 'listLegalHolds',
      response: { 200: holdsSchema },
      summary: 'List the legal holds in force, oldest first',
    }),
    async (request) => {
      checkWholeBank(principalOf(request));

      const items = (await readHolds(deps.db)).map(({ id, kind, subject, reason, by, since }) => ({
        id,
        kind,
        subject: kind === 'person' ? maskCpf(subject) : subject,
        reason: maskText(reason),
        by,
        since: since.toISOString(),
      }));
      return { items };
    },
  );
};
