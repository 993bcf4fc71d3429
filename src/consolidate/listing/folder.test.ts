import { mkdir, mkdtemp, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { openRootedFiles } from '../../platform/store/rooted-files.ts';
import { openFolderLister } from './folder.ts';
import { versionAt } from './listing.ts';
import { textAt } from './packed-strings.ts';

it('lists files and folders except hidden folders and symlinks, and reports an unreadable folder', async () => {
  const root = await mkdtemp(join(tmpdir(), 'lastro-list-'));
  await mkdir(join(root, 'in/below'), { recursive: true });
  await mkdir(join(root, 'in/_temporary'));
  await writeFile(join(root, 'in/ação.json'), '{}');
  await symlink('/etc/passwd', join(root, 'in/link.json'));
  await writeFile(
    Buffer.concat([Buffer.from(`${root}/in/`), Buffer.from([0xff]), Buffer.from('.json')]),
    '{}',
  );
  const files = openRootedFiles(root);
  const { folder, below, problem, unnamed } = openFolderLister(files)('in/');
  expect([...folder.sizes.keys()].map((at) => textAt(folder.names, at))).toEqual(['ação.json']);
  expect(versionAt(folder, 0)).toMatch(/^2-\d+/);
  expect(below).toEqual(['in/below/']);
  expect(problem).toBeUndefined();
  // Some file systems do not allow names that are not UTF-8.
  expect([1, undefined]).toContain(unnamed);
  expect(openFolderLister(files)('gone/')).toMatchObject({
    below: [],
    problem: expect.stringContaining('ENOENT'),
  });
  files.close();
  await rm(root, { recursive: true });
});
