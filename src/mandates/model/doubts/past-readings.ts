import type { Company } from '../schema.ts';
import { ownDoubtsOf } from './find-doubts.ts';

/**
 * Settles the doubts of a past day's reading, which merges several versions of a record.
 *
 * A later confirmation says that the record was right all along. A doubt that only the merge raises is left out,
 * because nobody was told of it, and no edit could end it.
 * @param versions the version that was stored on that day, and the later ones
 */
export const withPastDoubts = (merged: Company, versions: readonly Company[]): Company => {
  if (merged === versions[0]) return merged;

  const confirmed = [...new Set(versions.flatMap(({ confirmedReadings = [] }) => confirmedReadings))];
  const doubtsIn = (content: Company) =>
    ownDoubtsOf({ content: { ...content, confirmedReadings: confirmed }, version: 0 });

  const found = doubtsIn(merged);
  const raised = new Set(found.length > 0 ? versions.flatMap(doubtsIn).map(({ code }) => code) : []);
  const ofMerge = found.filter(({ code }) => !raised.has(code)).map(({ confirmation }) => confirmation);
  const confirmedReadings = [...confirmed, ...ofMerge];
  return confirmedReadings.length > 0 ? { ...merged, confirmedReadings } : merged;
};
