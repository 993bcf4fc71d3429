import { readdirSync, statSync } from 'node:fs';
import { mkdir, rm, writeFile } from 'node:fs/promises';
import { loadavg } from 'node:os';
import { join } from 'node:path';
import { pythonPrograms } from '../../test/services/runner/python.ts';
import { machine } from '../machine.ts';
import { type Measured, measure } from '../processes.ts';
import { contract } from './pipelines-contracts.ts';
import type { GrowthOptions } from './pipelines-growth.ts';

const script = (name: string): string => join(import.meta.dirname, name);
const [pageRows, capSeconds] = [10_000, 7_200];

/** Returns the total size in bytes of the matching files under a folder. Tolerates concurrent deletions. */
const bytesIn = (folder: string, paths = /./): number => {
  try {
    return readdirSync(folder, { recursive: true, encoding: 'utf8' })
      .filter((path) => paths.test(path))
      .reduce((sum, path) => sum + (statSync(join(folder, path), { throwIfNoEntry: false })?.size ?? 0), 0);
  } catch {
    return 0;
  }
};

/** Returns the timings that a process reports for its own work, which exclude start-up. */
const ownTimes = (whole: Measured): Measured => ({ ...whole, ...JSON.parse(whole.stdout).times[0] });

const show = (what: string, { seconds, cpuSeconds, peakMb }: Measured): void =>
  console.log(
    `  ${what.padEnd(28)} ${seconds.toFixed(2).padStart(8)} s ${cpuSeconds.toFixed(2).padStart(8)} s CPU ${peakMb.toFixed(0).padStart(6)} MB peak`,
  );

/**
 * Benchmarks a first load through bronze into silver against DuckDB's JSON-to-Parquet conversion and dlt's
 * SCD2 merge of the same files.
 * @throws Error if Lastro or dlt ends up with the wrong rows
 */
export const firstLoad = async (
  options: GrowthOptions & { readonly rows: number; readonly withDlt: boolean },
): Promise<void> => {
  const { rows } = options;
  const home = join(options.scratch, 'first-load');
  const pages = join(home, 'pages');
  await mkdir(pages, { recursive: true });
  for (let from = 0; from < rows; from += pageRows) {
    const page = Array.from({ length: Math.min(pageRows, rows - from) }, (_, n) =>
      contract(from + n, 0, false),
    );
    await writeFile(join(pages, `${from}.json`), JSON.stringify(page));
  }
  console.log(
    `\nfirst load of ${rows} rows, ${(bytesIn(pages) / 1e6).toFixed(0)} MB of JSON: ${machine()}; load ${loadavg()[0]?.toFixed(1)}`,
  );
  const limit = join(home, 'limit.parquet');
  const duckDb = ownTimes(
    await measure(process.execPath, [script('pipelines-first-load-duckdb.ts'), pages, limit], { capSeconds }),
  );
  await rm(limit);
  show('DuckDB, JSON to Parquet', duckDb);

  const env = {
    ...options.env,
    BENCH_PAGES: pages,
    LASTRO_HOME: home,
    DATABASE_URL: await options.freshDatabase(),
  };
  const step = (name: string): Promise<Measured> =>
    measure(process.execPath, [script('pipelines-growth-process.ts'), 'narrow', String(rows), name], {
      env,
      capSeconds,
    });
  let temporary = 0;
  const watch = setInterval(() => {
    temporary = Math.max(temporary, bytesIn(join(home, 'staging')));
  }, 100);
  const whole = await step('load').finally(() => clearInterval(watch));
  const lastro = ownTimes(whole);
  show('Lastro', lastro);
  const table = bytesIn(home, /\/silver\/.*\.parquet$/);
  const held = JSON.parse((await step('check')).stdout).held as unknown[];
  if (held[0] !== rows || held[1] !== rows)
    throw new Error(`silver holds ${JSON.stringify(held)} (rows, keys, sum, history)`);
  console.log(`  Lastro takes ${(lastro.cpuSeconds / duckDb.cpuSeconds).toFixed(1)} times DuckDB's CPU`);
  console.log(
    `  temporary disk: ${(temporary / 1e6).toFixed(0)} MB at most, ${(temporary / table).toFixed(1)} times the table's ${(table / 1e6).toFixed(0)} MB`,
  );
  if (options.withDlt) {
    const python = join(await pythonPrograms('dlt', '1.31.0', '[duckdb,parquet]'), 'python');
    const dlt = (name: string): Promise<Measured> =>
      measure(python, [script('pipelines-growth-dlt.py'), home, String(rows), name], {
        env: { RUNTIME__DLTHUB_TELEMETRY: 'false' },
        capSeconds,
      });
    const peer = await dlt('pages');
    const theirs = JSON.stringify(JSON.parse((await dlt('check')).stdout).held);
    if (theirs !== JSON.stringify(held))
      throw new Error(`Lastro holds ${JSON.stringify(held)}, dlt ${theirs}`);
    show('whole process, Lastro', whole);
    show('whole process, dlt (scd2)', peer);
    console.log(
      `  dlt takes ${(peer.seconds / whole.seconds).toFixed(1)} times the time, ${(peer.cpuSeconds / whole.cpuSeconds).toFixed(1)} times the CPU`,
    );
  }
  await rm(home, { recursive: true });
};
