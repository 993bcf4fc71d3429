/**
 * OIDs of the types that are converted. All others keep PostgreSQL's text form, so that no precision is lost.
 */
const oid = { bool: 16, timestamp: 1114, timestamptz: 1184 } as const;

/** Session settings that fix the text form of values, regardless of the server's defaults. */
export const textSettings = [
  'DateStyle = ISO',
  'extra_float_digits = 3',
  'bytea_output = hex',
  'client_encoding = UTF8',
];

/**
 * Converts PostgreSQL's text to a record value: booleans become JSON booleans, timestamps become ISO 8601
 * (with `Z` if they have a zone), and everything else stays as PostgreSQL writes it (`12.50`,
 * `9007199254740993`, `NaN`, `\x00ff`, `{1,2}`).
 */
export const recordValue = (typeOid: number, text: string | null): string | boolean | null => {
  if (text === null) return null;
  if (typeOid === oid.bool) return text === 't' || text === 'true';
  // `infinity` and BC dates have no ISO form, so they are left unchanged.
  const isPlain = /^\d{4,}-\d\d-\d\d \d\d:\d\d:\d\d(\.\d+)?(\+00)?$/.test(text);
  if (isPlain && typeOid === oid.timestamp) return text.replace(' ', 'T');
  if (isPlain && typeOid === oid.timestamptz) return text.replace(' ', 'T').replace('+00', 'Z');
  return text;
};
