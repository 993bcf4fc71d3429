/** Quotes a word of a suggested command, if the shell would misread it. */
export const shellWord = (text: string): string =>
  /^[\w./-][\w./:=,-]*$/.test(text) ? text : `'${text.replaceAll("'", `'\\''`)}'`;
