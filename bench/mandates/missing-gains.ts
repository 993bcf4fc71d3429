import type { ImpactRow } from '../../src/mandates/analysis/impact.ts';

type Row = Pick<ImpactRow, 'power' | 'channel' | 'product' | 'amount' | 'from' | 'gained'>;

const actOf = ({ power, channel, product }: Row): string => JSON.stringify([power, channel, product]);

/** Whether rows together include every amount of a range, or include the act without an amount. */
const coverAmounts = (rows: readonly Row[], wanted: Row['amount']): boolean => {
  if (!wanted) return rows.some(({ amount }) => !amount);

  let covered = wanted.from - 1;
  for (const { from, upTo } of rows.flatMap(({ amount }) => amount ?? []).sort((a, b) => a.from - b.from))
    if (from <= covered + 1) covered = Math.max(covered, upTo ?? Infinity);
  return covered >= (wanted.upTo ?? Infinity);
};

/**
 * Returns the gains in `theirs` that `ours` does not show for the same person, act and amounts, from the same day or
 * earlier. Both list samples of combinations, so neither the combinations nor the numbers of rows can be compared.
 * @param isReal whether a combination can be a gain: release 0.6.0 also lists unchanged ones
 */
export const missingGains = (
  ours: readonly Row[],
  theirs: readonly Row[],
  isReal: (set: string[]) => boolean,
): string[] =>
  theirs.flatMap((row) => {
    const same = ours.filter((one) => actOf(one) === actOf(row) && (one.from ?? '') <= (row.from ?? ''));
    const naming = (person: string): Row[] =>
      same.filter(({ gained }) => gained.some((set) => set.includes(person)));

    return [...new Set(row.gained.filter(isReal).flat())]
      .filter((person) => !coverAmounts(naming(person), row.amount))
      .map((person) => `${person}, for ${actOf(row)} ${JSON.stringify(row.amount)}`);
  });
