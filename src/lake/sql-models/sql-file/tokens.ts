const token = /--.*|\/\*[\s\S]*?(?:\*\/|$)|'[^']*(?:'|$)|"[^"]*(?:"|$)|[\p{L}\p{N}_]+|\S/gu;

/** Returns the words, quoted texts and symbols of a query, without its comments. */
export const sqlTokens = (sql: string): string[] =>
  (sql.match(token) ?? []).filter((text) => !/^(--|\/\*)/.test(text));
