import { sum } from '../../shared/sum.ts';
import type { Algorithm } from './algorithm.ts';
import type { BinnedVariable, FineBands } from './binned-variable.ts';
import { type Band, peopleOf, rarePeople, totalOf } from './counts.ts';
import { bandsOfNumbers } from './number-bands.ts';
import { countValues, type Sample } from './sample.ts';
import { valueSql } from './score-sql.ts';
import type { BinRange } from './scorecard.ts';
import { fold } from './spelling.ts';

const bandOf = ({ good, bad }: Band, range: BinRange) => ({ good, bad, range });

/** A version lists at most this many rare categories, the most frequent ones. The others count as unknown. */
const maxRare = 10_000;

/**
 * Extends each manual group with the variant spellings of its categories, unless another group already lists
 * them.
 */
const withVariants = (groups: string[][], variants: ReadonlyMap<string, string[]>): string[][] => {
  const taken = new Set(groups.flat());
  return groups.map((values) => {
    const more = [...new Set(values.flatMap((value) => variants.get(fold(value)) ?? []))].filter(
      (text) => !taken.has(text),
    );
    for (const text of more) taken.add(text);
    return [...values, ...more];
  });
};

const bandsOfCategories = async (
  sample: Sample,
  { name, bins }: BinnedVariable,
  algorithm: Algorithm,
): Promise<FineBands> => {
  const { of, keys, missing } = await countValues(sample, valueSql(name, 'category'));
  const folds = algorithm > 2;
  const variants = Map.groupBy(keys, (key) => (folds ? fold(key) : key));
  const manual = bins?.map((group) => [group].flat().map(String));
  const blank = folds ? (variants.get('') ?? []).filter((text) => !manual?.flat().includes(text)) : [];
  if (folds) variants.delete('');
  const groups =
    (manual && folds ? withVariants(manual, variants) : manual) ??
    [...variants.values()].filter((texts) => sum(texts.map((text) => of(text).rows)) >= rarePeople);
  const bands = groups.map((values) => bandOf(totalOf(values.map(of)), { values }));
  const placed = new Set([...groups.flat(), ...blank]);
  const rare = keys.filter((key) => !placed.has(key));
  const others = totalOf(rare.map(of));
  if (peopleOf(others) > 0) bands.push(bandOf(others, { values: [null] }));
  const rate = (band: Band): number => band.bad / peopleOf(band);
  const reading = {
    rare: rare.sort((one, next) => of(next).rows - of(one).rows).slice(0, maxRare),
    spellings: blank.map((text) => [text, null] as const),
  };
  return {
    // Sort riskiest first. Ties stay in name order, so that the result does not depend on the row order.
    bands: bins ? bands : bands.sort((one, next) => rate(next) - rate(one)),
    special: [],
    missing: totalOf([missing, ...blank.map(of)]),
    ...(folds && { reading }),
  };
};

/** Returns each variable with its fine bands, in the given order. */
export const fineBands = async (
  sample: Sample,
  variables: readonly BinnedVariable[],
  algorithm: Algorithm,
): Promise<{ variable: BinnedVariable; fine: FineBands }[]> => {
  const numbers = variables.filter(({ kind }) => kind === 'number');
  const ofNumbers = await bandsOfNumbers(sample, numbers, algorithm);

  return Array.fromAsync(variables, async (variable) => ({
    variable,
    fine: ofNumbers[numbers.indexOf(variable)] ?? (await bandsOfCategories(sample, variable, algorithm)),
  }));
};
