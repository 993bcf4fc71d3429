import { mkdtempDisposable } from 'node:fs/promises';
import { loadavg, tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { startEmbeddedPostgres } from '../../src/platform/postgres/embedded.ts';
import { pythonPrograms } from '../../test/services/runner/python.ts';
import { startMariaDb } from '../../test/services/servers/mysql.ts';
import { machine } from '../machine.ts';
import { cpuSecondsOf, type Measured, measure, median } from '../processes.ts';

// node bench/load/load-mysql.ts [--rows 1000000 --runs 3 --backends connectorx,pyarrow]
// Copies a MariaDB table with `lastro load` and with dlt. Whole processes are timed, from start to exit.
// To time the compiled package, run `npm run build` and pass --entry dist/src/entry/lastro.js.
const { values } = parseArgs({
  options: {
    rows: { type: 'string', default: '1000000' },
    runs: { type: 'string', default: '3' },
    backends: { type: 'string', default: 'connectorx,pyarrow' },
    entry: { type: 'string', default: join(import.meta.dirname, '../../src/entry/lastro.ts') },
  },
});
const rows = Number(values.rows);
const backends = values.backends.split(',').filter(Boolean);

await using scratch = await mkdtempDisposable(join(tmpdir(), 'lastro-bench-'));
await using servers = new AsyncDisposableStack();
const postgres = await startEmbeddedPostgres({ home: join(scratch.path, 'home') });
servers.defer(postgres.stop);
const mysql = await startMariaDb(['--innodb-buffer-pool-size=512M']);
servers.defer(mysql.close);

await mysql.run(
  `CREATE TABLE pedidos (id bigint PRIMARY KEY, cliente varchar(60), cnpj char(14), situacao varchar(12), parcelas int,
     valor decimal(14,2), taxa decimal(8,6), vencimento date, criado_em datetime, atualizado_em timestamp NULL);
   INSERT INTO pedidos SELECT seq, concat('Comércio São João ', crc32(seq) % 50000), lpad(crc32(seq + 1), 14, '0'),
     elt(1 + seq % 3, 'aberto', 'assinado', 'cancelado'), 1 + seq % 60, crc32(seq + 2) % 100000000 / 100, seq % 9973 / 100000,
     '2026-01-01' + INTERVAL seq % 900 DAY, '2024-01-01' + INTERVAL seq * 17 SECOND,
     IF(seq % 10 = 0, NULL, '2024-01-02' + INTERVAL seq * 17 SECOND) FROM seq_1_to_${rows}`,
);

const env = { LASTRO_HOME: join(scratch.path, 'home'), DATABASE_URL: postgres.url };
const lastro = (...args: string[]): Promise<Measured> =>
  measure(process.execPath, [values.entry, ...args], { env });

let copies = 0;

/** Prints the median run, and the CPU time that the server spent on an average one. */
const repeat = async (name: string, copy: (id: string) => Promise<Measured>): Promise<Measured> => {
  const serverBefore = cpuSecondsOf(mysql.pid);
  const results: Measured[] = [];
  for (let run = 0; run < Number(values.runs); run++) results.push(await copy(`t${++copies}`));

  const server = (cpuSecondsOf(mysql.pid) - serverBefore) / results.length;
  const result = median(results);
  console.log(
    `${name.padEnd(18)} ${result.seconds.toFixed(2)} s, ${result.cpuSeconds.toFixed(1)} s CPU, ${result.peakMb.toFixed(0)} MB; server ${server.toFixed(1)} s CPU`,
  );
  return result;
};

console.log(`${machine()}; load average ${loadavg()[0]?.toFixed(1)}; ${rows} rows`);
// The first load also creates the database's schema.
await lastro('load', mysql.url, '--query', 'SELECT 1 AS n', '--table', 'bench.first');
const own = await repeat('lastro load', (id) =>
  lastro('load', mysql.url, '--source-table', 'pedidos', '--table', `bench.${id}`),
);

const totals = 'SELECT concat(count(*), chr(32), sum(valor)) AS totals FROM';
const [expected] = await mysql.run(`${totals} pedidos`);
const [loaded] = JSON.parse((await lastro('sql', '--json', `${totals} bench.t1`)).stdout) as {
  totals: string;
}[];
if (loaded?.totals !== expected?.['totals'])
  throw new Error(`expected ${expected?.['totals']}, loaded ${loaded?.totals}`);

for (const backend of backends) {
  const programs = await pythonPrograms('dlt', '1.31.0', '[parquet,sql-database]', [
    'connectorx==0.4.6',
    'pymysql==1.2.4',
  ]);
  const copy = async (id: string): Promise<Measured> => {
    const script = join(import.meta.dirname, 'load-mysql-dlt.py');
    const measured = await measure(join(programs, 'python'), [
      script,
      mysql.url,
      backend,
      join(scratch.path, id),
    ]);
    if (Number(measured.stdout) !== rows)
      throw new Error(`expected ${rows} rows from dlt, found ${measured.stdout}`);
    return measured;
  };

  const peer = await repeat(`dlt, ${backend}`, copy);
  console.log(
    `  ${(peer.seconds / own.seconds).toFixed(2)}x Lastro's time, ${(peer.cpuSeconds / own.cpuSeconds).toFixed(2)}x its CPU`,
  );
}
