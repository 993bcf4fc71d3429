import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { expect, it } from 'vitest';
import { bundledNode } from '../../bin/bundled-node.js';

const run = promisify(execFile);
const launcher = join(import.meta.dirname, '../../bin/lastro.js');

/** Runs the launcher on a Node that claims this version, and returns the Nodes that ran its `--import` option. */
const nodesStarted = async (version: string) => {
  const preload = `
    console.log(process.env.LASTRO_LAUNCHED ? 'bundled' : 'own');
    if (!process.env.LASTRO_LAUNCHED) Object.defineProperty(process.versions, 'node', { value: '${version}' });`;
  const option = `--import=data:text/javascript,${encodeURIComponent(preload)}`;
  const { stdout } = await run(process.execPath, [option, launcher, '--version']);

  expect(stdout).toMatch(/\n\d+\.\d+\.\d+\n$/);
  return stdout.split('\n').slice(0, -2);
};

it.each(['24.9.0', '25.9.0', '26.15.0'])(
  'leaves Node %s for the bundled Node, with the same options',
  async (version) => {
    expect(await nodesStarted(version)).toEqual(['own', 'bundled']);
  },
);

it("stays on a Node of the bundled one's version, and on a newer Node 24", async () => {
  const { stdout } = await run(bundledNode(), ['-p', 'process.versions.node']);

  expect(await nodesStarted(stdout.trim())).toEqual(['own']);
  expect(await nodesStarted('24.100.0')).toEqual(['own']);
});
