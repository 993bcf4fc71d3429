import { z } from 'zod';
import type { FieldViolation } from '../../platform/http/problem.ts';
import { readBySchema } from '../../platform/http/violations.ts';
import { type QueryReference, queryReferenceSchema } from '../../queries/queries.ts';
import type { ReportRequest } from '../contract.ts';
import { reportKinds } from '../kinds/kinds.ts';
import { queryKind } from '../report.ts';
import { reportRequestSchema } from './parse.ts';

/** What the request of a report has, besides the fields of a report on orders, if it may be of any kind. */
export const anyKindFields = {
  kind: z.enum([...reportKinds.map(({ name }) => name), queryKind]),
  query: queryReferenceSchema
    .optional()
    .describe(
      'Required for the kind `query`, which needs the scope `lake:read` instead of the `reports:` scopes.',
    ),
};

const queryRequestSchema = z
  .strictObject({
    kind: z.literal(queryKind),
    query: queryReferenceSchema,
    parameters: z.strictObject({}).default({}),
    format: reportRequestSchema.shape.format.exclude(['pdf']),
    options: reportRequestSchema.shape.options.unwrap().pick({ separator: true, bom: true }).default({}),
  })
  .refine(({ query, format }) => query.dashboardId === undefined || format === 'xlsx', {
    path: ['format'],
    error: 'expected xlsx for a dashboard, which has several results',
  })
  .refine(({ options, format }) => format === 'csv' || Object.keys(options).length === 0, {
    path: ['options'],
    error: 'allowed only with the format csv',
  });

/** Parses a request of the kind `query`. The reference is resolved later, for the requester. */
export const parseQueryRequest = (
  input: unknown,
): { request: ReportRequest | null; reference?: QueryReference; violations: readonly FieldViolation[] } => {
  const { data, violations } = readBySchema(queryRequestSchema, input);
  if (!data) return { request: null, violations };

  const { query: reference, ...request } = data;
  return { request, reference, violations };
};
