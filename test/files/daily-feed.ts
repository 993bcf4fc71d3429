// A property test: a folder receives daily files that grow, are corrected, are cut off or arrive late. After the first
// load, its options are omitted at random. Each day then has its true rows, unless the load stopped and left it as it was.

import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import fc from 'fast-check';
import { expect } from 'vitest';
import { messageOf } from '../../src/shared/errors.ts';
import type { Loading } from './loading.ts';

const step = fc.record({
  kind: fc.constantFrom('new', 'new', 'grown', 'grown', 'corrected', 'cut', 'late', 'cleared', 'empty'),
  pick: fc.nat(9),
  rows: fc.integer({ min: 1, max: 4 }),
  statesOptions: fc.boolean(),
});

const feed = fc.record({
  mode: fc.constantFrom(['--append'], ['--key', 'id'], ['--replace-by', 'dia']),
  lineEnding: fc.constantFrom('\n', '\r\n'),
  isNewestFirst: fc.boolean(),
  steps: fc.array(step, { minLength: 5, maxLength: 8 }),
});

type Feed = typeof feed extends fc.Arbitrary<infer Value> ? Value : never;
type DailyFile = {
  readonly name: string;
  readonly day: number;
  rows: [id: number, amount: number][];
  isCleared?: true;
};

const play = async (
  t: Loading,
  name: string,
  { mode, lineEnding, isNewestFirst, steps }: Feed,
): Promise<number> => {
  const [folder, table] = [join(t.folder, name), `feeds.${name}`];
  const files: DailyFile[] = [];
  let [ids, stops] = [0, 0];

  const moreRows = (count: number): DailyFile['rows'] =>
    Array.from({ length: count }, () => [++ids, 10 * ids]);
  const textOf = ({ rows }: DailyFile): string =>
    [
      'id,loja,valor',
      ...(isNewestFirst ? rows.toReversed() : rows).map(([id, amount]) => `${id},Sul,${amount}`),
      '',
    ].join(lineEnding);
  const save = (file: DailyFile, text = textOf(file)) => t.file(join(name, file.name), text);
  const deliver = async (day: number, count: number): Promise<void> => {
    const file = { name: `mov_202603${10 + day}_${files.length + 10}.csv`, day, rows: moreRows(count) };
    files.push(file);
    await save(file);
  };

  const byDay = (rows: readonly (readonly unknown[])[]): Map<unknown, string> =>
    new Map(
      [...Map.groupBy(rows, ([day]) => day)].map(([day, own]) => [day, own.map(String).sort().join(' ')]),
    );
  const stored = async () =>
    byDay(await t.rows(`SELECT day(dia)::INT - 10 AS day, id, valor::INT AS valor FROM ${table}`));
  const reference = () => byDay(files.flatMap(({ day, rows }) => rows.map((row) => [day, ...row])));

  const load = async (flags: readonly string[]): Promise<void> => {
    const before = await stored();
    const ended = await t.load(folder, table, ...flags).catch(messageOf);
    const after = await stored();

    if (typeof ended === 'string') {
      stops++;
      expect(after).toEqual(before);
      // Every edit in this feed is a correction, and every other stop would be needless.
      expect(ended).toContain('pass --changed-files correction');
      expect(flags).not.toContain('--changed-files');
      return load([...flags, '--changed-files', 'correction']);
    }

    const heldBack = (ended.heldBack ?? []).flatMap((each) => each.files);
    for (const [day, rows] of reference()) {
      const isHeld = heldBack.some((path) => path.includes(`202603${10 + Number(day)}`));
      expect(after.get(day), `day ${day}`).toBe(isHeld ? before.get(day) : rows);
    }
  };

  await deliver(0, 3);
  await t.load(folder, table, '--from-name', 'mov_{dia:yyyyMMdd}*', ...mode);

  for (const { kind, pick, rows, statesOptions } of steps) {
    const present = files.filter(({ isCleared }) => !isCleared);
    const file = present[pick % present.length] as DailyFile;
    const nextDay = Math.max(...files.map(({ day }) => day)) + 1;
    const flags = statesOptions ? mode : [];

    if (kind === 'new') await deliver(nextDay, rows);
    if (kind === 'late') await deliver(file.day, rows);
    if (kind === 'empty') await t.file(join(name, `mov_202602${10 + pick}.csv`), '');
    if (kind === 'grown' || kind === 'cut') file.rows.push(...moreRows(rows));
    if (kind === 'corrected')
      file.rows = file.rows.map(([id, amount], at) => [id, at === 0 ? amount + 1 : amount]);

    if (kind === 'cut') {
      await save(file, textOf(file).replace(/,\d+\r?\n$/, ''));
      await load(flags);
    }
    if (kind === 'grown' || kind === 'corrected' || kind === 'cut') await save(file);

    if (kind === 'cleared') {
      await deliver(nextDay, rows);
      for (const each of present.filter(({ day }) => day === file.day)) {
        each.isCleared = true;
        await rm(join(folder, each.name));
      }
    }

    await load(flags);
    expect(await stored()).toEqual(reference());
  }
  return stops;
};

/** Checks `numRuns` random feeds. None may stop more than once. */
export const checkDailyFeeds = async (t: Loading, numRuns: number, seed: number): Promise<void> => {
  let feeds = 0;
  const property = fc.asyncProperty(feed, async (each) => {
    expect(await play(t, `feed_${seed}_${feeds++}`, each)).toBeLessThanOrEqual(1);
  });
  await fc.assert(property, { numRuns, seed, endOnFailure: true });
};
