import { describe, expect, it } from 'vitest';
import type { CreditModel } from '../../src/client/openapi.ts';
import { readCutOff } from '../src/pages/models/cut-off-form.ts';
import {
  ks,
  lineOf,
  lineSoFar,
  modelWords,
  monthName,
  newest,
  scoreBands,
} from '../src/pages/models/model-figures.ts';

type Month = CreditModel['figures'][number];

const month = (name: string, real: number | null, expected: number): Month =>
  ({ month: name, contractsBad: { real, expected } }) as Month;

describe('credit model charts', () => {
  it("a credit model's chart plots actual values, and continues with expected values only from the last month that has an actual one", () => {
    const line = lineOf(
      [month('2026-01-01', 0.1, 0.2), month('2026-02-01', 0.3, 0.2), month('2026-03-01', null, 0.4)],
      ({ contractsBad }) => contractsBad?.real,
      ({ contractsBad }) => contractsBad?.expected,
    );
    expect(line.map(({ known, estimated }) => [known, estimated])).toEqual([
      [0.1, null],
      [0.3, 0.3],
      [null, 0.4],
    ]);
    expect(newest(line)).toEqual({ month: '2026-02-01', value: 0.3 });
    expect(newest([])).toBeNull();
  });

  it('draws an unfinished month dotted, and headlines the last finished one', () => {
    const months = [
      { month: '2026-01-01', conversion: 0.85, unfinished: false },
      { month: '2026-02-01', conversion: 0.6, unfinished: true },
    ] as Month[];
    const line = lineSoFar(months, ({ conversion }) => conversion);

    expect(line[1]).toMatchObject({ known: null, estimated: 0.6 });
    expect(newest(line)).toEqual({ month: '2026-01-01', value: 0.85 });
  });

  it('puts recent and training scores into the same bands', () => {
    const of = (...scores: number[]) => ({
      from: null,
      to: null,
      scores: scores.map((score) => ({ score, applications: 1 })),
    });

    expect(scoreBands({ recent: of(509, 510), training: of(510, 515, 519, 520) })).toEqual([
      { name: '500–509', recent: 0.5, training: 0 },
      { name: '510–519', recent: 0.5, training: 0.75 },
      { name: '520–529', recent: 0, training: 0.25 },
    ]);
  });

  it('formats months and KS values in Brazilian notation', () => {
    expect([monthName('2026-05-01'), ks(0.4454), ks(null)]).toEqual(['mai/26', '44,5', '–']);
  });
});

describe('credit model status text', () => {
  const alert = (name: 'auc' | 'drift', severity: 'warning' | 'critical') =>
    ({ name, severity, month: '2026-05-01', subject: '', words: '' }) as const;

  it('shows a credit model without alerts as healthy only once its monitoring metrics have been computed', () => {
    expect(modelWords({ alerts: [], measuredAt: null }).tone).toBe('off');
    expect(modelWords({ alerts: [], measuredAt: '2026-12-22T06:00:00Z' }).tone).toBe('good');
  });

  it("takes a model's status headline from its most serious alert", () => {
    const alerts = [alert('drift', 'warning'), alert('auc', 'critical')];
    expect(modelWords({ alerts, measuredAt: '2026-12-22T06:00:00Z' })).toMatchObject({
      tone: 'bad',
      title: 'O modelo separa bons e maus pagadores pior do que devia',
    });
  });
});

describe('the form of a new cut-off', () => {
  it('reads whole points, and an approval rate with a decimal comma', () => {
    expect(readCutOff('points', ' 560 ')).toEqual({ cutOff: 560 });
    expect(readCutOff('approval', '62,5%')).toEqual({ approvalRate: 0.625 });
  });

  it.each([
    ['points', ''],
    ['points', '56,5'],
    ['points', '99999'],
    ['approval', '0,7'],
    ['approval', '101'],
  ] as const)('marks the field if the %s are "%s"', (unit, text) => {
    expect(readCutOff(unit, text)).toMatchObject({ pointer: '/cutOff' });
  });
});
