import { expect, it } from 'vitest';
import { checkDeadline, deadlineSchema } from './deadline.ts';

const now = new Date('2027-03-01T15:00:00Z');
const check = (text: string) =>
  checkDeadline(text, { signingLimitSeconds: 10 * 86_400 }, { start: now, earliest: now });

it.each([
  ['2027-03-01', '2027-03-02T02:59:59.999Z'],
  ['2027-03-05T18:00:00-03:00', '2027-03-05T21:00:00Z'],
  ['2027-03-11', '2027-03-11T15:00:00Z'],
])('within ten days, the deadline %s ends at %s', (text, expected) => {
  expect(check(text)).toEqual({ deadline: new Date(expected), violations: [] });
});

it.each(['2027-02-28', '2027-03-12', '2027-03-11T15:00:01Z'])(
  '%s is not within the next ten days',
  (text) => {
    expect(check(text).violations).toMatchObject([{ pointer: '/signingDeadline' }]);
  },
);

it.each(['2027-02-30', '05/03/2027', '2027-03-05T18:00:00', '9999-12-31', ''])(
  '%j is no deadline',
  (text) => {
    expect(deadlineSchema.safeParse(text).success).toBe(false);
  },
);
