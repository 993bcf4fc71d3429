import { Socket } from 'node:net';
import type { FastifyReply, FastifyRequest } from 'fastify';
import { z } from 'zod';
import { auditSchema, searchAudit } from '../orders/orders.ts';
import { withOpened } from '../platform/cli/context.ts';
import { checkedByRoute } from '../platform/http/errors.ts';
import { operationsOf } from '../platform/http/operation.ts';
import { checkedCursor } from '../platform/http/problem.ts';
import { principalOf, type Routes, whileConnected } from '../platform/http/routes.ts';
import { storableText } from '../platform/http/text-schema.ts';
import { searchTimeoutMs } from '../platform/http/timeouts.ts';
import { openJournal } from '../platform/journal/journal.ts';
import { isMessageCursor } from '../platform/messaging/outbox.ts';
import { recordAudit } from '../platform/security/audit.ts';
import type { SigningKeys } from '../platform/security/signing-keys.ts';
import { openConfiguredStore } from '../platform/store/configured-store.ts';
import { purposeSchema } from '../reports/reports.ts';
import { failsWith } from '../shared/schema-violations.ts';
import { isCpf } from '../shared/wording/check-digits.ts';
import { plainDocument } from '../shared/written/document.ts';
import type { DocumentSigner } from '../signed-pdf/signed-pdf.ts';
import {
  checkWholeBank,
  findAudited,
  parseSubjectRequest,
  type SubjectDeps,
  subjectReport,
} from './access/answer.ts';
import { answerDocument } from './access/document.ts';
import { searchWholeTrail } from './access/readers.ts';
import { subjectReportSchema } from './access/schema.ts';
import { type PrivacyDocument, signedPdf } from './documents.ts';
import { receiptDocument } from './receipt/document.ts';
import { findReceipt, listOutcomes, runOutcomeSchema } from './receipt/receipts.ts';
import { recordDocument } from './record/document.ts';
import { readProcessingRecord } from './record/record.ts';
import { addErasureRequestRoutes } from './requests/routes.ts';
import { addSuppressionRoutes } from './suppressions/routes.ts';
import { listSuppressions, suppressionSchema } from './suppressions/suppressions.ts';

type Deps = SubjectDeps & {
  readonly documentSigner: () => Promise<DocumentSigner>;
  readonly keys: SigningKeys;
};
type App = Parameters<Routes>[0];

const operation = operationsOf('privacy');
const serial = { serialPerClient: true };
const cpfAbout = "The person's CPF (11 digits). Sent in the body to keep it out of access logs.";
const cpf = z
  .string()
  .max(20)
  .overwrite(plainDocument)
  .refine(
    isCpf,
    failsWith({ code: 'cpf', message: 'expected a valid CPF: eleven digits with valid check digits' }),
  )
  .describe(cpfAbout);

const pdfResponse = {
  description: 'A signed PDF in Portuguese.',
  content: { 'application/pdf': { schema: z.string().meta({ format: 'binary' }) } },
};

const subjectBody = z.strictObject({ document: z.string().describe(cpfAbout), purpose: purposeSchema }).meta({
  title: 'SubjectRequest',
  examples: [{ document: '52998224725', purpose: 'Pedido do titular 4711' }],
});

const sendPdf = async (
  deps: Deps,
  reply: FastifyReply,
  name: string,
  document: PrivacyDocument,
): Promise<never> => {
  const signing = {
    signer: await deps.documentSigner(),
    keys: deps.keys,
    bank: deps.config.BANK_NAME,
    logo: deps.config.BANK_LOGO,
    at: deps.clock(),
  };
  const pdf = await signedPdf(signing, document);
  return reply
    .type('application/pdf')
    .header('content-disposition', `attachment; filename="${name}.pdf"`)
    .send(pdf) as never;
};

const addAccessAnswer = (app: App, deps: Deps): void => {
  const answer = async (request: FastifyRequest, reply: FastifyReply) => {
    const caller = { principal: principalOf(request), requestId: request.id, origin: 'api' } as const;
    const asked = parseSubjectRequest(request.body);
    if (request.socket instanceof Socket) request.socket.setTimeout(searchTimeoutMs);

    return { ...asked, report: await subjectReport(deps, caller, asked, whileConnected(reply)) };
  };

  // `parseSubjectRequest` validates the bodies, because the default validator's messages would echo the input.
  app.post(
    '/v1/reports/subject',
    {
      validatorCompiler: checkedByRoute,
      ...operationsOf('reports')('privacy:read', {
        body: subjectBody,
        operationId: 'reportOnSubject',
        response: { 200: subjectReportSchema },
        problems: ['conflict'],
        summary: 'Export all data held on a person (LGPD, art. 18)',
      }),
    },
    async (request, reply) => (await answer(request, reply)).report,
  );
  app.post(
    '/v1/privacy/access-answer',
    {
      validatorCompiler: checkedByRoute,
      ...operation(
        'privacy:read',
        {
          body: subjectBody,
          operationId: 'downloadAccessAnswer',
          response: { 200: pdfResponse },
          problems: ['conflict', 'unavailable'],
          summary: 'Download the answer to an access request, to send to the person',
        },
        serial,
      ),
    },
    async (request, reply) => {
      const { report, cpf: document } = await answer(request, reply);
      return sendPdf(deps, reply, 'resposta-ao-titular', answerDocument(report, document, deps.config));
    },
  );
};

