/** The evidence of missing data that stops a commit. Loads, pipelines and consolidations share these limits. */

const maxRejectedShare = 0.05;
/** A few bad rows in a small delivery say nothing about the others. */
const fewRows = 3;

/** How many of a delivery's rows may be rejected: 5%, or up to three rows unless they are over half. */
export const maxRejected = (rows: number): number =>
  Math.max(Math.floor(maxRejectedShare * rows), Math.min(fewRows, Math.floor(rows / 2)));

/** The percentage of its rows that a table, day or file may lose to its replacement. */
export const maxShrinkPercent = 50;

export const shrinksTooMuch = (before: number, after: number, percent = maxShrinkPercent): boolean =>
  100 * (before - after) > percent * before;

const maxChance = 0.05;

/**
 * Whether a field that all `stored` records have, and none of the `arrived` ones, was dropped or renamed. JSON omits
 * empty fields, so the absence counts only if few of the records' possible orders would divide them so.
 */
export const isFieldLost = (stored: number, arrived: number): boolean => {
  let chance = 1;
  for (let count = 1; count <= Math.min(stored, arrived) && chance > maxChance; count++) {
    chance *= count / (Math.max(stored, arrived) + count);
  }
  return chance <= maxChance;
};
