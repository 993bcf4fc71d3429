/** Unwraps a SuppressedError to the original error, which a later failure during disposal has hidden. */
export const firstError = (error: unknown): unknown =>
  error instanceof SuppressedError ? firstError(error.suppressed) : error;

/**
 * Returns an error's system, PostgreSQL or library code, such as `ENOENT` or `23505`, or '' if it has none.
 */
export const codeOf = (error: unknown): string => {
  const first = firstError(error);
  return typeof first === 'object' && first !== null && 'code' in first ? String(first.code ?? '') : '';
};

/** Returns the message of any thrown value. */
export const messageOf = (error: unknown): string => {
  const first = firstError(error);
  return first instanceof Error ? first.message : String(first);
};

/** Turns the error of a path that does not exist into undefined, and rethrows any other. */
export const ignoreMissing = (error: unknown): undefined => {
  if (!['ENOENT', 'ENOTDIR'].includes(codeOf(error))) {
    throw error;
  }
};
