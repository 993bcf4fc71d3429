const iso = /^\d{4}-\d\d-\d\d(?:T\d\d:\d\d(?::\d\d(?:\.\d+)?)?(?:Z|[+-]\d\d:?\d\d))$/;

/**
 * Parses an ISO 8601 timestamp with a zone, to millisecond precision. Returns undefined for any other format.
 */
export const instantOf = (text: string): Date | undefined => {
  if (!iso.test(text)) return undefined;
  const at = new Date(text);
  return Number.isNaN(at.getTime()) ? undefined : at;
};
