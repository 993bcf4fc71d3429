import { z } from 'zod';
import { type FieldViolation, Problem } from '../../platform/http/problem.ts';
import { readBySchema } from '../../platform/http/violations.ts';
import type { QueryReference } from '../../queries/queries.ts';
import { failsWith } from '../../shared/schema-violations.ts';
import { violation } from '../../shared/wording/violations/violations.ts';
import type { ReportRequest } from '../contract.ts';
import { queryKind } from '../report.ts';
import { parseReportRequest } from './parse.ts';
import { parseQueryRequest } from './query-request.ts';

export const withoutControlCharacters = z.regex(
  // biome-ignore lint/suspicious/noControlCharactersInRegex: what can't be stored or breaks a line of the trail
  /^[^\u0000-\u001f\u007f]*$/,
  failsWith({ code: 'characters', message: 'expected text without control characters' }),
);

/**
 * The purpose of a request for personal data (LGPD, art. 6, I and art. 37). It is stored with the report and
 * in the audit trail.
 */
export const purposeSchema = z
  .string()
  .trim()
  .min(5, failsWith(violation('purpose_required')))
  .max(500, failsWith(violation('purpose_required')))
  .check(withoutControlCharacters)
  .refine(
    (text) => text.isWellFormed(),
    failsWith({ code: 'characters', message: 'expected well-formed Unicode' }),
  )
  .describe('Why the data is needed. Kept in the audit trail.');

/** The request fields other than the report's definition: purpose, masking and notifications. */
export const deliveryFields = {
  purpose: purposeSchema,
  unmasked: z
    .boolean()
    .default(false)
    .describe('Show CPF, e-mail and phone unmasked. Requires the scope reports:unmasked.'),
  notify: z
    .strictObject({
      email: z
        .email(failsWith(violation('email')))
        .max(254)
        .optional()
        .describe('Receives an e-mail with a link to the report, never the data.'),
      callbackUrl: z
        .string()
        .max(2_000)
        .optional()
        .describe('Receives a signed webhook when the report finishes.'),
    })
    .default({})
    .describe('Where to send a notification when the report finishes.'),
};

const delivery = z.object(deliveryFields);

export type ReportBody = z.output<typeof delivery> & {
  readonly request: ReportRequest;
  /** For the kind `query`: what to run. */
  readonly reference?: QueryReference | undefined;
};

export type BodyDeps = {
  /** Returns the reason why a callback URL cannot receive webhooks, or undefined if it can. */
  readonly callbackProblem?: ((url: string) => string | undefined) | undefined;
  /** Whether this installation sends e-mail. */
  readonly sendsMail: boolean;
};

/**
 * Parses the body of a report request.
 * @throws Problem `validation-failed` with all violations
 */
export const parseReportBody = ({ callbackProblem, sendsMail }: BodyDeps, body: unknown): ReportBody => {
  if (typeof body !== 'object' || body === null || Array.isArray(body))
    throw refused([{ pointer: '', code: 'invalid', message: 'expected an object' }]);
  const { purpose, unmasked, notify, ...rest } = body as Record<string, unknown>;
  const delivered = readBySchema(delivery, { purpose, unmasked, notify });
  const isQuery = rest['kind'] === queryKind;
  const {
    request,
    reference,
    violations: ofRequest,
  } = isQuery ? parseQueryRequest(rest) : { ...parseReportRequest(rest), reference: undefined };

  const violations = [...ofRequest, ...delivered.violations];
  if (isQuery && unmasked === true)
    violations.push({
      pointer: '/unmasked',
      code: 'invalid',
      message: 'only a lake grant unmasks a query; see POST /v1/data-access',
    });
  const { email, callbackUrl } = delivered.data?.notify ?? {};
  const unreachable = callbackUrl === undefined ? undefined : callbackProblem?.(callbackUrl);
  if (unreachable)
    violations.push({ pointer: '/notify/callbackUrl', code: 'callback_url', message: unreachable });
  if (email !== undefined && !sendsMail)
    violations.push({
      pointer: '/notify/email',
      ...violation('email_not_configured'),
    });
  if (!delivered.data || request === null || violations.length > 0) throw refused(violations);
  return { request, reference, ...delivered.data };
};

export const refused = (violations: FieldViolation[]): Problem =>
  new Problem(
    'validation-failed',
    `The request has ${violations.length} validation error(s); see violations.`,
    {
      violations,
    },
  );
