// @module-tag slow
import { expect, onTestFinished, test } from 'vitest';
import { openModelDesk } from './compare.ts';
import { rareFeatures } from './coverage.ts';
import { storyOf } from './generate.ts';
import { chosenSeeds, disagreements } from './trial.ts';

// Seeds of a few scenarios that together exercise every mandate feature. model.crash.test.ts runs over a
// thousand. If a change to the generator leaves a feature uncovered here, add a seed that covers it.
const seeds = [172, 174, 171, 194, 205, 220, 237, 243, 249, 1046];

test("the desk's order outcomes match a reference implementation in random histories of mandate changes and orders", async () => {
  const desk = await openModelDesk();
  onTestFinished(desk.close);
  expect((await disagreements(desk, chosenSeeds ?? seeds)).join('\n')).toBe('');
}, 600_000);

test("the random test histories cover every mandate feature, such as delegation or revocation: each affects at least one history's outcome", () => {
  const stories = seeds.map((seed) => storyOf(seed).story);
  expect(rareFeatures(stories, 1)).toEqual([]);
});