const addAuditSearch = (app: App, deps: Deps): void => {
  const body = z
    .strictObject({
      document: cpf,
      cursor: z.string().max(64).optional().describe('The `next` of the previous page.'),
      limit: z.int().min(1).max(1_000).default(200),
    })
    .meta({ title: 'PersonAuditSearch', examples: [{ document: '52998224725' }] });

  app.post(
    '/v1/privacy/audit',
    operation(
      'privacy:read',
      {
        body,
        operationId: 'searchAuditByPerson',
        response: { 200: auditSchema },
        problems: ['invalid-cursor'],
        summary: "Search the whole audit trail for who read or changed a person's records, newest first",
      },
      serial,
    ),
    async (request) => {
      const { document, cursor, limit } = request.body;
      const principal = principalOf(request);
      checkWholeBank(principal);
      const after = checkedCursor(cursor, isMessageCursor);

      const entry = { at: deps.clock(), by: principal.subject, requestId: request.id };
      await recordAudit(deps.db, {
        ...entry,
        action: 'audit.search',
        resource: 'audit',
        detail: { subject: deps.idOf(document) },
      });
      const { resources, notRecorded } = await findAudited(deps, document);
      return { ...(await searchWholeTrail(deps.db, { resources, after, limit })), notRecorded };
    },
  );
};

const requestsSchema = auditSchema
  .extend({
    outcomes: z
      .array(runOutcomeSchema)
      .optional()
      .describe("Every run of this page's erasures, newest first."),
    suppressions: z
      .array(suppressionSchema)
      .optional()
      .describe("What has arrived since this page's erasures."),
  })
  .meta({ ...auditSchema.meta(), title: 'SubjectRequestPage' });

const addRequestList = (app: App, { db }: Deps): void => {
  const querystring = z.strictObject({
    month: z
      .string()
      .regex(/^2\d{3}-(0[1-9]|1[0-2])$/, 'expected a month, such as 2026-11')
      .optional()
      .describe('A month in Brasília time, such as `2026-11`. By default, all.'),
    cursor: z.string().max(64).optional().describe('The `next` of the previous page.'),
  });

  app.get(
    '/v1/privacy/requests',
    operation(
      'privacy:read',
      {
        querystring,
        operationId: 'listSubjectRequests',
        response: { 200: requestsSchema },
        problems: ['invalid-cursor'],
        summary: 'List access requests and erasures, newest first',
      },
      serial,
    ),
    async (request) => {
      checkWholeBank(principalOf(request));
      const { month, cursor } = request.query;
      const after = checkedCursor(cursor, isMessageCursor);

      const from = new Date(month ? `${month}-01T00:00-03:00` : 0);
      const to = new Date(month ? new Date(from).setUTCMonth(from.getUTCMonth() + 1) : '9999-01-01');
      const actions = ['report.subject_access', 'person.erase'];
      const page = await searchAudit(db, { actions, areas: null, from, to, after, limit: 200 });

      const references = page.items.flatMap(({ action, resource }) =>
        action === 'person.erase' ? [resource] : [],
      );
      return {
        ...page,
        outcomes: await listOutcomes(db, references),
        suppressions: await listSuppressions(db, { references }),
      };
    },
  );
};

const addReceiptAndRecord = (app: App, deps: Deps): void => {
  const { config, db } = deps;
  const body = z
    .strictObject({
      reference: storableText(200).min(1).describe('The reference that `lastro erase` was given.'),
      document: cpf.optional().describe('Checks that the erasure was of this person, and prints the CPF.'),
    })
    .meta({ title: 'ErasureReceiptRequest', examples: [{ reference: 'LGPD-118' }] });

  app.post(
    '/v1/privacy/erasure-receipt',
    operation(
      'privacy:read',
      {
        body,
        operationId: 'downloadErasureReceipt',
        response: { 200: pdfResponse },
        problems: ['not-found', 'conflict', 'unavailable'],
        summary: 'Download the receipt of an erasure, to send to the person',
      },
      serial,
    ),
    async (request, reply) => {
      checkWholeBank(principalOf(request));
      const { reference, document } = request.body;
      const receipt = await withOpened(openConfiguredStore(config), ({ store }) =>
        findReceipt(openJournal(config, db, store), reference, document),
      );
      return sendPdf(deps, reply, 'comprovante-de-eliminacao', receiptDocument(receipt, document, config));
    },
  );
  app.get(
    '/v1/privacy/record',
    operation(
      'privacy:read',
      {
        operationId: 'downloadProcessingRecord',
        response: { 200: pdfResponse },
        problems: ['unavailable'],
        summary: 'Download the record of processing activities (LGPD, art. 37)',
      },
      serial,
    ),
    async (request, reply) => {
      checkWholeBank(principalOf(request));
      const record = await readProcessingRecord(deps);
      return sendPdf(deps, reply, 'registro-de-tratamento', recordDocument(record, config, deps.clock()));
    },
  );
};

/** HTTP routes for a data protection officer. Each needs a token for all areas. */
export const privacyRoutes =
  (deps: Deps): Routes =>
  (app) => {
    addAccessAnswer(app, deps);
    addAuditSearch(app, deps);
    addRequestList(app, deps);
    addErasureRequestRoutes(app, deps);
    addSuppressionRoutes(app, deps);
    addReceiptAndRecord(app, deps);
  };
