import { expect, test } from 'vitest';
import { bureau } from '../../../test/models/customer-histories.ts';
import { defineFeatures } from './declaration.ts';

test.each([
  [{ values: { x: { latest: 'CPF' } } }, 'only finds the customer'],
  [{ maxAgeDays: undefined }, 'expected `maxAgeDays`'],
  [{ values: { x: { aggregate: 'sum', days: 1 } } }, 'the `column` to sum'],
])('a feature definition with %j is rejected', (change, message) => {
  expect(() => defineFeatures({ ...bureau, ...change })).toThrow(message);
});
