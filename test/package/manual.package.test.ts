import { cp, symlink } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { freePort } from '../services/free-port.ts';
import { processesNaming } from '../services/lastro-process.ts';
import { examplesOf, missingLine, runScript } from './examples.ts';
import { emptyFolder, installed, launcher, start } from './install.ts';

const guides = Object.entries({
  start: 'installation sandbox',
  desk: 'archive consorcio desk-api erasure mandates orders quorum quorum-certificate reports terminal',
  data: 'access consolidate features lake ledger load migrate models pipelines pipelines-http quarantine recipes sql',
  operations: 'connections identity monitoring recovery schedules upgrading',
  reference: 'library',
}).flatMap(([folder, names]) => names.split(' ').map((name) => `docs/${folder}/${name}.md`));

/**
 * Creates a project folder that links to the `node_modules` of the shared test installation, and picks free
 * ports for it.
 */
const project = async (name) => {
  const [folder, installation] = [await emptyFolder(name), await installed()];
  await symlink(join(installation, 'node_modules'), join(folder, 'node_modules'));
  await cp(join(installation, 'package.json'), join(folder, 'package.json'));
  const ports = {
    8080: String(await freePort()),
    8081: String(await freePort()),
    9090: String(await freePort()),
  };
  return { folder, ports };
};

const expectToRun = async ({ folder, ports }, examples) => {
  const expected = examples.flatMap((each) => each.expected);
  expect(expected, 'the example shows no output').not.toEqual([]);
  const { code, output } = await runScript(folder, examples.map(({ script }) => script).join('\n'), ports);
  expect({ code, missing: missingLine(output, expected) }, output.slice(-4_000)).toEqual({
    code: 0,
    missing: undefined,
  });
};

it('the tutorial runs as typed', async () => {
  const tutorial = await project('tutorial');
  await expectToRun(tutorial, await examplesOf('docs/start/tutorial.md'));
  await expect.poll(() => processesNaming(tutorial.folder), { timeout: 60_000 }).toEqual([]);
});

it.each(guides)('the first example of %s runs as typed in a fresh project folder', async (page) => {
  const place = await project(page.replaceAll(/\W/g, '-'));
  const env = { LASTRO_PORT: place.ports[8080], LASTRO_SANDBOX_PORT: place.ports[8081] };
  const up = await start(place.folder, [launcher(place.folder), 'up'], env);
  try {
    await expectToRun(place, (await examplesOf(page)).slice(0, 1));
  } finally {
    await up.stop();
  }
});
