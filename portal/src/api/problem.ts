import { translateViolation, type ViolationCode } from '../../../src/shared/wording/violations/violations.ts';

/** A mistake in a form: the field's JSON pointer in the request, and what to tell the user, in Portuguese. */
export type Violation = { readonly pointer: string; readonly text: string };

type FieldViolation = { pointer: string; message: string; code?: string; params?: unknown };

/** Translates a violation that the API reported. */
export const violationOf = (received: FieldViolation): Violation => ({
  pointer: received.pointer,
  text: translateViolation(received),
});

type ProblemFields = ViolationCode & {
  type: string;
  status: number;
  title: string;
  detail?: string;
  /** A code for the specific cause of a conflict or an unavailability error. */
  reason?: string;
  /** The order that a refused file belongs to. Null for one of another area. */
  otherOrder?: string | null;
  /** The table for which a query was denied. */
  table?: string;
  violations?: Violation[];
  requestId?: string;
  /** The `Retry-After` header, in seconds. */
  retryAfter?: number;
};

/**
 * An API error response (RFC 9457). `type` is the last segment of the problem's type URI, `no-answer` if the
 * API was unreachable, or `unknown` if the body is not a problem document.
 */
export class ApiProblem extends Error {
  readonly type: string;
  readonly status: number;
  readonly detail: string;
  readonly reason: string | undefined;
  readonly otherOrder: string | null | undefined;
  readonly table: string | undefined;
  readonly code: ViolationCode['code'];
  readonly params: ViolationCode['params'];
  readonly violations: readonly Violation[];
  readonly requestId: string | undefined;
  readonly retryAfter: number | undefined;

  constructor({
    type,
    status,
    title,
    detail,
    reason,
    otherOrder,
    table,
    code,
    params,
    violations,
    requestId,
    retryAfter,
  }: ProblemFields) {
    super(detail ?? title);
    this.name = 'ApiProblem';
    this.type = type;
    this.status = status;
    this.detail = detail ?? '';
    this.reason = reason;
    this.otherOrder = otherOrder;
    this.table = table;
    this.code = code;
    this.params = params;
    this.violations = violations ?? [];
    this.requestId = requestId;
    this.retryAfter = retryAfter;
  }
}

const textIn = (value: unknown): string | undefined => (typeof value === 'string' ? value : undefined);

const isViolation = (value: unknown): value is FieldViolation =>
  typeof value === 'object' &&
  value !== null &&
  'pointer' in value &&
  typeof value.pointer === 'string' &&
  'message' in value &&
  typeof value.message === 'string';

/**
 * Parses an error response. A body that is not a problem document, such as a proxy's error page, gets the
 * type `unknown`.
 */
export const problemOf = async (response: Response): Promise<ApiProblem> => {
  const text = await response.text().catch(() => '');
  const body = parsed(text);
  const seconds = Number(response.headers.get('retry-after') ?? Number.NaN);
  return new ApiProblem({
    type: textIn(body.type)?.split('/').at(-1) || 'unknown',
    status: response.status,
    title: textIn(body.title) ?? `HTTP ${response.status}`,
    detail: textIn(body.detail),
    reason: textIn(body.reason),
    otherOrder: body.otherOrder === null ? null : textIn(body.otherOrder),
    table: textIn(body.table),
    code: textIn(body.code),
    params: Object(body.params),
    violations: Array.isArray(body.violations)
      ? body.violations.filter(isViolation).map(violationOf)
      : undefined,
    requestId: textIn(body.requestId),
    retryAfter: Number.isFinite(seconds) ? seconds : undefined,
  });
};

const parsed = (text: string): Record<string, unknown> => {
  try {
    const value: unknown = JSON.parse(text);
    return typeof value === 'object' && value !== null ? (value as Record<string, unknown>) : {};
  } catch {
    return {};
  }
};
