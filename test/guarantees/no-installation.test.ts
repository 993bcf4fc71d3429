import { existsSync } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { runInFolder } from '../services/builders/in-folder.ts';

// On a new, empty database, each of these would report a success that means nothing.
const commands = [
  'audit verify',
  'erase 90000030325 --reference LGPD-1',
  'access withdraw area-CRD01 --reason Leaked',
];

it.each(commands)('`lastro %s` fails without an installation, and creates none', async (command) => {
  const folder = await mkdtemp(join(tmpdir(), 'lastro-empty-'));
  onTestFinished(() => rm(folder, { recursive: true }));

  const { exitCode, stderr } = await runInFolder(folder, command.split(' '));

  expect([exitCode, stderr]).toEqual([1, expect.stringContaining('no installation in')]);
  expect(existsSync(join(folder, '.lastro/postgres'))).toBe(false);
});
