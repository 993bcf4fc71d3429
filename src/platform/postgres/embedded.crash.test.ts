import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { copyTemplateCluster } from '../../../test/services/servers/template-cluster.ts';
import { type EmbeddedPostgres, findEmbeddedPostgres, startEmbeddedPostgres } from './embedded.ts';

let home: string;
beforeAll(async () => {
  home = await mkdtemp(join(tmpdir(), 'lastro-embedded-'));
  await copyTemplateCluster(home);
});
afterAll(() => rm(home, { recursive: true, force: true }));

const start = (): Promise<EmbeddedPostgres> => startEmbeddedPostgres({ home, durable: false });

it.each(Array.from({ length: 30 }, (_, n) => 4 * n))(
  'the embedded server restarts for a client that arrives %i ms after the last client left, and keeps running while in use',
  async (ms) => {
    const leaving = await start();
    const [, coming] = await Promise.all([leaving.stop(), sleep(ms).then(start)]);
    const visits = await Promise.all([start(), start(), start()]);
    await Promise.all(visits.map((visit) => visit.stop()));
    expect(await findEmbeddedPostgres(home)).toBe(coming.url);
    await coming.stop();
    expect(await findEmbeddedPostgres(home)).toBeUndefined();
  },
);
