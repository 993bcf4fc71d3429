import { expect, onTestFinished, test } from 'vitest';
import { openModelDesk } from './compare.ts';
import { featuresOf } from './coverage.ts';
import { storyOf } from './generate.ts';
import { disagreements, seedsFrom } from './trial.ts';

// If a feature is too rare in these stories, make the generator produce it more often.
const [first, count] = [172, 99];

test('real orders agree with the reference model on random mandates and histories', async () => {
  const desk = await openModelDesk();
  onTestFinished(desk.close);
  expect((await disagreements(desk, seedsFrom(first, count))).join('\n')).toBe('');
}, 600_000);

test('each mandate feature has an effect in at least four of the generated stories', () => {
  const drawn = Array.from({ length: count }, (_, n) => storyOf(first + n));
  const reached = drawn.flatMap(({ story }) => [...featuresOf(story)]);
  const storiesWith = (feature: string): number => reached.filter((one) => one === feature).length;
  const features = [
    ...['template', 'guarantor', 'branch', 'missing amount', 'role spelling', 'capital without a holder'],
    ...['prohibition', 'lifted prohibition', 'binding needs', 'binding refusal'],
    ...['clause in words', 'clause that adds signers', 'quorum through a holding', 'restricted holding'],
    ...['quorum by sub-delegation', 'sub-delegation bound by its grant', 'over a ceiling', 'limit used up'],
    ...['failed', 'needs_review', 'signed', 'withdrawn', 'put on hold', 'reopened', 'contradicted'],
    ...['signature without power', 'signature reported after a change'],
    ...[
      'instrument dates',
      'delegated instrument',
      'revoked instrument',
      'revoked grant',
      'rule or approval of an instrument',
    ],
    ...[
      'revoked now',
      'revoked in the past',
      'revocation undone',
      'replacement',
      'signature before a quota transfer',
      'signature after a revocation',
      'signature reported after a revocation',
    ],
  ];
  expect(features.filter((feature) => storiesWith(feature) < 4)).toEqual([]);
  expect(drawn.filter(({ unspecified }) => unspecified > 0).length).toBeLessThan(count / 10);
});
