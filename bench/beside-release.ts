import { mkdtempDisposable } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { startEmbeddedPostgres } from '../src/platform/postgres/embedded.ts';
import { checkout, installRelease, releasesSince } from '../test/upgrade/releases.ts';
import { type Measured, measure, median } from './processes.ts';

/** A command that takes `--table` and `--json`, and the rows that it must report. */
export type Case = { readonly name: string; readonly args: readonly string[]; readonly rows: number };

const mediansOf = (all: Measured[]): Measured => ({
  ...median(all),
  cpuSeconds: all.map(({ cpuSeconds }) => cpuSeconds).sort((a, b) => a - b)[all.length >> 1] ?? 0,
});

const figuresOf = ({ seconds, cpuSeconds, peakMb }: Measured): string =>
  `${seconds.toFixed(2)} s, ${cpuSeconds.toFixed(2)} s CPU, ${peakMb.toFixed(0)} MB`;

/** Runs each case in this checkout and in a release by turns, each with its own database, and prints the ratios. */
export const besideRelease = async (release: string, runs: number, cases: readonly Case[]): Promise<void> => {
  const version = releasesSince('0.1.0').find((each) => each === release);
  if (!version) throw new Error(`--release: expected a released version, found ${release}`);

  await using cleanup = new AsyncDisposableStack();
  let tables = 0;
  const open = async (folder: string) => {
    const home = join(cleanup.use(await mkdtempDisposable(join(tmpdir(), 'lastro-bench-'))).path, 'home');
    const server = await startEmbeddedPostgres({ home });
    cleanup.defer(server.stop);

    return async ({ args, rows }: Case): Promise<Measured> => {
      const command = [
        join(folder, 'src/entry/lastro.ts'),
        ...args,
        '--table',
        `bench.t${tables++}`,
        '--json',
      ];
      const measured = await measure(process.execPath, command, {
        env: { LASTRO_HOME: home, DATABASE_URL: server.url },
      });
      if (JSON.parse(measured.stdout).rows !== rows) throw new Error(`expected ${rows} rows from ${folder}`);
      return measured;
    };
  };
  const [current, released] = [await open(checkout), await open(installRelease(version))];

  for (const each of cases) {
    const rounds: { ours: Measured; theirs: Measured }[] = [];
    for (let round = 0; round <= runs; round++)
      rounds.push({ ours: await current(each), theirs: await released(each) });

    // The first round migrates the databases and warms the caches.
    const ours = mediansOf(rounds.slice(1).map((round) => round.ours));
    const theirs = mediansOf(rounds.slice(1).map((round) => round.theirs));
    const ratio = (field: 'seconds' | 'cpuSeconds'): string => (ours[field] / theirs[field]).toFixed(2);
    console.log(`${each.name}; median of ${runs}\n  release ${version}: ${figuresOf(theirs)}`);
    console.log(
      `  this checkout: ${figuresOf(ours)}; ${ratio('seconds')} x its time, ${ratio('cpuSeconds')} x its CPU`,
    );
  }
};
