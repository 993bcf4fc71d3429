import type { FastifyRequest } from 'fastify';
import { z } from 'zod';
import type { App } from '../../platform/http/app.ts';
import { callerKey } from '../../platform/http/auth.ts';
import { checkedByRoute } from '../../platform/http/errors.ts';
import { operationsOf } from '../../platform/http/operation.ts';
import { principalOf } from '../../platform/http/routes.ts';
import { storableText } from '../../platform/http/text-schema.ts';
import { readBySchema } from '../../platform/http/violations.ts';
import type { Db } from '../../platform/postgres/pool.ts';
import { openScreening } from '../../platform/privacy/screening.ts';
import { noticeTexts } from '../../shared/notice.ts';
import { requireStaff } from '../access.ts';
import { auditReads, resourcesOf } from '../audit.ts';
import { keys, text } from '../model/fields.ts';
import { kinds } from '../model/schema.ts';
import { readKeyNames } from '../view/company.ts';
import type { Caller, ChangeDeps } from './changes.ts';
import { readCorrectedOrders, visibleOrders } from './corrected-orders.ts';
import { approveChange, rejectChange } from './decide.ts';
import { addDraftRoutes } from './drafts.ts';
import { changeExample, changeSummaryExample, companyExample, previewExample } from './examples.ts';
import { listChanges, listReturned, returnedDays } from './list-changes.ts';
import { addOwnerRoutes } from './owners.ts';
import { previewRecords } from './preview.ts';
import { checkProposal, invalid } from './proposal.ts';
import { proposeChange } from './propose.ts';
import { readChange, readOpenOrders } from './read-change.ts';
import { addSavedDraftRoutes } from './saved-drafts.ts';
import { changeSchema, changeSummarySchema, previewSchema, proposalFields, recordsSchema } from './schema.ts';

const operation = operationsOf('mandates');
const changeParams = z.object({ changeId: storableText(64) });
const change = changeSchema.meta({ examples: [changeExample] });
const summary = changeSummarySchema.meta({ examples: [changeSummaryExample] });
const records = { companies: [companyExample] };

/**
 * Accepts any record. The API documentation shows `recordsSchema`, but `checkEntry` does the validation,
 * because it gives better messages.
 */
const unread = z.partialRecord(z.enum(kinds), z.array(z.unknown()));
const baseFields = {
  basedOn: proposalFields.basedOn,
  merges: proposalFields.merges,
  isCorrection: proposalFields.isCorrection,
};
const ownCheck = { validatorCompiler: checkedByRoute, bodyLimit: 1_048_576 };

const staffOf = (request: FastifyRequest): Caller => {
  requireStaff(principalOf(request));
  return { principal: principalOf(request), requestId: request.id };
};

const read = <Schema extends z.ZodType>(schema: Schema, body: unknown): z.output<Schema> => {
  const { data, violations } = readBySchema(schema, body);
  if (violations.length > 0) throw invalid(violations);
  return data as z.output<Schema>;
};

/** Registers the routes that propose, preview, list, approve and reject mandate changes. */
export const addChangeRoutes = (app: App, deps: ChangeDeps): void => {
  addProposing(app, deps);
  addDraftRoutes(app, deps);
  addSavedDraftRoutes(app, deps);
  addOwnerRoutes(app, deps);
  addListing(app, deps);
  addDeciding(app, deps);
};

const addProposing = (app: App, deps: ChangeDeps): void => {
  app.post(
    '/v1/mandates/changes',
    {
      ...ownCheck,
      ...operation(
        'mandates:write',
        {
          body: z
            .strictObject({ records: recordsSchema, ...proposalFields })
            .meta({ examples: [{ records, reason: 'Contrato social de 10/11/2026.' }] }),
          response: { 201: change },
          problems: ['not-found', 'conflict'],
          operationId: 'proposeMandateChange',
          summary: 'Propose new content for records; a second person must approve it',
          description:
            'Each record replaces the stored one with its key. Repeating a pending proposal returns the same change.',
        },
        { serialPerClient: true },
      ),
    },
    async (request, reply) => {
      const caller = staffOf(request);
      const proposed = await proposeChange(
        deps,
        caller,
        read(z.strictObject({ records: unread, ...proposalFields }), request.body),
      );
      await auditReads(deps, request, resourcesOf(proposed.records));
      return reply.code(201).header('location', `/v1/mandates/changes/${proposed.id}`).send(proposed);
    },
  );
  app.post(
    '/v1/mandates/changes/preview',
    {
      ...ownCheck,
      ...operation(
        'mandates:write',
        {
          body: z.strictObject({ records: recordsSchema, ...baseFields }).meta({ examples: [{ records }] }),
          response: {
            200: z
              .object({
                names: changeSchema.shape.names,
                records: z.array(previewSchema),
                openOrders: changeSchema.shape.openOrders,
                correctedOrders: changeSchema.shape.correctedOrders,
                notices: z
                  .array(z.string())
                  .optional()
                  .describe('What became of the entries of erased people.'),
              })
              .meta({
                examples: [
                  {
                    names: {},
                    records: [previewExample],
                    openOrders: changeExample.openOrders,
                    correctedOrders: changeExample.correctedOrders,
                  },
                ],
              }),
          },
          operationId: 'previewMandateChange',
          summary: 'Show what a change would do, without storing it',
        },
        { serialPerClient: true },
      ),
    },
    async (request) => {
      const screening = await openScreening(deps);
      const proposed = await checkProposal(
        { ...deps, screening },
        staffOf(request).principal,
        read(z.strictObject({ records: unread, ...baseFields }), request.body),
      );
      const previews = await previewRecords(
        { ...deps, caller: callerKey(principalOf(request)) },
        proposed,
        deps.clock(),
      );
      await auditReads(deps, request, resourcesOf(previews));
      const openOrders = await readOpenOrders(deps, principalOf(request), proposed);
      const corrected = await readCorrectedOrders(deps.findAffectedOrders, proposed);
      const correctedOrders = visibleOrders(principalOf(request), corrected);
      const notices = noticeTexts(screening.notices());
      return {
        names: await readKeyNames(deps.db),
        records: previews,
        openOrders,
        correctedOrders,
        ...(notices.length > 0 && { notices }),
      };
    },
  );
};

