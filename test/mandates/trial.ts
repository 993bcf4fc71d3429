/**
 * Runs many generated scenarios (stories) concurrently, and shrinks a failing scenario to a small
 * reproduction.
 */
import { inspect } from 'node:util';
import { type Difference, type ModelDesk, play, Refused } from './compare.ts';
import { storyOf } from './generate.ts';
import { type Story, Unspecified } from './story.ts';

type Failure = { story: Story; difference: Difference };

const optionalFields =
  /^([P-S]|active|from|until|afterTermUntil|upTo|above|limits|suspended|reservations|access|delegatedBy|channels|products|powers|exceptPowers|needs|notTogether|mandatory|contract|instrument|delegatedFrom|revokedAt|and)$/;
const lists = /^(steps|instruments|people|rules|approvals|signers|deceased|who|parties)$/;

/** Copies of a value that each lack one list item or optional field, outer ones first. */
const smaller = (value: unknown, field = ''): unknown[] => {
  if (typeof value !== 'object' || value === null) return [];
  if (Array.isArray(value))
    return [
      ...(lists.test(field) ? value.map((_, n) => value.toSpliced(n, 1)) : []),
      ...value.flatMap((item, n) => smaller(item).map((less) => value.with(n, less))),
    ];
  const entries = Object.entries(value);
  return [
    ...entries.flatMap(([name], n) =>
      optionalFields.test(name) ? [Object.fromEntries(entries.toSpliced(n, 1))] : [],
    ),
    ...entries.flatMap(([name, item]) => smaller(item, name).map((less) => ({ ...value, [name]: less }))),
  ];
};

const isOrdered = ({ steps }: Story): boolean =>
  steps.every((step) => step.do !== 'sign' || steps.some(({ id }) => id === step.after));

/** Maximum number of replays while shrinking a failure, which bounds the duration of a failing test. */
const maxPlays = 150;

const shrink = async (desk: ModelDesk, { story, difference }: Failure): Promise<Failure> => {
  const steps = story.steps.filter(({ id }) => id <= difference.step);
  let best: Failure = { story: { steps, world: story.world, deceased: story.deceased }, difference };
  for (let n = 0, plays = 0; ; plays += 1) {
    const candidate = smaller(best.story)[n] as Story | undefined;
    if (!candidate || plays === maxPlays) return best;
    const found = !isOrdered(candidate)
      ? undefined
      : await play(desk, candidate).catch((error: unknown) => {
          if (!(error instanceof Refused || error instanceof Unspecified)) throw error;
        });
    if (found?.field === difference.field) best = { story: candidate, difference: found };
    else n += 1;
  }
};

/**
 * Returns a report for each seed whose scenario gives different results in the reference model and the real
 * desk. Up to `reduced` failing scenarios are shrunk to a minimal reproduction.
 */
export const disagreements = async (desk: ModelDesk, seeds: number[], reduced = 1): Promise<string[]> => {
  const waiting = [...seeds];
  const reports: string[] = [];
  let left = reduced;
  const work = async (): Promise<void> => {
    for (let seed = waiting.shift(); seed !== undefined; seed = waiting.shift()) {
      const { story } = storyOf(seed);
      try {
        const difference = await play(desk, story);
        if (!difference) continue;
        const failure = left-- > 0 ? await shrink(desk, { story, difference }) : { difference };
        reports.push(`Seed ${seed}: ${inspect(failure, { depth: null, breakLength: 160, compact: 5 })}`);
      } catch (error) {
        reports.push(`Seed ${seed}: ${error}`);
      }
    }
  };
  await Promise.all(Array.from({ length: 24 }, work));
  return reports;
};

/** The seeds in LASTRO_MODEL_SEEDS, separated by commas. They replace those of the tests. */
export const chosenSeeds = process.env['LASTRO_MODEL_SEEDS']?.split(',').map(Number);

/** Returns `count` consecutive seeds starting at `first`, unless LASTRO_MODEL_SEEDS overrides them. */
export const seedsFrom = (first: number, count: number): number[] =>
  chosenSeeds ?? Array.from({ length: count }, (_, n) => first + n);
