import type { FastifyRequest } from 'fastify';
import { z } from 'zod';
import { checkBySchema, checkedByRoute } from '../platform/http/errors.ts';
import { waitAsAsked } from '../platform/http/hooks/telemetry.ts';
import { idempotencyHeader } from '../platform/http/idempotency.ts';
import { operationsOf } from '../platform/http/operation.ts';
import { checkedCursor } from '../platform/http/problem.ts';
import { principalOf, type Routes } from '../platform/http/routes.ts';
import { type ClientListDeps, clientListRoutes } from './client-list/routes.ts';
import { reportKinds } from './kinds/kinds.ts';
import { isEnded, isReportId } from './report.ts';
import { onlyKindOf, orLakeReader, principalFor, type ReportScope } from './requests/access.ts';
import { deliveryFields } from './requests/body.ts';
import { reportRequestSchema } from './requests/parse.ts';
import { anyKindFields } from './requests/query-request.ts';
import {
  cancelReport,
  checkDownload,
  downloadLink,
  findReport,
  listReports,
  markRead,
  type OwnerDeps,
  waitForReport,
} from './requests/requests.ts';
import { type Caller, type SubmitDeps, submitReport } from './requests/submit.ts';
import { scheduleRoutes } from './schedules.ts';
import { verificationRoutes } from './verification.ts';
import { reportView } from './view.ts';
import {
  downloadLinkSchema,
  newReportExample,
  reportKindsSchema,
  reportPageSchema,
  reportSchema,
  reportStatuses,
} from './view-schema.ts';

const operation = operationsOf('reports');

export type ReportRoutesDeps = SubmitDeps & OwnerDeps & ClientListDeps;

const callerOf = (request: FastifyRequest, scope: ReportScope, kind: unknown): Caller => ({
  principal: principalFor(request, scope, kind),
  requestId: request.id,
  origin: 'api',
});

/** Returns the caller with the rights that apply to the report in the path. @throws Problem `not-found`, `forbidden` */
const callerAt = async (
  { db }: ReportRoutesDeps,
  request: FastifyRequest<{ Params: { reportId: string } }>,
  scope: ReportScope,
): Promise<Caller> => {
  const report = await findReport(db, principalOf(request), request.params.reportId);
  return callerOf(request, scope, report.request.kind);
};

const idParams = z.object({ reportId: z.string().max(64) });

const placeQuery = z.strictObject({
  wait: z.coerce
    .number()
    .int()
    .min(0)
    .max(10)
    .default(0)
    .describe('Seconds to wait for the report to finish. If it finishes in time, the status is 200.'),
});

const listQuery = z.strictObject({
  status: z.enum(reportStatuses).optional(),
  kind: z
    .string()
    .regex(/^[a-z-]{1,60}$/, 'expected a report kind, such as area-orders')
    .optional(),
  unread: z
    .enum(['true', 'false'])
    .optional()
    .describe('true: only finished reports that have not been downloaded or marked as read.'),
  cursor: z.string().max(64).optional().describe('The `next` of the previous page.'),
  limit: z.coerce.number().int().min(1).max(200).default(50),
});

const placeDescription =
  "Returns 202 with the report's current state; poll `Location` after `Retry-After` seconds. Returns 200 if the report finished within `wait` seconds, or if the file of a recent identical request was reused. A retry with the same `Idempotency-Key` and body within 24 hours returns the first response. A 429 `report-limit` error states which limit was reached and when to retry.";

/** The Retry-After value for polling an unfinished report, in seconds. */
const retryAfterSeconds = '2';

