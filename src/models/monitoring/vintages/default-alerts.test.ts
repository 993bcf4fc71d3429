import { expect, test } from 'vitest';
import { vintagesOf } from '../../../../test/models/vintages.ts';
import { isPromotedByGate, retrainReason } from '../retraining.ts';
import { defaultAlerts } from './default-alerts.ts';

const asOf = '2026-09-01';
const context = {
  knownUntil: asOf,
  calibration: { intercept: 0, slope: -1, people: 10_000 },
  errors: { centre: 0, level: 0.03, slope: 0 },
  open: [],
};

const defaulted = (count: number) => ({ defaults: [{ age: 30, all: count, heldOut: count }] });
const withYoungJuly = (count: number) =>
  vintagesOf(7, (month) => month === 7 && { isMatured: false, ...defaulted(count) });
const lasting = vintagesOf(6, () => defaulted(125));

test('young loans are judged by the share of defaults that matured months had at their age', () => {
  expect(defaultAlerts(withYoungJuly(50), context)).toMatchObject([
    {
      name: 'early_defaults',
      words: expect.stringContaining('50 contratos inadimplentes; o esperado até agora é 20'),
    },
  ]);
});

test("without matured months, young loans are judged by the whole window's prediction", () => {
  expect(defaultAlerts(withYoungJuly(110).slice(-1), context)).toEqual([]);
  expect(defaultAlerts(withYoungJuly(150).slice(-1), context)).toHaveLength(1);
});

test('a shortfall of defaults is not reported', () => {
  expect(defaultAlerts(withYoungJuly(0), context)).toEqual([]);
  expect(
    defaultAlerts(
      vintagesOf(6, () => defaulted(30)),
      context,
    ),
  ).toEqual([]);
});

test("pooling does not reduce the calibration's error", () => {
  expect(defaultAlerts(lasting, context)).toMatchObject([
    { name: 'default_rate', pooledSince: '2026-01-01' },
  ]);
  expect(defaultAlerts(lasting, { ...context, errors: { ...context.errors, level: 0.1 } })).toEqual([]);
});

test("a version without stored errors is judged by its calibration's size", () => {
  const judge = (people: number) =>
    defaultAlerts(lasting, {
      ...context,
      errors: undefined,
      calibration: { ...context.calibration, people },
    });

  expect([judge(10_000).length, judge(1_000).length]).toEqual([1, 0]);
});

test('an open finding lasts until it is well below its limit', () => {
  const open = defaultAlerts(withYoungJuly(50), context);

  expect(defaultAlerts(withYoungJuly(35), context)).toEqual([]);
  expect(defaultAlerts(withYoungJuly(35), { ...context, open })).toHaveLength(1);
  expect(defaultAlerts(withYoungJuly(25), { ...context, open })).toEqual([]);
});

test('the gate promotes a retrained version only if the pooled rule was not the only reason', () => {
  const isAutomatic = (trainedAsOf: string) =>
    isPromotedByGate(
      { promote: 'gate' },
      retrainReason(defaultAlerts(lasting, context), { trainedAsOf, asOf }) ?? '',
    );

  expect([isAutomatic('2026-01-01'), isAutomatic('2025-01-01')]).toEqual([false, true]);
});

test('only an open excess of defaults lowers the limits, and a shortfall does not', () => {
  const nearLimit = vintagesOf(6, () => defaulted(118));
  const [excess] = defaultAlerts(lasting, context);

  expect(defaultAlerts(nearLimit, context)).toEqual([]);
  expect(defaultAlerts(nearLimit, { ...context, open: [excess] })).toHaveLength(1);
  expect(defaultAlerts(nearLimit, { ...context, open: [{ ...excess, direction: 'below' }] })).toEqual([]);
});

test('loans that were signed after the day to which defaults are known have none to expect', () => {
  const young = vintagesOf(
    9,
    (month) => month > 6 && { isMatured: false, ...defaulted(month === 7 ? 50 : 0) },
  );

  expect(defaultAlerts(young, { ...context, knownUntil: '2026-08-14' })).toMatchObject([
    { name: 'early_defaults', month: '2026-07-01' },
  ]);
});
