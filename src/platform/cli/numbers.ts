import { InvalidArgumentError } from 'commander';
import { mayHaveThousands, thousandsSeparatorMessage } from '../../shared/written/number.ts';

/** Returns a parser for an integer option from `min` to `max`. */
export const integerOption =
  (min = 1, max = Number.MAX_SAFE_INTEGER) =>
  (text: string): number => {
    const number = Number(text);
    if (/^\d+$/.test(text) && number >= min && number <= max) return number;
    const range = max === Number.MAX_SAFE_INTEGER ? `of at least ${min}` : `from ${min} to ${max}`;
    throw new InvalidArgumentError(`expected an integer ${range}.`);
  };

const decimalNumber = (text: string): number => {
  if (mayHaveThousands(text)) throw new InvalidArgumentError(`${thousandsSeparatorMessage}.`);
  return Number(text.replace(',', '.'));
};

/** Parses a numeric option that is 0 or more. */
export const nonNegativeOption = (text: string): number => {
  const number = decimalNumber(text);
  if (text.trim() !== '' && number >= 0 && number < Number.POSITIVE_INFINITY) return number;
  throw new InvalidArgumentError('expected a number of at least 0.');
};

/** Parses a numeric option that is greater than 0. */
export const positiveOption = (text: string): number => {
  const number = decimalNumber(text);
  if (number > 0 && number < Number.POSITIVE_INFINITY) return number;
  throw new InvalidArgumentError('expected a number greater than 0.');
};

/** Parses a whole percentage, with or without its sign. */
export const percentOption = (text: string): number => integerOption(0, 100)(text.replace(/%$/, ''));
