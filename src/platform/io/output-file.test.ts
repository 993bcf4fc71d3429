import { lstat, mkdtemp, readdir, readFile, rm, stat, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { produceOutputFile, writeOutputFile } from './output-file.ts';

let folder: string;
let file: string;

beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'output-file-'));
  file = join(folder, 'out.csv');
  await writeFile(file, 'old', { mode: 0o640 });
});
afterEach(() => rm(folder, { recursive: true }));

it('keeps the existing output file while its replacement is being written, and if the writing fails', async () => {
  const failing = produceOutputFile(file, async (temporary) => {
    await writeFile(temporary, 'half');
    expect(await readFile(file, 'utf8')).toBe('old');
    throw new Error('query failed');
  });
  await expect(failing).rejects.toThrow('query failed');
  expect(await readFile(file, 'utf8')).toBe('old');
  expect(await readdir(folder)).toEqual(['out.csv']);
});

it('replaces the target of a symbolic link and keeps its permissions', async () => {
  const link = join(folder, 'latest.csv');
  await symlink(file, link);
  await writeOutputFile(link, 'new');
  expect(await readFile(file, 'utf8')).toBe('new');
  expect((await lstat(link)).isSymbolicLink()).toBe(true);
  expect((await stat(file)).mode & 0o777).toBe(0o640);
});

it('writeOutputFile fails with EEXIST and keeps the existing file if the replace option is false', async () => {
  await expect(writeOutputFile(file, 'new', { replace: false })).rejects.toMatchObject({ code: 'EEXIST' });
  await writeOutputFile(join(folder, 'other.csv'), 'new', { replace: false });
  expect(await readFile(file, 'utf8')).toBe('old');
  expect(await readdir(folder)).toEqual(['other.csv', 'out.csv']);
});

it('rejects an unusable output path before any content is produced', async () => {
  const produce = vi.fn();
  await expect(produceOutputFile(join(folder, 'no/x.csv'), produce)).rejects.toThrow('folder does not exist');
  await expect(produceOutputFile(folder, produce)).rejects.toThrow('it is a folder');
  expect(produce).not.toHaveBeenCalled();
});
