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

/** Crashes the embedded PostgreSQL of a `LASTRO_HOME`: SIGQUIT ends it without a checkpoint. */
const crashPostgres = (home: string): void => {
  const [pid] = readFileSync(join(home, 'postgres/data/postmaster.pid'), 'utf8').split('\n');
  process.kill(Number(pid), 'SIGQUIT');
};

/**
 * Starts the upgrade of one installation repeatedly, and kills it at each upgrade step in turn; at every
 * second step PostgreSQL is crashed too. Returns the number of kills. The next `lastro` command has to finish
 * the upgrade.
 */
export const interruptUpgrade = async (lastro: Lastro): Promise<number> => {
  let kills = 0;
  for (const [index, step] of steps.entries()) {
    const child = lastro.launch(['tables']);
    const exited = once(child, 'exit');
    for await (const line of createInterface(child.stderr)) {
      if (!line.includes(step)) continue;
      // Delay the first kill so that it lands during the database copy, and the last kill so that it lands in
      // the migrations that follow the commit.
      await sleep(index === 0 || index === steps.length - 1 ? 30 : 0);
      child.kill('SIGKILL');
      if (index % 2 === 1) crashPostgres(lastro.site.env.LASTRO_HOME);
    }
    const [, signal] = await exited;
    // On a busy machine a kill may arrive after the upgrade has committed. The next start then has no upgrade
    // steps left to interrupt.
    if (signal !== 'SIGKILL') break;
    kills++;
  }
  assert.ok(kills >= 2, 'the upgrade did not announce its steps');
  return kills;
};
