import { execFile } from 'node:child_process';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { expect, it, onTestFinished } from 'vitest';

const files = {
  'healthy.mjs': 'export default 1;',
  'exits.mjs': 'process.exit(0);',
  'hides-exit.mjs': 'try { process.exit(1); } catch {}',
  'rejects.mjs': "Promise.reject(new Error('sem rede'));",
  'waits.mjs': 'await new Promise(() => setInterval(() => {}, 1000));',
};

// The test runner has its own handlers for exits and rejections, so this needs a process of its own.
const program = `
  import { hasAbandonedFiles } from ${JSON.stringify(new URL('definition-imports.ts', import.meta.url))};
  import { loadContained } from ${JSON.stringify(new URL('contained-load.ts', import.meta.url))};
  const load = (file) => loadContained(file, () => import(file), file.endsWith('waits.mjs') ? 0.2 : 30).then(() => 'loaded', (error) => error.message);
  const loadAll = () => Promise.all(process.argv.slice(1).map(load));
  console.log(JSON.stringify([await loadAll(), await loadAll()]));
  if (hasAbandonedFiles()) process.exit(0);`;

it('names a file that exits, rejects or hangs, each time, and loads the one beside it', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'lastro-definitions-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  for (const [name, text] of Object.entries(files)) await writeFile(join(folder, name), text);

  const paths = Object.keys(files).map((name) => join(folder, name));
  const { stdout } = await promisify(execFile)(process.execPath, [
    '--input-type=module',
    '-e',
    program,
    ...paths,
  ]);

  const outcomes = [
    'loaded',
    'process.exit(0)',
    'process.exit(1)',
    'rejected: sem rede',
    'had not finished',
  ].map((text) => expect.stringContaining(text));
  expect(JSON.parse(stdout)).toEqual([outcomes, outcomes]);
});
