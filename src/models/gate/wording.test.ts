import { expect, test } from 'vitest';
import type { Comparison } from '../scorecard/compare.ts';
import { gate, type Trial } from './gate.ts';
import { objectionWords } from './wording.ts';

test('translates every objection of the promotion gate', () => {
  const evaluation = {
    bad: 1,
    blind: true,
    unexplained: ['uso'],
    recent: { real: 90, expected: 10, error: 1 },
  } as unknown as Trial['evaluation'];
  const againstChampion = { difference: 0, error: 1, auc: [0.7, 0.7] } as unknown as Comparison;
  const objections = [againstChampion, undefined].flatMap((one) =>
    gate({ evaluation, againstChampion: one }),
  );
  expect(objections.filter((one) => objectionWords(one) === one)).toEqual([]);
});

test('translates a known objection and leaves an unknown one unchanged', () => {
  expect(objectionWords('it saw 12 bad outcomes; expected 100 or more')).toBe(
    'Aprendeu com 12 inadimplentes; são precisos 100.',
  );
  expect(objectionWords('something new')).toBe('something new');
});
