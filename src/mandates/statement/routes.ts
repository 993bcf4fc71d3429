import { z } from 'zod';
import type { App } from '../../platform/http/app.ts';
import { callerKey } from '../../platform/http/auth.ts';
import { operationsOf } from '../../platform/http/operation.ts';
import { principalOf } from '../../platform/http/routes.ts';
import { isStaff, requireCompany } from '../access.ts';
import { downloadResponse, sendDownload } from '../download.ts';
import { cnpj, day } from '../model/fields.ts';
import { readingSchema } from '../view/schema.ts';
import { issueStatement, type StatementDeps } from './statement.ts';

/** Adds the route that downloads a statement of powers. */
export const addStatementRoute = (app: App, deps: StatementDeps): void => {
  app.get(
    '/v1/mandates/companies/:cnpj/statement',
    operationsOf('mandates')(
      'mandates:read',
      {
        params: z.object({ cnpj }),
        querystring: z.strictObject({
          day: day.optional().describe('The powers at the end of this day. Default: now.'),
          reading: readingSchema.default('known'),
          format: z.enum(['pdf', 'xlsx']).default('pdf'),
        }),
        response: { 200: downloadResponse('pdf', 'xlsx') },
        problems: ['conflict', 'unavailable'],
        operationId: 'getPowersStatement',
        summary: "Download a signed statement of a company's powers on a day",
        description:
          "In Portuguese, with instruments, clauses, versions and approvers. `lastro quorum verify` checks it offline. A client's token gets only its own company, without the approvers.",
      },
      { serialPerClient: true },
    ),
    async (request, reply) => {
      const principal = principalOf(request);
      requireCompany(principal, request.params.cnpj);
      const { name, file } = await issueStatement(
        deps,
        { ...request.params, ...request.query },
        {
          by: principal.subject,
          isClient: !isStaff(principal),
          caller: callerKey(principal),
          requestId: request.id,
        },
      );
      return sendDownload(reply, name, request.query.format, file);
    },
  );
};
