import { readFileSync } from 'node:fs';
import { mkdir, writeFile } from 'node:fs/promises';
import { loadavg } from 'node:os';
import { join } from 'node:path';
import { pipelineRun } from '../../src/pipelines/jobs.ts';
import { openRunLastro } from '../../src/platform/jobs/child-process.ts';
import { warmArgument } from '../../src/platform/jobs/warm-process.ts';
import { pythonPrograms } from '../../test/services/runner/python.ts';
import { machine } from '../machine.ts';
import { cpuSecondsOf, type Measured, measure, median, residentMiB } from '../processes.ts';
import type { Contracts } from './pipelines-contracts.ts';
import { type GrowthOptions, showStep } from './pipelines-growth.ts';

/**
 * Number of daily increments. The first includes process start-up, so the median of the others is reported.
 */
const days = 6;

const warmProcess = (): number | undefined =>
  readFileSync(`/proc/self/task/${process.pid}/children`, 'utf8')
    .split(' ')
    .map(Number)
    .find((pid) => pid > 0 && readFileSync(`/proc/${pid}/cmdline`, 'utf8').includes(warmArgument));

/**
 * Benchmarks increments of 1,000 rows as a worker runs them, alternating with dlt's SCD2 merge. Lastro's CPU
 * time includes PostgreSQL's.
 * @throws Error if a run fails, or if Lastro and dlt end up with different rows
 */
export const onWorker = async (options: GrowthOptions): Promise<void> => {
  const rows = Number(options.besideDlt?.split(':')[1]);
  const home = join(options.scratch, 'worker');
  const folder = join(home, 'definitions');
  console.log(`\nworker: ${rows} rows; ${machine()}; load ${loadavg()[0]?.toFixed(1)}`);
  const start = new Date(Date.now() - (days + 1) * 86_400_000).toISOString().slice(0, 10);
  const table: Contracts = { name: 'contratos', rows, isWide: false, isRecent: true, start };
  await mkdir(folder, { recursive: true });
  await writeFile(
    join(folder, 'contratos.ts'),
    `import { contractsPipeline } from '${import.meta.resolve('./pipelines-contracts.ts')}';
     export default contractsPipeline(${JSON.stringify(table)});`,
  );
  Object.assign(process.env, options.env, {
    DATABASE_URL: await options.freshDatabase(),
    LASTRO_PIPELINES: folder,
  });
  const stopping = new AbortController();
  const runLastro = openRunLastro({ home, stopping: stopping.signal });
  const lastro = async (args: readonly string[], warm?: boolean): Promise<string> => {
    const { code, stdout, stderr } = await runLastro(args, { signal: stopping.signal, warm });
    if (code !== 0) throw new Error(stderr);
    return stdout;
  };
  const python = join(await pythonPrograms('dlt', '1.31.0', '[duckdb,parquet]'), 'python');
  const dlt = (step: string | number): Promise<Measured> =>
    measure(
      python,
      [join(import.meta.dirname, 'pipelines-growth-dlt.py'), home, String(rows), String(step)],
      {
        env: { RUNTIME__DLTHUB_TELEMETRY: 'false' },
      },
    );
  const nextDay = [...pipelineRun.command({ pipeline: table.name }), '--limit', '1'];
  const cpu = (pid = warmProcess()): number =>
    cpuSecondsOf(options.postgresPid) + (pid ? cpuSecondsOf(pid) : 0);

  await lastro(nextDay);
  await dlt('load');
  const [ours, theirs]: [Measured[], Measured[]] = [[], []];
  for (let day = 1; day <= days; day++) {
    const [before, cpuBefore, begun] = [warmProcess(), cpu(), performance.now()];
    const stdout = await lastro(nextDay, pipelineRun.warm);
    const seconds = (performance.now() - begun) / 1_000;
    const pid = warmProcess();
    if (!pid || (day > 1 && pid !== before)) throw new Error(`the process was not reused on day ${day}`);
    ours.push({ seconds, cpuSeconds: cpu() - cpuBefore, peakMb: residentMiB(pid), stdout, ended: true });
    theirs.push(await dlt(day));
  }
  const sql = `SELECT count(*), count(DISTINCT id), sum(saldo), (SELECT count(*) FROM silver.contratos_historico) FROM silver.contratos`;
  const stdout = await lastro(['sql', '--csv', sql]);
  stopping.abort();
  const held = [
    stdout.trim().split('\n').at(-1),
    (JSON.parse((await dlt('check')).stdout) as { held: unknown[] }).held.join(),
  ];
  if (held[0] !== held[1]) throw new Error(`Lastro holds ${held[0]}, dlt ${held[1]}`);
  const [warm, peer] = [median(ours.slice(1)), median(theirs.slice(1))];
  showStep('Lastro, new process', median(ours.slice(0, 1)));
  showStep('Lastro, warm process', warm);
  showStep('dlt (scd2)', peer);
  console.log(
    `  dlt takes ${(peer.seconds / warm.seconds).toFixed(1)} times the time, ${(peer.cpuSeconds / warm.cpuSeconds).toFixed(1)} times the CPU`,
  );
};
