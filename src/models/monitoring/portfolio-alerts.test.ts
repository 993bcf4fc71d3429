import { expect, test } from 'vitest';
import { portfolioAlerts } from './portfolio-alerts.ts';

const usual = {
  applications: 1_000,
  approvalRate: 0.6,
  conversion: 0.9,
  granted: 1_000_000,
  result: 50_000,
  real: {},
};
const months = (last) =>
  [1, 2, 3, 4, 5].map((month) => ({ month: `2026-0${month}-01`, ...usual, ...(month === 5 && last) }));

test.each([
  [{}, []],
  [{ granted: 400_000 }, ['concedido']],
  [{ conversion: 0.5 }, ['conversao']],
  [{ result: -1 }, ['resultado']],
])(
  "raises a portfolio alert only if the last month's lending, conversion or profit drops sharply (change: %j, alerts: %j)",
  (last, subjects) => {
    expect(portfolioAlerts(months(last), '2026-06-10').map(({ subject }) => subject)).toEqual(subjects);
  },
);

test('ignores the current, incomplete month', () => {
  expect(portfolioAlerts(months({ granted: 1, real: null }), '2026-05-02')).toEqual([]);
});

test('a month without applications counts as zero', () => {
  const withoutJune = [...months({}), { ...usual, month: '2026-07-01' }];

  expect(portfolioAlerts(withoutJune, '2026-07-10')).toMatchObject([
    { subject: 'concedido', month: '2026-06-01' },
  ]);
});
