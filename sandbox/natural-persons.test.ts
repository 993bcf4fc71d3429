import { expect, it, onTestFinished, vi } from 'vitest';
import { aged } from './natural-persons.ts';

it.each([
  ['2026-12-31T22:00:00-03:00', '2010-01-01'],
  ['2027-01-01T00:00:00-03:00', '2011-01-01'],
])('at %s, a sample person of 16 was born on %s', (now, born) => {
  vi.useFakeTimers({ now: new Date(now), toFake: ['Date'] });
  onTestFinished(() => void vi.useRealTimers());

  expect(aged(16)).toEqual({ data_nascimento: born });
});
