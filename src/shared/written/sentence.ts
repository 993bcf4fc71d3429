/** Ends a sentence with a full stop, unless its last word has one already, as "S.A." does. */
export const withFullStop = (text: string): string => (text.endsWith('.') ? text : `${text}.`);

/** The same for text that is already composed: "S.A.." becomes "S.A.". An ellipsis stays. */
export const withSingleStops = (text: string): string => text.replace(/(?<=\p{L})\.\.(?=\s|$)/gu, '.');
