import assert from 'node:assert/strict';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Lastro } from './driver.ts';

/** The progress lines of an upgrade from 0.1.0. Each announces a step. */
const steps = [
  'copying the database',
  'converting tables',
  'applying the migrations of 0.2.0',
  'converting orders, jobs and schedules',
  'committing',
];

/** Crashes the embedded server of the home: SIGQUIT ends it without a checkpoint. */
const crashPostgres = (home: string): void => {
  const [pid] = readFileSync(join(home, 'postgres/data/postmaster.pid'), 'utf8').split('\n');
  process.kill(Number(pid), 'SIGQUIT');
};

/**
 * Starts the upgrade of one home again and again, and kills it at each step in turn; at every second step the server
 * crashes too. Returns how often it was killed. The next command has to finish the upgrade.
 */
export const interruptUpgrade = async (lastro: Lastro): Promise<number> => {
  let kills = 0;
  for (const [index, step] of steps.entries()) {
    const child = lastro.launch(['tables']);
    const exited = once(child, 'exit');
    for await (const line of createInterface(child.stderr)) {
      if (!line.includes(step)) continue;
      // Delay the first kill into its step, and the last one into the migrations that follow the commit.
      await sleep(index === 0 || index === steps.length - 1 ? 30 : 0);
      child.kill('SIGKILL');
      if (index % 2 === 1) crashPostgres(lastro.site.env.LASTRO_HOME);
    }
    const [, signal] = await exited;
    // On a busy machine a kill may arrive after the commit, and the later steps do not come again.
    if (signal !== 'SIGKILL') break;
    kills++;
  }
  assert.ok(kills >= 2, 'the upgrade did not announce its steps');
  return kills;
};
