import type { ViolationDetail } from '../../shared/wording/violations/violations.ts';

/** One validation error: a JSON pointer into the body, and a message with what was expected and found. */
export type FieldViolation = { pointer: string } & ViolationDetail;

/**
 * The problem types of the API (RFC 9457). A type is stable: clients branch on it. It is given as a path
 * relative to the API, where `GET /problems/<type>` explains it.
 */
export const problemTypes = {
  'validation-failed': { status: 422, title: 'The request is not valid' },
  'malformed-body': { status: 400, title: 'The body could not be read' },
  'malformed-request': { status: 400, title: 'Malformed HTTP request' },
  'request-timeout': { status: 408, title: 'The request was not received in time' },
  'headers-too-large': { status: 431, title: 'The headers are too large' },
  'body-too-large': { status: 413, title: 'The body is too large' },
  'unsupported-media-type': { status: 415, title: 'The body is not JSON' },
  'invalid-cursor': { status: 400, title: 'The cursor is not valid' },
  unauthenticated: { status: 401, title: 'A valid bearer token is required' },
  forbidden: { status: 403, title: 'The token does not allow this' },
  'second-person-required': { status: 403, title: 'Another person must review this order' },
  'not-found': { status: 404, title: 'Resource not found' },
  conflict: { status: 409, title: 'The request conflicts with the state of the resource' },
  'request-in-progress': { status: 409, title: 'A request with this idempotency key is still running' },
  'idempotency-key-reused': { status: 422, title: 'The idempotency key was used with a different body' },
  'too-much-work': { status: 422, title: 'Request exceeded the processing limit' },
  'query-invalid': { status: 422, title: 'The query is invalid or not permitted' },
  'order-archived': { status: 410, title: 'The order is archived and available only in reports' },
  'rate-limited': { status: 429, title: 'Too many requests' },
  'report-limit': { status: 429, title: 'The report quota is exhausted' },
  'report-not-ready': { status: 409, title: 'The report has no file' },
  'report-expired': { status: 410, title: 'The report file has expired' },
  'link-invalid': { status: 403, title: 'The link is not valid' },
  'link-expired': { status: 410, title: 'The link has expired' },
  'range-not-satisfiable': { status: 416, title: 'The range starts beyond the end of the file' },
  'partner-unavailable': { status: 503, title: 'A partner system is unavailable' },
  unavailable: { status: 503, title: 'The service is unavailable' },
  internal: { status: 500, title: 'Internal server error' },
} as const satisfies Record<string, { status: number; title: string }>;

export type ProblemType = keyof typeof problemTypes;

export type ProblemBody = {
  type: string;
  title: string;
  status: number;
  detail?: string;
  violations?: FieldViolation[];
  [member: string]: unknown;
};

/** An error whose message is sent to the client. Any other error becomes `internal`, without its message. */
export class Problem extends Error {
  readonly type: ProblemType;
  readonly violations: FieldViolation[] | undefined;
  readonly headers: Record<string, string>;
  /** Members beyond those of RFC 9457, for clients that act on the problem. */
  readonly members: Record<string, unknown>;

  constructor(
    type: ProblemType,
    detail: string,
    {
      violations,
      headers,
      members,
    }: {
      violations?: FieldViolation[];
      headers?: Record<string, string>;
      members?: Record<string, unknown>;
    } = {},
  ) {
    super(detail);
    this.name = 'Problem';
    this.type = type;
    this.violations = violations;
    this.headers = headers ?? {};
    this.members = members ?? {};
  }
}

/**
 * Validates a pagination cursor.
 * @throws Problem `invalid-cursor` if no previous page could have returned it
 */
export const checkedCursor = (
  cursor: string | undefined,
  isOurs: (cursor: string) => boolean,
): string | undefined => {
  if (cursor === undefined || isOurs(cursor)) return cursor;
  throw new Problem('invalid-cursor', 'Pass the "next" value of the previous page unchanged.');
};

/**
 * Max violations in one response. A body can break a rule ten thousand times, which would make the response
 * many times its size.
 */
export const maxViolations = 100;

/** The body of a problem as `application/problem+json`. */
export const problemBody = (problem: Problem): ProblemBody => {
  const { status, title } = problemTypes[problem.type];
  return {
    ...problem.members,
    type: `/problems/${problem.type}`,
    title,
    status,
    detail: problem.message,
    ...(problem.violations ? { violations: problem.violations.slice(0, maxViolations) } : {}),
  };
};
