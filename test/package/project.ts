import { cp, symlink } from 'node:fs/promises';
import { join } from 'node:path';
import { expect } from 'vitest';
import { freePort } from '../services/runner/free-port.ts';
import { type Example, missingLine, runScript } from './examples.ts';
import { emptyFolder, installed, launcher, start } from './install.ts';

type Project = { folder: string; ports: Record<number, string> };

/**
 * Creates a project folder that links to the `node_modules` of the shared test installation, and picks free
 * ports for it.
 */
export const project = async (name: string): Promise<Project> => {
  const folder = await emptyFolder(name.replaceAll(/\W/g, '-'), process.env.LASTRO_PACKAGE_PROJECTS);
  const installation = await installed();
  await symlink(join(installation, 'node_modules'), join(folder, 'node_modules'));
  await cp(join(installation, 'package.json'), join(folder, 'package.json'));
  const ports = {
    1433: String(await freePort()),
    8080: String(await freePort()),
    8081: String(await freePort()),
    9090: String(await freePort()),
  };
  return { folder, ports };
};

export const expectToRun = async ({ folder, ports }: Project, examples: Example[]): Promise<void> => {
  const expected = examples.flatMap((each) => each.expected);
  expect(expected, 'the example shows no output').not.toEqual([]);
  const { code, output } = await runScript(folder, examples.map(({ script }) => script).join('\n'), ports);
  expect({ code, missing: missingLine(output, expected) }, output.slice(-4_000)).toEqual({
    code: 0,
    missing: undefined,
  });
};

export const expectToRunBesideUp = async (place: Project, examples: Example[]): Promise<void> => {
  const env = { LASTRO_PORT: place.ports[8080], LASTRO_SANDBOX_PORT: place.ports[8081] };
  const up = await start(place.folder, [launcher(place.folder), 'up'], env);
  try {
    await expectToRun(place, examples);
  } finally {
    await up.stop();
  }
};
