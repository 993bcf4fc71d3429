import { mkdir } from 'node:fs/promises';
import { loadavg } from 'node:os';
import { join } from 'node:path';
import { pythonPrograms } from '../../test/services/runner/python.ts';
import { machine } from '../machine.ts';
import { cpuSecondsOf, type Measured, measure, median } from '../processes.ts';

const version = '1.31.0';
const lastroScript = join(import.meta.dirname, 'pipelines-process.ts');
const dltScript = join(import.meta.dirname, 'pipelines-dlt.py');

/**
 * SQL that returns the current row count, a digest of those rows, and the number of versions including
 * history.
 */
const heldSql = (current: string, versions: string): string => `
  SELECT count(*)::INT AS linhas,
    md5(string_agg(concat_ws('|', id, data, conta, valor, moeda, descricao), ';' ORDER BY id)) AS resumo,
    (${versions})::INT AS versoes
  FROM ${current}`;

const heldByLastro = heldSql(
  'silver.bench',
  'SELECT (SELECT count(*) FROM silver.bench) + (SELECT count(*) FROM silver.bench_historico)',
);

const heldByDlt = heldSql(
  '(SELECT * FROM lake.bench WHERE _dlt_valid_to IS NULL)',
  'SELECT count(*) FROM lake.bench',
);

/** Queries with dlt's own DuckDB, because the file's format may be too new for Lastro's. */
const queryFile = `import duckdb, json, sys
row = duckdb.connect(sys.argv[1], read_only=True).execute(sys.argv[2]).fetchone()
print(json.dumps(row, separators=(',', ':')), end='')`;

type Deps = {
  /** Base URL of the stand-in API that serves the rows. */
  readonly base: string;
  readonly postgresPid: number;
  readonly freshDatabase: () => Promise<string>;
  /** An empty folder for the benchmark's temporary files. */
  readonly scratch: string;
  readonly rows: number;
  readonly runs: number;
};

/**
 * Compares Lastro with dlt on the same API: a first full load with history, then a reload with 1% of the rows
 * changed. Times cover whole processes, and Lastro's CPU includes PostgreSQL's.
 * @throws Error if the two differ in their rows or their number of versions
 */
export const besideDlt = async (deps: Deps): Promise<void> => {
  const { base, postgresPid, freshDatabase, scratch, rows, runs } = deps;
  const programs = await pythonPrograms('dlt', version, '[duckdb,parquet]').catch((error: unknown) => {
    console.log(`dlt was skipped: it needs Python 3 with venv, and its package index. ${String(error)}`);
  });
  if (programs === undefined) return;

  const lastro = async (part: string, url: string, folder: string, argument: string): Promise<Measured> => {
    const before = cpuSecondsOf(postgresPid);
    const args = [part, base, url, folder, String(rows), argument];
    const measured = await measure(process.execPath, [lastroScript, ...args]);
    return { ...measured, cpuSeconds: measured.cpuSeconds + cpuSecondsOf(postgresPid) - before };
  };
  const python = (...args: string[]): Promise<Measured> =>
    measure(join(programs, 'python'), args, { env: { RUNTIME__DLTHUB_TELEMETRY: 'false' } });

  const none = () => ({ lastro: [] as Measured[], dlt: [] as Measured[] });
  const results = { first: none(), second: none() };
  const loads = [
    { load: 'first', at: '2024-01-02T03:00:00Z' },
    { load: 'second', at: '2024-01-03T03:00:00Z' },
  ] as const;
  console.log(
    `\nbeside dlt ${version} (DuckDB, scd2): ${rows} rows, then again with 1 % changed; median of ${runs}`,
  );
  console.log(`${machine()}; load ${loadavg()[0]?.toFixed(1)} before`);
  for (let turn = 0; turn < runs; turn++) {
    const url = await freshDatabase();
    const folder = join(scratch, `beside-${turn}`);
    await mkdir(folder, { recursive: true });
    for (const { load, at } of loads) {
      await fetch(`${base}/${load}`, { method: 'POST' });
      const sides = [
        async () => results[load].lastro.push(await lastro('full', url, folder, at)),
        async () => results[load].dlt.push(await python(dltScript, base, folder, String(rows))),
      ];
      // Alternate which tool runs first.
      for (const side of turn % 2 === 0 ? sides : sides.reverse()) await side();
      const { lastro: ours, dlt: theirs } = results[load];
      print(`run ${turn + 1}, ${load} load`, ours.at(-1) as Measured, theirs.at(-1) as Measured);
    }
    const { stdout: ours } = await lastro('query', url, folder, heldByLastro);
    const { stdout: theirs } = await python('-c', queryFile, join(folder, 'dlt.duckdb'), heldByDlt);
    if (ours !== theirs) throw new Error(`Lastro holds ${ours}, dlt ${theirs}`);
    if (turn === 0) console.log(`both hold ${ours} (rows, their digest, versions)`);
  }
  for (const { load } of loads)
    print(`median, ${load} load`, median(results[load].lastro), median(results[load].dlt));
  console.log(`load ${loadavg()[0]?.toFixed(1)} after`);
};

const print = (what: string, ours: Measured, theirs: Measured): void => {
  for (const [name, { seconds, cpuSeconds, peakMb }] of Object.entries({ Lastro: ours, dlt: theirs })) {
    const figures = `${seconds.toFixed(2)} s, ${cpuSeconds.toFixed(2)} s of CPU, ${peakMb.toFixed(0)} MB at most`;
    console.log(`${what}, ${name.padEnd(6)} ${figures}`);
  }
  const [time, cpu, memory] = (['seconds', 'cpuSeconds', 'peakMb'] as const).map((figure) =>
    (theirs[figure] / ours[figure]).toFixed(1),
  );
  console.log(`  dlt takes ${time} times the time, ${cpu} times the CPU, ${memory} times the memory`);
};
