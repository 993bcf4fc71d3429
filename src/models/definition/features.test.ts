import { expect, test } from 'vitest';
import { bureau } from '../../../test/models/customer-histories.ts';
import { defineFeatures } from './features.ts';

test.each([
  [{ values: { x: { latest: 'CPF' } } }, 'only finds the customer'],
  [{ maxAgeDays: undefined }, 'expected `maxAgeDays`'],
  [{ values: { x: { aggregate: 'sum', days: 1 } } }, 'the `column` to sum'],
])(
  'a feature definition that reads the customer key as a value or lacks a required field is rejected: %j',
  (change, message) => {
    expect(() => defineFeatures({ ...bureau, ...change })).toThrow(message);
  },
);
