/**
 * Stored errors have their CPFs and addresses masked, but a load or a contract also quotes the value that did not
 * fit, which may be any personal data.
 */
export const withoutValues = (error: string): string =>
  error.replace(/\b(found|campo_novo,) (?:"(?:[^"\\]|\\.)*"(?=$|[.;,] )|["'[{].*)/gs, '$1 "…"');

const maxCauseLength = 300;

/**
 * Shortens a run's error for an external notification. Keeps the first line, and removes data values, quoted text,
 * JSON, markup, and a URL's credentials and query. The names of SQL tests are kept, and so are unknown keys
 * that look like field names, and the values that a schema allows.
 */
export const briefCause = (error: string): string => {
  const [line = ''] = error.split('\n');
  const cause = line
    .replace(/(?<=:\/\/)[^\s/]*@/g, '')
    .replace(/\?\S+/g, '?…')
    .replace(/\b(found|campo_novo,) (?!no |nothing\b|\d+ rows?\b|a row: \{).*/, '$1 …')
    .replace(/\{.*\}|\[".*\]/, '…')
    .replace(
      /(\.sql:\d+: test "[^"]*"|(?<=Unrecognized keys?: (?:"[^"]*", )*)"[A-Za-z_]{1,60}\d{0,2}"|(?<=(?:Invalid (?:option|input):|\/\w+) expected (?:one of )?(?:"[^"]*"(?:\|| or ))*)"[^"]{1,60}")|"(?:[^"\\]|\\.)*(?:"|$)|(?<!\w)'.*?(?:'(?!\p{L})|$)/gu,
      (_, name?: string) => name ?? '"…"',
    )
    .replace(/(?:[{<]|\["|=\().*/, '…');
  return cause.length > maxCauseLength ? `${cause.slice(0, maxCauseLength)}…` : cause;
};
