/** Ends a sentence with a full stop, unless its last word has one already, as "S.A." does. */
export const withFullStop = (text: string): string => (text.endsWith('.') ? text : `${text}.`);

/** Removes doubled full stops from composed text: "S.A.." becomes "S.A.". An ellipsis is kept. */
export const withSingleStops = (text: string): string => text.replace(/(?<=\p{L})\.\.(?=\s|$)/gu, '.');
