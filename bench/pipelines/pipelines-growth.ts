import { mkdir, rm } from 'node:fs/promises';
import { loadavg } from 'node:os';
import { join } from 'node:path';
import { pythonPrograms } from '../../test/services/runner/python.ts';
import { machine } from '../machine.ts';
import { cpuSecondsOf, type Measured, measure, median } from '../processes.ts';

const dltScript = join(import.meta.dirname, 'pipelines-growth-dlt.py');
const capSeconds = 7_200;

export type GrowthOptions = {
  /** Tables as `shape:rows`, such as `narrow:300000` or `wide:100000`. */
  readonly tables: readonly string[];
  /** Number of daily increments of 1,000 rows. The first half use recent keys, the rest scattered keys. */
  readonly days: number;
  /** Lastro's settings, such as LAKE_MEMORY and TRANSFORM_ENGINE. */
  readonly env: NodeJS.ProcessEnv;
  /** The table whose first increments are also loaded with dlt, for comparison. */
  readonly besideDlt?: string | undefined;
  readonly postgresPid: number;
  readonly freshDatabase: () => Promise<string>;
  readonly scratch: string;
};

type Step = Measured & { readonly held: unknown };

/**
 * Runs one step for a table in a new process. Returns the median times of its increments, excluding process
 * startup.
 */
const growthStep = async (
  env: NodeJS.ProcessEnv,
  table: string,
  args: readonly (string | number)[],
): Promise<Step & { whole: Measured }> => {
  const script = join(import.meta.dirname, 'pipelines-growth-process.ts');
  const whole = await measure(process.execPath, [script, ...table.split(':'), ...args.map(String)], {
    env,
    capSeconds,
  });
  const { times, held } = JSON.parse(whole.stdout) as {
    times: Pick<Measured, 'seconds' | 'cpuSeconds'>[];
    held: unknown;
  };
  const middle = (figure: 'seconds' | 'cpuSeconds'): number =>
    times.map((each) => each[figure]).sort((a, b) => a - b)[times.length >> 1] ?? 0;
  return { ...whole, seconds: middle('seconds'), cpuSeconds: middle('cpuSeconds'), held, whole };
};

export const showStep = (what: string, { seconds, cpuSeconds, peakMb }: Measured): void =>
  console.log(
    `  ${what.padEnd(28)} ${seconds.toFixed(2).padStart(8)} s ${cpuSeconds.toFixed(2).padStart(8)} s CPU ${peakMb.toFixed(0).padStart(6)} MB peak`,
  );

/**
 * Runs the growth benchmark: loads each table, applies daily increments, runs table maintenance and verifies
 * the contents.
 * @throws Error if a step fails or a table has unexpected rows
 */
export const growth = async (options: GrowthOptions): Promise<void> => {
  const { tables, days, scratch } = options;
  console.log(
    `\ngrowth: ${machine()}; load ${loadavg()[0]?.toFixed(1)}; memory ${options.env['LAKE_MEMORY'] ?? 'by default'}; on ${options.env['TRANSFORM_ENGINE'] ?? 'duckdb'}`,
  );
  const costs = new Map<string, Map<string, Measured>>();
  for (const table of tables) {
    console.log(table);
    const steps = new Map<string, Measured>();
    costs.set(table, steps);
    const home = join(scratch, table.replace(':', '-'));
    await mkdir(home, { recursive: true });
    // Cache compiled modules, as the CLI does.
    const env = {
      ...options.env,
      NODE_COMPILE_CACHE: join(scratch, 'compiled'),
      LASTRO_HOME: home,
      DATABASE_URL: await options.freshDatabase(),
    };
    const step = async (what: string, ...args: (string | number)[]): Promise<void> => {
      const done = await growthStep(env, table, args);
      showStep(what, done);
      steps.set(what, done);
    };
    await step('first load', 'load');
    const first = 1 + (table === options.besideDlt ? await besideDlt(options, env, table, home) : 0);
    const half = Math.ceil(days / 2);
    await step('increment, recent keys', 'recent', first, half);
    await step('increment, scattered keys', 'scattered', first + half, days - half);
    await step('SQL model over all rows', 'gold');
    await step('nightly maintenance', 'maintain');
    await step('compaction of all deletes', 'compact');
    const { held } = await growthStep(env, table, ['check']);
    const changed = 500 * (first - 1 + days);
    const [current, distinct, , history] = held as number[];
    if (current !== Number(table.split(':')[1]) + changed || distinct !== current || history !== changed) {
      throw new Error(
        `${table} holds ${JSON.stringify(held)} (rows, keys, sum, history) after ${changed} changes`,
      );
    }
    await rm(home, { recursive: true });
  }
  showRatios([...costs].filter(([table]) => table.startsWith('narrow')));
};

/**
 * Prints each benchmark step's time, CPU and memory for the larger tables, as multiples of those for the
 * first table.
 */
const showRatios = ([small, ...larger]: [table: string, steps: Map<string, Measured>][]): void => {
  for (const [table, steps] of larger) {
    console.log(`${table} against ${small?.[0]}`);
    for (const [what, cost] of steps) {
      const ratio = (figure: 'seconds' | 'cpuSeconds' | 'peakMb'): string =>
        (cost[figure] / (small?.[1].get(what)?.[figure] ?? 1)).toFixed(2).padStart(8);
      console.log(
        `  ${what.padEnd(28)} ${ratio('seconds')} x ${ratio('cpuSeconds')} x CPU ${ratio('peakMb')} x memory`,
      );
    }
  }
};

/**
 * Times three increments with Lastro and with dlt, each as a whole process. Lastro's CPU includes
 * PostgreSQL's. Returns the number of increments.
 */
const besideDlt = async (
  { postgresPid }: GrowthOptions,
  env: NodeJS.ProcessEnv,
  table: string,
  home: string,
): Promise<number> => {
  const programs = await pythonPrograms('dlt', '1.31.0', '[duckdb,parquet]');
  const dlt = (step: string): Promise<Measured> =>
    measure(join(programs, 'python'), [dltScript, home, table.split(':')[1] ?? '', step], {
      env: { RUNTIME__DLTHUB_TELEMETRY: 'false' },
      capSeconds,
    });
  await dlt('load');
  const [ours, theirs]: [Measured[], Measured[]] = [[], []];
  for (const day of [1, 2, 3]) {
    const before = cpuSecondsOf(postgresPid);
    const { whole } = await growthStep(env, table, ['recent', day, 1]);
    ours.push({ ...whole, cpuSeconds: whole.cpuSeconds + cpuSecondsOf(postgresPid) - before });
    theirs.push(await dlt(String(day)));
  }
  const held = [
    (await growthStep(env, table, ['check'])).held,
    (JSON.parse((await dlt('check')).stdout) as Step).held,
  ].map((each) => JSON.stringify(each));
  if (held[0] !== held[1]) throw new Error(`Lastro holds ${held[0]}, dlt ${held[1]}`);
  const [lastro, peer] = [median(ours), median(theirs)];
  showStep('whole process, Lastro', lastro);
  showStep('whole process, dlt (scd2)', peer);
  console.log(
    `  dlt takes ${(peer.seconds / lastro.seconds).toFixed(1)} times the time, ${(peer.cpuSeconds / lastro.cpuSeconds).toFixed(1)} times the CPU`,
  );
  return ours.length;
};