/** HTTP routes to request, list, cancel and download reports. */
export const reportRoutes =
  (deps: ReportRoutesDeps): Routes =>
  (app) => {
    // This schema is only for the OpenAPI document. `parseReportBody` validates the body and reports all
    // violations at once.
    const body = reportRequestSchema.extend({ ...anyKindFields, ...deliveryFields }).meta({
      title: 'NewReport',
      // Zod drops `examples` from schemas with transforms, since they could describe the output type, so use
      // `x-examples`.
      'x-examples': { areaOrders: { value: newReportExample } },
    });
    app.post(
      '/v1/reports',
      {
        validatorCompiler: ({ schema, httpPart }) =>
          httpPart === 'body' ? checkedByRoute() : checkBySchema({ schema }),
        ...operation(
          'reports:write',
          {
            body,
            querystring: placeQuery,
            response: { 200: reportSchema, 202: reportSchema },
            operationId: 'createReport',
            creates: true,
            answerHeaders: { 'Retry-After': 'Seconds to wait before polling (202).' },
            problems: ['report-limit'],
            summary: 'Request a report',
            description: placeDescription,
          },
          orLakeReader,
        ),
      },
      async (request, reply) => {
        const { wait } = request.query;
        const placed = await submitReport(
          deps,
          callerOf(request, 'reports:write', request.body?.kind),
          request.body,
          idempotencyHeader(request.headers),
        );
        if (placed.replayed) void reply.header('idempotent-replayed', 'true');
        void reply.header('location', placed.location).type('application/json');
        const id = placed.location.split('/').at(-1) ?? '';
        const now =
          wait > 0 && placed.status === 202
            ? await waitAsAsked(request, () => waitForReport(deps.db, id, wait))
            : null;
        if (now && isEnded(now)) return reply.code(200).send(reportView(now, deps.clock()));
        if (placed.status === 202) void reply.header('retry-after', retryAfterSeconds);
        return reply
          .code(placed.status as 202)
          .serializer((text: string) => text)
          .send(placed.body as never);
      },
    );
    app.get(
      '/v1/reports/kinds',
      operation('reports:read', {
        response: { 200: reportKindsSchema },
        operationId: 'listReportKinds',
        summary: 'List report kinds with their parameters and columns',
      }),
      async () => ({ items: reportKinds }),
    );
    app.get(
      '/v1/reports',
      operation(
        'reports:read',
        {
          querystring: listQuery,
          response: { 200: reportPageSchema },
          operationId: 'listReports',
          problems: ['invalid-cursor'],
          summary: "List the caller's reports, newest first, with the unread count",
        },
        orLakeReader,
      ),
      async (request) => {
        const { cursor, unread, ...filter } = request.query;
        return listReports(deps, principalOf(request), {
          ...filter,
          onlyKind: onlyKindOf(request, 'reports:read'),
          unread: unread === 'true',
          after: checkedCursor(cursor, isReportId),
        });
      },
    );
    app.get(
      '/v1/reports/:reportId',
      operation(
        'reports:read',
        {
          params: idParams,
          response: { 200: reportSchema },
          operationId: 'getReport',
          answerHeaders: {
            'Retry-After': 'Seconds to wait before polling again, until the report finishes.',
          },
          summary: "Get a report's status, progress, size and hash",
        },
        orLakeReader,
      ),
      async (request, reply) => {
        const report = await findReport(deps.db, principalOf(request), request.params.reportId);
        principalFor(request, 'reports:read', report.request.kind);
        if (!isEnded(report)) void reply.header('retry-after', retryAfterSeconds);
        return reportView(report, deps.clock());
      },
    );
    addActions(app, deps);
    verificationRoutes(deps)(app);
    scheduleRoutes(deps)(app);
    clientListRoutes(deps)(app);
  };

const addActions = (app: Parameters<Routes>[0], deps: ReportRoutesDeps): void => {
  app.post(
    '/v1/reports/:reportId/cancel',
    operation(
      'reports:write',
      {
        params: idParams,
        response: { 200: reportSchema },
        operationId: 'cancelReport',
        problems: ['conflict'],
        summary: 'Cancel an unfinished report',
      },
      orLakeReader,
    ),
    async (request) =>
      cancelReport(deps, await callerAt(deps, request, 'reports:write'), request.params.reportId),
  );
  app.post(
    '/v1/reports/:reportId/read',
    operation(
      'reports:read',
      {
        params: idParams,
        response: { 200: reportSchema },
        operationId: 'markReportRead',
        problems: ['conflict'],
        summary: 'Mark a finished report as read',
      },
      orLakeReader,
    ),
    async (request) =>
      markRead(deps, (await callerAt(deps, request, 'reports:read')).principal, request.params.reportId),
  );
  app.get(
    '/v1/reports/:reportId/download',
    operation(
      'reports:read',
      {
        params: idParams,
        operationId: 'downloadReport',
        problems: ['report-not-ready', 'report-expired'],
        answerHeaders: { Location: 'The link (303).' },
        summary: 'Download a report through a short-lived link',
        description:
          "Checks the caller's current permissions, records the download in the audit trail and redirects to the link. The link needs no token, so do not share it. With `Accept: application/json`, the link is returned in the body (200), for browser code that cannot read redirects.",
        response: { 200: downloadLinkSchema, 303: z.null().describe('The link is in `Location`.') },
      },
      orLakeReader,
    ),
    async (request, reply) => {
      const { reportId } = request.params;
      const caller = await callerAt(deps, request, 'reports:read');
      if (request.method === 'HEAD') {
        // HEAD only checks access. No download link is issued, so the report is not marked as read.
        await checkDownload(deps, caller, reportId);
        return reply.code(200).send(undefined as never);
      }
      const link = await downloadLink(deps, caller, reportId);
      if (/^application\/json\b/i.test(request.headers.accept ?? ''))
        return reply.header('vary', 'accept').send({ url: link, expiresInSeconds: deps.limits.linkSeconds });
      return reply.header('referrer-policy', 'no-referrer').redirect(link, 303);
    },
  );
};
