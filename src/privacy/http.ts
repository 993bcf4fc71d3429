import { z } from 'zod';
import { checkedByRoute } from '../platform/http/errors.ts';
import { operationsOf } from '../platform/http/operation.ts';
import { principalOf, type Routes, whileConnected } from '../platform/http/server.ts';
import { purposeSchema } from '../reports/reports.ts';
import { parseSubjectRequest, type SubjectDeps, subjectReport } from './access/answer.ts';
import { subjectReportSchema } from './access/schema.ts';

const operation = operationsOf('reports');

const subjectBody = z
  .strictObject({
    document: z
      .string()
      .describe("The person's CPF (11 digits). Sent in the body to keep it out of access logs."),
    purpose: purposeSchema,
  })
  .meta({
    title: 'SubjectRequest',
    examples: [{ document: '52998224725', purpose: 'Pedido do titular 4711' }],
  });

/** HTTP routes for the requests of data subjects. */
export const privacyRoutes =
  (deps: SubjectDeps): Routes =>
  (app) => {
    app.post(
      '/v1/reports/subject',
      {
        // `parseSubjectRequest` validates the body, because the default validator's messages would echo the
        // input.
        validatorCompiler: checkedByRoute,
        ...operation('admin', {
          body: subjectBody,
          operationId: 'reportOnSubject',
          response: { 200: subjectReportSchema },
          summary: 'Export all data held on a person (LGPD, art. 18)',
        }),
      },
      async (request, reply) =>
        subjectReport(
          deps,
          { principal: principalOf(request), requestId: request.id, origin: 'api' },
          parseSubjectRequest(request.body),
          whileConnected(reply),
        ),
    );
  };