const received = z.object({
  cnpj: z.string(),
  company: z.string().nullable(),
  name: z.string(),
  sha256: z.string(),
  uploadedAt: z.string(),
});

/** Returns the documents that companies uploaded in the last 30 days, after their mandate last changed. */
const readReceived = async (db: Db): Promise<z.output<typeof received>[]> => {
  const { rows } = await db.query<Omit<z.output<typeof received>, 'uploadedAt'> & { uploadedAt: Date }>(
    `SELECT d.parte AS cnpj, m.nome AS company, d.nome AS name, d.hash_sha256 AS sha256, d.enviado_em AS "uploadedAt"
     FROM documentos_mandato d LEFT JOIN mandatos m ON m.tipo = 'companies' AND m.chave = d.parte
     WHERE d.pelo_cliente AND d.enviado_em > greatest(m.alterado_em, now() - interval '30 days')
     ORDER BY d.enviado_em DESC LIMIT 50`,
  );
  return rows.map((row) => ({ ...row, uploadedAt: row.uploadedAt.toISOString() }));
};

const addListing = (app: App, deps: ChangeDeps): void => {
  app.get(
    '/v1/mandates/changes',
    operation('mandates:read', {
      querystring: z.strictObject({
        status: changeSummarySchema.shape.status.default('pending'),
        cursor: storableText(64).optional(),
      }),
      response: {
        200: z
          .object({
            items: z.array(
              z.object({
                ...changeSummarySchema.shape,
                isOutdated: z.boolean().optional().describe("Given for the caller's own pending changes."),
              }),
            ),
            next: z.string().nullable(),
            received: z
              .array(received)
              .describe('Documents that companies sent in the last 30 days, after their last change.'),
            returned: z
              .array(z.object({ ...changeSummarySchema.shape, companies: z.array(z.string()) }))
              .describe(
                `The changes that the caller owns and somebody else rejected in the last ${returnedDays} days, until the caller proposes again for one of their records.`,
              ),
          })
          .meta({ examples: [{ items: [changeSummaryExample], next: null, received: [], returned: [] }] }),
      },
      operationId: 'listMandateChanges',
      summary: 'List changes, newest first',
    }),
    async (request) => ({
      ...(await listChanges(deps.db, staffOf(request).principal, request.query)),
      received: await readReceived(deps.db),
      returned: await listReturned(deps, principalOf(request)),
    }),
  );
  app.get(
    '/v1/mandates/changes/:changeId',
    operation(
      'mandates:read',
      {
        params: changeParams,
        response: { 200: change },
        operationId: 'getMandateChange',
        summary: 'Show a change: who gains and loses the power to sign, and lint findings',
      },
      { serialPerClient: true },
    ),
    async (request) => {
      const found = await readChange(deps, staffOf(request).principal, request.params.changeId);
      await auditReads(deps, request, resourcesOf(found.records));
      return found;
    },
  );
};

const addDeciding = (app: App, deps: ChangeDeps): void => {
  app.post(
    '/v1/mandates/changes/:changeId/approve',
    operation('mandates:approve', {
      params: changeParams,
      body: z
        .strictObject({
          digest: z.string().max(64),
          confirmedReadings: z
            .record(z.string().max(14), keys)
            .optional()
            .describe(
              'By CNPJ, the `confirmation` of each doubt that the approver checked against the papers. The others remain.',
            ),
        })
        .meta({ examples: [{ digest: changeExample.digest }] }),
      response: { 200: summary },
      problems: ['conflict', 'second-person-required'],
      operationId: 'approveMandateChange',
      summary: 'Approve a change; it takes effect immediately',
      description:
        'Only a person can approve, and nobody who wrote or owned the change. If the change loosens an area, it must be an administrator or a person from outside that area.',
    }),
    async (request) => approveChange(deps, staffOf(request), request.params.changeId, request.body),
  );
  app.post(
    '/v1/mandates/changes/:changeId/reject',
    operation('mandates:read', {
      params: changeParams,
      body: z
        .strictObject({ reason: text(4_000) })
        .meta({ examples: [{ reason: 'Falta a ata de eleição.' }] }),
      response: { 200: summary },
      problems: ['conflict'],
      operationId: 'rejectMandateChange',
      summary: 'Reject a change, or withdraw your own',
      description: 'Anyone but the author and the owner also needs `mandates:approve`.',
    }),
    async (request) => rejectChange(deps, staffOf(request), request.params.changeId, request.body.reason),
  );
};
