import { expect, onTestFinished, test } from 'vitest';
import { openModelDesk } from './compare.ts';
import { rareFeatures } from './coverage.ts';
import { storyOf } from './generate.ts';
import { chosenSeeds, disagreements } from './trial.ts';

// A few stories that together reach every feature. model.crash.test.ts plays over a thousand. If a change to the
// generator loses a feature here, add a seed that has it.
const seeds = [174, 205, 220, 237, 243, 249];

test('real orders agree with the reference model on random mandates and histories', async () => {
  const desk = await openModelDesk();
  onTestFinished(desk.close);
  expect((await disagreements(desk, chosenSeeds ?? seeds)).join('\n')).toBe('');
}, 600_000);

test('each mandate feature has an effect in at least one of the random mandate histories', () => {
  const stories = seeds.map((seed) => storyOf(seed).story);
  expect(rareFeatures(stories, 1)).toEqual([]);
});
