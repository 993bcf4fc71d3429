import { expect, onTestFinished, test } from 'vitest';
import { openModelDesk } from './compare.ts';
import { disagreements, seedsFrom } from './trial.ts';

// A batch takes about a minute on an idle machine.
const firstSeeds = Array.from({ length: 10 }, (_, n) => 1_000 + n * 100);

test.each(firstSeeds)(
  'real orders agree with the reference model in 100 stories from seed %i',
  async (first) => {
    const desk = await openModelDesk();
    onTestFinished(desk.close);
    expect((await disagreements(desk, seedsFrom(first, 100))).join('\n')).toBe('');
  },
);
