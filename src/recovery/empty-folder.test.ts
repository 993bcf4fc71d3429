import { mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { fillEmptyFolder } from './empty-folder.ts';

const newPath = async (): Promise<string> => {
  const root = await mkdtemp(join(tmpdir(), 'lastro-empty-folder-'));
  onTestFinished(() => rm(root, { recursive: true, force: true }));
  return join(root, 'data');
};

it('neither overwrites nor deletes files that appear during the restore', async () => {
  const folder = await newPath();
  const filling = fillEmptyFolder(folder, async (staging) => {
    await writeFile(join(staging, 'PG_VERSION'), 'restored');
    await writeFile(join(folder, 'PG_VERSION'), 'another database');
  });
  await expect(filling).rejects.toThrow('is not empty (it contains PG_VERSION)');
  expect(await readdir(folder)).toEqual(['PG_VERSION']);
  expect(await readFile(join(folder, 'PG_VERSION'), 'utf8')).toBe('another database');
});

it('refuses to restore into a path that is a file, and leaves the file unchanged', async () => {
  const path = await newPath();
  await writeFile(path, 'kept');
  await expect(fillEmptyFolder(path, async () => {})).rejects.toThrow(`cannot restore into ${path}`);
  expect(await readFile(path, 'utf8')).toBe('kept');
});
