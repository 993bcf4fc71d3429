import { z } from 'zod';

/** One invalid field of a request. `pointer` is a JSON Pointer into its body. */
export type Violation = {
  readonly pointer: string;
  readonly message: string;
  /** The stable kind of the mistake, if it has one, and the values in its message. */
  readonly code?: string;
  readonly params?: Readonly<Record<string, unknown>>;
};

const problemSchema = z.object({
  type: z.string(),
  title: z.string(),
  detail: z.string().optional(),
  reason: z.string().optional(),
  requestId: z.string().optional(),
  violations: z
    .array(
      z.object({
        pointer: z.string(),
        message: z.string(),
        code: z.string().optional(),
        params: z.record(z.string(), z.unknown()).optional(),
      }),
    )
    .optional(),
});

const parseProblem = (body: string): z.output<typeof problemSchema> | undefined => {
  try {
    return problemSchema.parse(JSON.parse(body));
  } catch {
    return undefined;
  }
};

/** A response that is not a success, with the fields of its problem document (RFC 9457). */
export class ApiError extends Error {
  override readonly name = 'ApiError';
  readonly status: number;
  /** The stable problem type, such as `not-found`; `unknown` if the body is not Lastro's, such as a proxy's page. */
  readonly type: string;
  /**
   * A stable code for the cause, which some problem types have: for example, `already_decided` for a
   * `conflict` of an order.
   */
  readonly reason?: string | undefined;
  readonly violations: readonly Violation[];
  /** Identifies the request in the server's logs. */
  readonly requestId: string | undefined;
  /** Seconds to wait before a retry, if the server sent `Retry-After`. */
  readonly retryAfter: number | undefined;

  constructor(response: Response, body: string) {
    const problem = parseProblem(body);
    const violations = problem?.violations ?? [];
    const summary = `HTTP ${response.status}: ${problem?.detail ?? problem?.title ?? response.statusText}`;
    super([summary, ...violations.map(({ pointer, message }) => `  ${pointer}: ${message}`)].join('\n'));
    this.status = response.status;
    this.type = problem?.type.split('/').at(-1) ?? 'unknown';
    this.reason = problem?.reason;
    this.violations = violations;
    this.requestId = problem?.requestId;
    const seconds = Number(response.headers.get('retry-after') ?? Number.NaN);
    this.retryAfter = Number.isFinite(seconds) ? seconds : undefined;
  }
}
