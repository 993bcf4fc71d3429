// @module-tag slow
import { randomBytes } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Command } from 'commander';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { honoursDryRun } from '../../src/platform/cli/effects.ts';
import { type Loading, startLoading } from '../files/loading.ts';
import { runInFolder } from '../services/builders/in-folder.ts';
import { registerCommands } from '../surface/commands.ts';

const root = join(import.meta.dirname, '../..');

const randomKey = randomBytes(32).toString('hex');

let t: Loading;
beforeAll(async () => {
  t = await startLoading();
});
afterAll(() => t.close());

const lastro = (...args: string[]) =>
  runInFolder(t.folder, args, {
    LASTRO_HOME: t.home,
    DATABASE_URL: t.database.url,
    PERSON_ID_KEY: randomKey,
  });

const declares = ({ options }: Command): boolean => options.some(({ long }) => long === '--dry-run');
const inherits = ({ parent }: Command): boolean => parent !== null && (declares(parent) || inherits(parent));

it('every command that inherits --dry-run previews, only reads, or refuses it', async () => {
  const heirs = Object.entries(await registerCommands()).filter(
    ([, command]) => inherits(command) && command.commands.length === 0,
  );
  const { accepting = [], refusing = [] } = Object.groupBy(heirs, ([, command]) =>
    honoursDryRun(command) ? 'accepting' : 'refusing',
  );

  // The parent consumes the flag, so a command with a preview must read it with `optsWithGlobals`.
  expect(accepting.map(([name]) => name)).toEqual([
    'lastro consolidate rollback',
    'lastro consolidate runs',
    'lastro load rollback',
  ]);
  expect(refusing.map(([name]) => name)).toContain('lastro consolidate schedule add');

  for (const [name, { registeredArguments }] of refusing) {
    const words = [...name.split(' ').slice(1), ...registeredArguments.map(() => 'x')];

    expect(await lastro(...words, '--dry-run')).toMatchObject({
      exitCode: 2,
      stderr: expect.stringContaining('has no --dry-run'),
    });
  }
});

it("a preview of a consolidation's rollback keeps its rows", async () => {
  await t.file('events/a.json', '{"id":1}\n{"id":2}\n');
  expect(await lastro('consolidate', 'events', '--table', 'k.events')).toMatchObject({ exitCode: 0 });
  const [{ runId }] = JSON.parse((await lastro('consolidate', 'runs', '--json', '--dry-run')).stdout);

  expect(await lastro('consolidate', 'rollback', runId, '--dry-run')).toMatchObject({
    stdout: expect.stringContaining('would remove 2 rows'),
    stderr: '',
  });
  expect(await t.rows('SELECT count(*) FROM k.events')).toEqual([[2]]);
});

it('a correction of mandates reaches the journal in the object store without a worker', async () => {
  const text = await readFile(join(root, 'examples/mandates/aurora.yaml'), 'utf8');
  const segments = async () => (await t.database.pool.query('SELECT FROM journal_segments')).rows.length;
  await lastro('mandates', 'apply', await t.file('first.yaml', text));
  const before = await segments();

  const corrected = await t.file('second.yaml', text.replace('from: 2025-05-01', 'from: 2025-06-01'));
  expect(await lastro('mandates', 'correct', corrected, '--reason', 'Typo')).toMatchObject({
    exitCode: 0,
    stderr: expect.not.stringContaining('restore'),
  });

  expect(await segments()).toBeGreaterThan(before);
  expect((await t.database.pool.query('SELECT FROM journal_entries')).rows).toEqual([]);
});
