// @module-tag extended

import { expect, it, onTestFinished } from 'vitest';
import { examplesOf } from './examples.ts';
import { launcher, start } from './install.ts';
import { expectToRun, project } from './project.ts';

it("delivers the alert of the guide's SQL file after `load`, `transform run` and `up`", async () => {
  const place = await project('transform alert');
  const { folder, ports } = place;
  await expectToRun(place, (await examplesOf('docs/data/transforms.md')).slice(0, 1));

  const env = {
    LASTRO_PORT: ports[8080],
    LASTRO_SANDBOX_PORT: ports[8081],
    LASTRO_TRANSFORMS: './transforms',
  };
  const up = await start(folder, [launcher(folder), 'up'], env);
  onTestFinished(async () => void (await up.stop()));

  const headers = { authorization: `Bearer ${new URL(up.portal).searchParams.get('secret')}` };
  const mailbox = async (): Promise<string> =>
    (await fetch(`http://127.0.0.1:${ports[8081]}/sandbox/mail`, { headers })).text();
  await expect.poll(mailbox, { timeout: 120_000, interval: 500 }).toContain('taxa = 0.25');
});
