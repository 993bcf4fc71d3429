import { codeOf, firstError } from '../shared/errors.ts';

/**
 * A failure that is not a bug in this program, such as wrong usage, bad input, a locked table or an invalid
 * response from a source. The message says what was expected, what was found, and what to do. Terminals, run
 * records and incidents show it without a stack trace. Subclasses are for callers that branch on them.
 *
 * Exit codes: 1 for a negative result or failed work, 2 for wrong usage (unknown option, unreadable input).
 */
export class ExpectedError extends Error {
  readonly exitCode: number;

  constructor(message: string, exitCode = 2, options?: ErrorOptions) {
    super(message, options);
    this.name = 'ExpectedError';
    this.exitCode = exitCode;
  }
}

/**
 * Error codes for a full disk, from system calls (`ENOSPC`, `EDQUOT`, `EFBIG`) and PostgreSQL (SQLSTATE
 * 53100).
 */
const diskFullCodes = new Set(['ENOSPC', 'EDQUOT', 'EFBIG', '53100']);

/** Matches a full disk by message, since an error that crossed a thread or DuckDB has lost its code. */
const diskFullWords = /\bENOSPC\b|No space left on device|Disk quota exceeded/;

/**
 * Returns an `ExpectedError` if the failure already is one, or is an interruption or a full disk. Returns
 * undefined for anything else, which is treated as a bug and shown with its stack trace.
 */
export const expectedError = (failure: unknown): ExpectedError | undefined => {
  const error = firstError(failure);
  if (error instanceof ExpectedError) return error;
  if (!(error instanceof Error)) return undefined;
  if (error.name === 'AbortError')
    return new ExpectedError('interrupted; committed work is kept and the next run resumes from it', 1);
  if (!diskFullCodes.has(codeOf(error)) && !diskFullWords.test(error.message)) return undefined;
  return new ExpectedError(
    `the disk is full: ${error.message}. Free some space and retry; stored data is intact.`,
    1,
    { cause: error },
  );
};
