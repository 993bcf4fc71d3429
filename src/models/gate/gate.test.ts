import { expect, test } from 'vitest';
import { smallEvaluation } from '../../../test/models/given-version.ts';
import { objectionText } from '../versions/objection-wording.ts';
import { gate } from './gate.ts';

const evaluation = { ...smallEvaluation, recent: { expected: 100, real: 104, error: 9 } };
const better = { auc: [0.74, 0.78], difference: 0.04, error: 0.01 } as const;

test('the promotion gate passes a model version that is significantly better than the champion, and a first version', () => {
  expect(gate({ evaluation, againstChampion: better })).toEqual([]);
  expect(gate({ evaluation, againstChampion: null })).toEqual([]);
});

test.each([
  [
    'no better than chance',
    { isAutomatic: true, againstChampion: { ...better, difference: 0.015 } },
    /beyond chance: AUC 0.780 against 0.740/,
  ],
  ['nobody to compare on', { againstChampion: undefined }, /no good or no bad outcomes/],
  ['too few bad ones', { evaluation: { ...evaluation, bad: 150 } }, /trained on 150 bad outcomes/],
  [
    'refused people unknown',
    { evaluation: { ...evaluation, blind: true } },
    /no refused applicants were explored/,
  ],
  [
    'an unexplained gap',
    { evaluation: { ...evaluation, unexplained: ['debtinc'] } },
    /applicants without debtinc/,
  ],
  [
    'a weak ranking',
    { evaluation: { ...evaluation, outOfTime: { auc: 0.555, aucError: 0.02 } } },
    /its AUC is 0.555/,
  ],
  [
    'a wrong level',
    { evaluation: { ...evaluation, recent: { expected: 60, real: 104, error: 8 } } },
    /predicts 60 defaults, but there were 104/,
  ],
])(
  'the promotion gate raises exactly one objection, with its reason, to a credit model version with this weakness: %s',
  (_, change, words) => {
    const found = gate({ evaluation, againstChampion: better, ...change });
    expect(found).toHaveLength(1);
    expect(objectionText(found[0])).toMatch(words);
  },
);

test.each([
  [0, 0, []],
  [-0.003, 0.001, []],
  [-0.015, 0.01, []],
  [-0.01, 0.002, ['worse']],
  [-0.03, 0.02, ['worse']],
])('if a person promotes, an AUC difference of %d ± %d raises %j', (difference, error, codes) => {
  expect(
    gate({ evaluation, againstChampion: { ...better, difference, error } }).map(({ code }) => code),
  ).toEqual(codes);
});
