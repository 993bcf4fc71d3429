import { type ServerResponse, STATUS_CODES } from 'node:http';
import type { Socket } from 'node:net';
import { z } from 'zod';
import { codeOf } from '../../shared/errors.ts';
import { isDatabaseUnavailable } from '../postgres/connection.ts';
import { Problem, problemBody } from './problem.ts';
import { readBySchema } from './violations.ts';

/** Problems for the errors that Fastify raises before a route's own validation, by error code. */
const byFastifyCode: Readonly<Record<string, Problem>> = {
  FST_ERR_CTP_BODY_TOO_LARGE: new Problem(
    'body-too-large',
    'The request body exceeds the size limit (MAX_BODY_BYTES, default 1 MiB).',
  ),
  FST_ERR_CTP_INVALID_MEDIA_TYPE: new Problem('unsupported-media-type', 'Send application/json.'),
  FST_ERR_CTP_INVALID_CONTENT_LENGTH: new Problem(
    'malformed-body',
    'The body length does not match Content-Length.',
  ),
};

/**
 * Fastify validator compiler for zod schemas of bodies, queries and parameters. It reports all violations at
 * once.
 */
export const checkBySchema = ({ schema }: { schema: unknown }) => {
  if (!(schema instanceof z.ZodType)) throw new TypeError('every route must have a zod schema');
  return (data: unknown): { value: unknown } | { error: Problem } => {
    const { data: value, violations } = readBySchema(schema, data);
    if (violations.length === 0) return { value };
    return {
      error: new Problem('validation-failed', 'The request is not valid; see violations.', { violations }),
    };
  };
};

/** A no-op validator, for routes whose schema only documents the body and whose handler validates it. */
export const checkedByRoute = () => (value: unknown) => ({ value });

/** For routes whose handler validates the body, but not the query or the parameters. */
export const bodyCheckedByRoute = (route: { schema: unknown; httpPart?: string }) =>
  route.httpPart === 'body' ? checkedByRoute() : checkBySchema(route);

/** Problems by Node's HTTP parser error code. Any other code means that the bytes are not valid HTTP. */
const connectionProblems: Record<string, Problem> = {
  ERR_HTTP_REQUEST_TIMEOUT: new Problem('request-timeout', 'The complete request must arrive within 30 s.'),
  HPE_HEADER_OVERFLOW: new Problem('headers-too-large', 'The request headers exceed 16 KiB.'),
};
const noRequest = new Problem(
  'malformed-request',
  'The request is not valid HTTP, or has conflicting body length headers.',
);

/** Handles connection-level errors, such as invalid HTTP, which reach no route or hook. */
export const refuseConnection = (error: Error & { code?: string }, socket: Socket): void => {
  // As in Node's default handler, write nothing if a response has already started.
  const { _httpMessage: response } = socket as Socket & { _httpMessage?: ServerResponse };
  if (socket.writable && !response?.headersSent) {
    const problem = problemBody(connectionProblems[error.code ?? ''] ?? noRequest);
    const body = JSON.stringify(problem);
    socket.write(
      `HTTP/1.1 ${problem.status} ${STATUS_CODES[problem.status]}\r\ncontent-type: application/problem+json\r\n` +
        `content-length: ${Buffer.byteLength(body)}\r\nconnection: close\r\n\r\n${body}`,
    );
  }
  socket.destroy(error);
};

/**
 * Whether Fastify itself rejected the request with 400. Its message is not sent to the client, because it may
 * quote the request.
 */
const isRefusedByFastify = (error: unknown): boolean =>
  codeOf(error).startsWith('FST_') &&
  error instanceof Error &&
  'statusCode' in error &&
  error.statusCode === 400;

/** The response for an error. Only a `Problem` is passed on as it is, so that no other error reveals internals. */
export const problemOf = (error: unknown): Problem => {
  if (error instanceof Problem) return error;
  const known = byFastifyCode[codeOf(error)];
  if (known) return known;
  if (isRefusedByFastify(error))
    return new Problem(
      'malformed-request',
      'The request lacks a header or body that its method requires, or one of them is invalid.',
    );
  if (isDatabaseUnavailable(error))
    return new Problem('unavailable', 'The database is unavailable or read-only. Try again.', {
      headers: { 'retry-after': '5' },
    });
  return new Problem('internal', 'The failure was logged under the request id.');
};
