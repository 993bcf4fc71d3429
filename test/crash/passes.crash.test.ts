import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { expect, it, onTestFinished } from 'vitest';
import {
  type Definitions,
  expectedSums,
  firstDefinitions,
  openSalesLake,
} from '../services/builders/sales-lake.ts';
import { checkout } from '../upgrade/releases.ts';
import { expireLeases, random } from './dying.ts';

const patience = { timeout: 1_200_000, interval: 200 };

/** Starts a data worker in a process group of its own, so that `kill` reaches its commands too. */
const startWorker = (env: NodeJS.ProcessEnv, flags: string[]) => {
  const { PATH, NODE_COMPILE_CACHE } = process.env;
  const args = [join(checkout, 'src/entry/lastro.ts'), 'worker', '--role', 'data', ...flags];
  const child = spawn(process.execPath, args, { env: { PATH, NODE_COMPILE_CACHE, ...env }, detached: true });

  const isRunning = (): boolean => child.exitCode === null && child.signalCode === null;
  const kill = (): void => {
    if (child.pid && isRunning()) process.kill(-child.pid, 'SIGKILL');
  };
  onTestFinished(kill);

  const closed = Promise.all([text(child.stdout), text(child.stderr), once(child, 'close')]);
  return {
    kill,
    isRunning,
    ended: closed.then(([stdout, stderr]) => ({ output: stdout + stderr, code: child.exitCode })),
  };
};

const seed = Number(process.env['LASTRO_TEST_SEED'] ?? 1);
const faults = ['killed', 'invalid', 'killed', 'source down'] as const;

it(
  `after random edits, deliveries, failures and kills, one pass applies every definition (seed ${seed})`,
  patience,
  async () => {
    await using lake = await openSalesLake();
    const next = random(seed);
    const below = (limit: number): number => Math.floor(next() * limit);
    const pass = () => startWorker(lake.env, ['--once', '--check']);
    const countRuns = async (): Promise<number> => (await lake.pool.query('SELECT FROM runs')).rows.length;
    let defined = firstDefinitions;

    const edit = async (): Promise<void> => {
      const edits: Partial<Definitions>[] = [
        { field: defined.field === 'bruto' ? 'liquido' : 'bruto' },
        { column: `${defined.column}x` },
        { gold: 2 + below(7) },
        { file: 2 + below(7) },
        { domain: 2 + below(7) },
        { days: defined.days + 1 },
        { events: defined.events + 1 },
      ];
      defined = Object.assign({}, defined, ...edits.filter(() => next() < 0.4));
      await lake.define(defined);
    };
    await lake.define(defined);

    for (const fault of faults) {
      await edit();
      lake.shop.isDown = fault === 'source down';
      if (fault === 'invalid') {
        const invalid: Partial<Definitions>[] = [
          { field: 'loja' },
          { gold: Number.NaN },
          { file: Number.NaN },
          { domain: Number.NaN },
        ];
        await lake.define({ ...defined, ...invalid[below(invalid.length)] });
      }

      const lastRun = (await countRuns()) + 1 + below(5);
      const faulty = pass();
      if (fault === 'killed') {
        await expect
          .poll(async () => !faulty.isRunning() || (await countRuns()) >= lastRun, patience)
          .toBe(true);
        faulty.kill();
      }
      if ((await faulty.ended).code === 0) expect(await lake.sums(defined)).toEqual(expectedSums(defined));

      await expireLeases(lake.pool);
      lake.shop.isDown = false;
      await (next() < 0.5 ? edit() : lake.define(defined));

      const { code, output } = await pass().ended;
      expect(code, output).toBe(0);
      expect(await lake.sums(defined), fault).toEqual(expectedSums(defined));
    }
  },
);
