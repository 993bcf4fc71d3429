// npm run bench -- backup-files [--files 100000] [--runs 3]
// Times the part of `lastro backup base` that copies and expires a folder store's files, beside `rsync -a --delete`: the
// first copy, and the next night's, after 1% of the files were added and the oldest 1% deleted. Only Lastro flushes its copy to disk.
import { execFileSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { mkdirSync, writeFileSync } from 'node:fs';
import { mkdtempDisposable } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { pathToFileURL } from 'node:url';
import { parseArgs } from 'node:util';
import { openDirectoryStore } from '../src/platform/store/directory.ts';
import { openStore } from '../src/platform/store/open-store.ts';
import { expireFiles } from '../src/recovery/files/expiry.ts';
import { copyStore } from '../src/recovery/files/with-base-backup.ts';
import { machine } from './machine.ts';

const { values } = parseArgs({
  options: { files: { type: 'string', default: '100000' }, runs: { type: 'string', default: '3' } },
});
const count = Number(values.files);
const changed = Math.ceil(count / 100);
const noise = randomBytes(8 * 1024 ** 2);

/** A lake of 50 tables with a partition a day. Its files are numbered in the order of their writing. */
const keyOf = (number: number): string =>
  `warehouse/silver/table${number % 50}/data/day=${Math.floor(number / 1_000)}/${number}.parquet`;

/** Most files have a few kilobytes, one in a hundred has 256 KB, and one in 5,000 has 8 MB. */
const sizeOf = (number: number): number => {
  if (number % 5_000 === 0) return noise.length;
  return number % 100 === 0 ? 256 * 1024 : 1024 * (1 + (number % 8));
};

const writeFiles = (root: string, from: number, to: number): void => {
  for (let number = from; number < to; number++) {
    const path = join(root, keyOf(number));
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, noise.subarray(0, sizeOf(number)));
  }
};

const secondsOf = async (work: () => unknown): Promise<number> => {
  execFileSync('sync');
  await sleep(3_000);
  const started = performance.now();
  await work();
  return (performance.now() - started) / 1_000;
};

const measure = async () => {
  await using scratch = await mkdtempDisposable(join(tmpdir(), 'lastro-bench-'));
  const root = join(scratch.path, 'store');
  const backup = { store: await openDirectoryStore(join(scratch.path, 'backups')), system: '1' };

  const both = async (expected: number) => ({
    rsync: await secondsOf(() =>
      execFileSync('rsync', ['-a', '--delete', `${root}/`, join(scratch.path, 'mirror')]),
    ),
    lastro: await secondsOf(async () => {
      const { index, copied } = await copyStore({ folder: { root, skipped: [] }, backup });
      await expireFiles(backup, index, { root, now: Date.now(), keepDays: 7 });
      if (copied.files !== expected || index.files.size !== count) throw new Error('the copy is incomplete');
    }),
  });

  writeFiles(root, 0, count);
  const first = await both(count);

  writeFiles(root, count, count + changed);
  const { store } = await openStore(pathToFileURL(root).href);
  for (let number = 0; number < changed; number++) await store.remove(keyOf(number));
  return { 'first copy': first, 'next night': await both(changed) };
};

console.log(machine());
const runs = await Array.fromAsync({ length: Number(values.runs) }, measure);
const middle = (seconds: number[]): number =>
  seconds.sort((one, next) => one - next)[seconds.length >> 1] ?? 0;

for (const night of ['first copy', 'next night'] as const) {
  const lastro = middle(runs.map((run) => run[night].lastro));
  const rsync = middle(runs.map((run) => run[night].rsync));
  console.log(
    `${night} of ${count} files: ${lastro.toFixed(2)} s; rsync ${rsync.toFixed(2)} s; ${(lastro / rsync).toFixed(2)}x`,
  );
}
