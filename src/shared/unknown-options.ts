import { nearest } from './edit-distance.ts';

/**
 * Returns a sentence for each option that a definition's helper does not read.
 * @param synonyms what other tools call an option, each with its name here
 */
export const unknownOptions = (
  helper: string,
  options: object,
  known: readonly string[],
  synonyms: Readonly<Record<string, string>> = {},
): string[] =>
  Object.entries(options)
    .filter(([name, value]) => value !== undefined && !known.includes(name))
    .map(([name]) => {
      const meant = Object.hasOwn(synonyms, name) ? synonyms[name] : nearest(name, known);
      return `${helper} has no option ${name}${meant ? `; did you mean ${meant}?` : ''}`;
    });
