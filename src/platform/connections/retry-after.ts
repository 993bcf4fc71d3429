/** Reads a `Retry-After` header, in seconds or as an HTTP date (RFC 9110, 10.2.3), as milliseconds from `now`. */
export const retryAfterMs = (header: unknown, now: Date): number | undefined => {
  if (typeof header !== 'string') return undefined;
  // Some services send fractions of a second.
  if (/^\d{1,9}(\.\d+)?$/.test(header)) return Math.round(Number(header) * 1_000);

  const at = header.endsWith(' GMT') ? Date.parse(header) : Number.NaN;
  return Number.isNaN(at) ? undefined : Math.max(0, at - now.getTime());
};
