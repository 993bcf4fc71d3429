import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { parseConfig } from '../../platform/config.ts';
import { openEngine } from './open-engine.ts';

it('retries opening the lake on the next query after a failure', async () => {
  const home = await mkdtemp(join(tmpdir(), 'lastro-engine-'));
  let tries = 0;
  const engine = await openEngine({
    config: parseConfig({ LASTRO_HOME: home }),
    lake: async () => {
      throw new Error(`the database is away, ${++tries}`);
    },
  });
  const ask = () => Array.fromAsync(engine.query('SELECT * FROM gold.envelopes'));
  await expect(ask()).rejects.toThrow('away, 1');
  await expect(ask()).rejects.toThrow('away, 2');
  await engine.close();
  await rm(home, { recursive: true, force: true });
});
