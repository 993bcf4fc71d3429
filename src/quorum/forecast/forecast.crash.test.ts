import { expect, it } from 'vitest';
import { newCase } from '../../../test/quorum/case.ts';
import { forecast } from './forecast.ts';

it('reports a loss of quorum that follows more than a thousand membership changes without effect', () => {
  const minute = (count: number): string => new Date(Date.UTC(2027, 0, 1, 0, count)).toISOString();
  const members = [
    { person: 'p1', to: '2027-02-01T00:00:00Z' },
    ...Array.from({ length: 501 }, (_, i) => ({ person: 'p2', from: minute(2 * i), to: minute(2 * i + 1) })),
  ];
  const input = newCase({ groups: [{ id: 'A', members }] });
  expect(forecast(input, { from: input.at, days: 90 })).toMatchObject({
    outlook: 'lost',
    at: '2027-02-01T00:00:00Z',
  });
});
