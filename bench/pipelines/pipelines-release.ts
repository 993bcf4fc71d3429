import { join } from 'node:path';
import { startEmbeddedPostgres } from '../../src/platform/postgres/embedded.ts';
import { checkout, installRelease, type Version } from '../../test/upgrade/releases.ts';
import { machine } from '../machine.ts';
import { type Measured, measure, median } from '../processes.ts';
import { type GrowthOptions, growthStep, showStep } from './pipelines-growth.ts';

type Options = Pick<GrowthOptions, 'env' | 'scratch'> & {
  readonly rows: number;
  readonly runs: number;
  readonly release: string;
};

const daysPerRun = 5;

/**
 * Times incremental loads of 1,000 rows, alternating between this checkout and a release. Each version has its own
 * database and table.
 * @throws Error if the two tables differ afterwards
 */
export const incrementsBesideRelease = async ({
  rows,
  runs,
  release,
  scratch,
  env: settings,
}: Options): Promise<void> => {
  await using cleanup = new AsyncDisposableStack();
  const open = async (name: string, folder: string) => {
    const home = join(scratch, name);
    const { url, stop } = await startEmbeddedPostgres({ home });
    cleanup.defer(stop);

    const env = {
      ...settings,
      NODE_COMPILE_CACHE: join(home, 'compiled'),
      LASTRO_HOME: home,
      DATABASE_URL: url,
    };
    await measure(process.execPath, [join(folder, 'src/entry/lastro.ts'), 'schema', 'upgrade'], { env });
    return (...args: (string | number)[]) => growthStep(env, `narrow:${rows}`, args, folder);
  };
  const current = await open('current', checkout);
  const released = await open('released', installRelease(release as Version));

  console.log(`\nincrements into ${rows} rows: ${machine()}`);
  await current('load');
  await released('load');

  let day = 1;
  for (const keys of ['recent', 'scattered']) {
    const rounds: { ours: Measured; theirs: Measured }[] = [];
    for (; rounds.length < runs; day += daysPerRun)
      rounds.push({
        ours: await current(keys, day, daysPerRun),
        theirs: await released(keys, day, daysPerRun),
      });

    const ours = median(rounds.map((round) => round.ours));
    const theirs = median(rounds.map((round) => round.theirs));
    showStep(`${keys} keys, ${release}`, theirs);
    showStep(`${keys} keys, checkout`, ours);
    console.log(
      `  ${(ours.seconds / theirs.seconds).toFixed(2)} x its time, ${(ours.cpuSeconds / theirs.cpuSeconds).toFixed(2)} x its CPU`,
    );
  }

  const held = [await current('check'), await released('check')].map((step) => JSON.stringify(step.held));
  if (held[0] !== held[1]) throw new Error(`this checkout holds ${held[0]}, release ${release} ${held[1]}`);
};
