/** Removes accents and other combining marks: `Procuração` becomes `Procuracao`. */
export const withoutAccents = (text: string): string => text.normalize('NFD').replaceAll(/\p{M}/gu, '');

/** A text as people compare it: without case, accents and surplus whitespace. */
export const foldText = (text: string): string =>
  withoutAccents(text).toLowerCase().replaceAll(/\s+/g, ' ').trim();
