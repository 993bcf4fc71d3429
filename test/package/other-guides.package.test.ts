// @module-tag extended

import { it } from 'vitest';
import { examplesOf } from './examples.ts';
import { guides, mainGuides } from './guides.ts';
import { expectToRunBesideUp, project } from './project.ts';

const otherGuides = guides.filter((page) => !mainGuides.includes(page));

it.concurrent.each(otherGuides)(
  'the first example of %s runs as typed in a fresh project folder',
  async (page) => {
    await expectToRunBesideUp(await project(page), (await examplesOf(page)).slice(0, 1));
  },
);
