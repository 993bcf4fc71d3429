/**
 * The number of the training algorithm, recorded in each version so that the version can be reproduced byte
 * for byte. Any change to training that alters an artefact needs a new number, and earlier numbers keep their
 * behaviour.
 *
 * 1. Each bin has at least 3 % of all applicants. Calibration uses the hold-out of the newest six months.
 * 2. Each bin has at least 0.5 % of the applicants with a value, and is split only if the gain exceeds
 *    chance. Adds special codes, a significance test for categories, and out-of-time months. Calibration uses
 *    the newest months that have the same level of defaults.
 * 3. Merges spellings of a category, treats blank text as missing, adds a policy for unknown values, and uses
 *    São Paulo dates.
 * 4. Keeps a variable only if it passes cross-validation, and detects filler codes at any count. An unknown value
 *    scores as the average, and is referred only if it could change the decision.
 * 5. Calibrates on more than six months if those have too few defaults.
 * 6. Counts a month among the out-of-time months even if contracts that were signed late are still immature.
 * 7. Leaves an unusual month out of the calibration.
 * 8. Matures loans only up to the day to which defaults are known. The baseline of drift is the newest applications.
 */
export type Algorithm = 1 | 2 | 3 | 4 | 5 | 6 | 7 | 8;

export const currentAlgorithm: Algorithm = 8;
