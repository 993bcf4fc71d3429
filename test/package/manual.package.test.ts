import { it } from 'vitest';
import { processesNaming } from '../services/servers/lastro-process.ts';
import { examplesOf } from './examples.ts';
import { mainGuides, tutorial } from './guides.ts';
import { expectToRun, expectToRunBesideUp, project } from './project.ts';

it.concurrent('the tutorial runs as typed', async ({ expect }) => {
  const place = await project('tutorial');
  await expectToRun(place, await examplesOf(tutorial));
  await expect.poll(() => processesNaming(place.folder), { timeout: 60_000 }).toEqual([]);
});

it.concurrent.each(mainGuides)(
  'the first example of %s runs as typed in a fresh project folder',
  async (page) => {
    await expectToRunBesideUp(await project(page), (await examplesOf(page)).slice(0, 1));
  },
);
