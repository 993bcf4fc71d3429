import { isUtf8 } from 'node:buffer';
import { canonicalJson } from '../../../shared/canonical-json.ts';
import { readJsonText } from '../../../shared/json-text.ts';
import { maxViolations, Problem } from '../problem.ts';

/**
 * Max nesting depth of a JSON body: more than any legitimate body has, and far less than would overflow the
 * stack in a traversal.
 */
export const maxBodyDepth = 64;

/** Up to this size, parsing and validating a body takes about 10 ms. */
export const threadBodyBytes = 65_536;

/**
 * A request body that was parsed in a worker thread: its JSON text and the thread's result. The parsed value
 * is not copied to the main thread.
 */
export class BodyFromThread<Result> {
  /** The body as `JSON.stringify` writes it. */
  readonly json: string;
  /** The body as `comparableJson` writes it. */
  readonly canonical: string;
  readonly result: Result;

  constructor({ json, canonical }: { json: string; canonical: string }, result: Result) {
    this.json = json;
    this.canonical = canonical;
    this.result = result;
  }
}

/** Returns the same text for bodies with the same JSON value, in any order of members. */
export const comparableJson = (body: unknown): string => {
  try {
    return canonicalJson(body ?? null);
  } catch {
    // Such a body, as one with a lone surrogate, has no canonical form. Its validation reports why.
    return JSON.stringify(body);
  }
};

/**
 * Parses a request body strictly. It rejects duplicate members, numbers that lose precision
 * (12345678901234567890) and invalid UTF-8, since two parsers could read such a body as two different orders.
 * Error messages never quote the body's text, so it does not reach the logs.
 * @throws Problem `malformed-body`, or `validation-failed` with a pointer to each offending member
 */
export const readJsonBody = (body: Uint8Array): unknown => {
  if (body.length === 0)
    throw new Problem('malformed-body', 'The body is empty; a JSON object was expected.');
  if (!isUtf8(body)) throw new Problem('malformed-body', 'The body is not valid UTF-8.');
  const bytes = Buffer.from(body.buffer, body.byteOffset, body.byteLength);
  const { value, violations, fault } = readJsonText(bytes.toString('utf8').replace(/^\uFEFF/, ''), {
    maxDepth: maxBodyDepth,
    maxViolations,
    // Reject `__proto__`: code that copies the parsed object property by property would set the copy's
    // prototype.
    refusedKey: '__proto__',
    exactNumbers: true,
  });
  if (fault)
    throw new Problem(
      'malformed-body',
      `The body is not valid JSON: expected ${fault.expected} at character ${fault.character}.`,
    );
  if (violations.length > 0)
    throw new Problem('validation-failed', 'The JSON body is ambiguous; see violations.', {
      violations,
    });
  return value;
};
