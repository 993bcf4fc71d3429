import { describe, it } from 'vitest';
import { random } from '../../sandbox/random.ts';
import { shardOfSeeds } from '../services/runner/shard.ts';
import { deskSteps, newDeskModel } from './desk-model.ts';
import { checkAfterRetention, type Draw, newModel, steps } from './model.ts';
import { applyMandates, mandatesOf } from './stored-desk.ts';
import { openWorld } from './world.ts';

// To repeat one sequence: -t 'seed 17$'.
const seeds = 20;
const length = 14;

/** Returns a seeded sequence of step names, and the generator for further random draws. */
const sequenceOf = (among: Record<string, readonly [number, unknown]>, seed: number) => {
  const weighted = Object.entries(among).flatMap(([name, [weight]]) => Array<string>(weight).fill(name));
  const { int } = random(seed);
  const draw: Draw = (limit) => int(0, limit - 1);
  return { draw, names: Array.from({ length }, () => weighted[draw(weighted.length)] as string) };
};

const failedAt = (sequence: readonly string[], at: number) => (error: Error) => {
  error.message = `step ${at + 1} of ${sequence.slice(0, at + 1).join(', ')}: ${error.message}`;
  throw error;
};

const runSequence = async (kind: 'directory' | 's3', seed: number): Promise<void> => {
  const { draw, names } = sequenceOf(steps, seed);
  const sequence = ['archive', ...names, 'restore after losing everything', 'restore'];
  const model = newModel();
  const world = await openWorld(kind);
  try {
    for (const [at, name] of sequence.entries()) {
      const [from, before] = [await world.now(), model.written];
      await steps[name]?.[1](world, model, draw).catch(failedAt(sequence, at));
      const to = await world.now();
      // Record the time range of this step, which a later restore may target. For a restore step only its end
      // is a valid target, since there is no database while it runs. A maintenance step advances the
      // simulated day before it runs, so record the new day.
      const isRestore = name.startsWith('restore');
      const written = isRestore ? [model.written] : [before, model.written];
      model.history.push({ from: isRestore ? to : from, to, day: model.day, written });
    }
    await checkAfterRetention(world, model);
  } finally {
    await world.close();
  }
};

describe.each([
  { kind: 'directory', first: 1, count: seeds },
  { kind: 's3', first: 1_001, count: Math.ceil(seeds / 4) },
] as const)('point-in-time recovery with the $kind object store', ({ kind, first, count }) => {
  it.each(shardOfSeeds(count, first))(
    'keeps the archive and lake consistent through random operations and restores with seed %i',
    (seed) => runSequence(kind, seed),
  );
});

describe('point-in-time recovery of signatures, order withdrawals, limit usage, mandate changes and secret rotations', () => {
  it.each(shardOfSeeds(seeds, 2_001))(
    'signatures, withdrawals, limit usage, mandates and secrets stay consistent through random changes and point-in-time restores (seed %i)',
    async (seed) => {
      const { draw, names } = sequenceOf(deskSteps, seed);
      const sequence = ['place', ...names, 'restore'];
      const model = newDeskModel();
      const world = await openWorld('directory', { decides: true });
      try {
        await applyMandates(world.site, mandatesOf());
        for (const [at, name] of sequence.entries()) {
          const from = await world.now();
          await deskSteps[name]?.[1](world, model, draw).catch(failedAt(sequence, at));
          const to = await world.now();
          model.history.push({ from: name === 'restore' ? to : from, to });
        }
      } finally {
        await world.close();
      }
    },
  );
});
