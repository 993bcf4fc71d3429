import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { Connection, Request } from 'tedious';
import { differingInTarget } from '../../src/migrate/copy/range-hashes.ts';
import { textOf } from '../../src/migrate/copy/target-text.ts';
import type { PlanTable } from '../../src/migrate/plan/plan-file.ts';
import { openSqlServer } from '../../src/migrate/sqlserver/connection.ts';
import { newReadProgress } from '../../src/migrate/sqlserver/result-set.ts';
import type { StagedRange } from '../../src/migrate/state/journal.ts';
import { targetName } from '../../src/migrate/tsql/names.ts';
import { targetType } from '../../src/migrate/tsql/types.ts';
import { copyInto } from '../../src/platform/postgres/copy.ts';
import { startEmbeddedPostgres } from '../../src/platform/postgres/embedded.ts';
import { openPool, transaction } from '../../src/platform/postgres/pool.ts';
import { machine } from '../machine.ts';
import { instalmentColumns } from './migrate-source.ts';

// npm run bench -- migrate [--rows 1000000 --runs 3]
// Compares Lastro's SQL Server reader with two baselines: the driver's row parsing, and only draining the
// socket. Also compares Lastro's validation of migrated rows with a COPY whose output is discarded.

const { values } = parseArgs({
  options: { rows: { type: 'string', default: '1000000' }, runs: { type: 'string', default: '3' } },
});
const rows = Number(values.rows);

type Measured = { seconds: number; cpu: number };

const measure = async (work: () => Promise<unknown>): Promise<Measured> => {
  const runs: Measured[] = [];
  for (let run = 0; run < Number(values.runs); run++) {
    const [began, used] = [performance.now(), process.cpuUsage()];
    await work();
    const { user, system } = process.cpuUsage(used);
    runs.push({ seconds: (performance.now() - began) / 1_000, cpu: (user + system) / 1e6 });
  }
  return runs.sort((one, other) => one.seconds - other.seconds)[runs.length >> 1] ?? { seconds: 0, cpu: 0 };
};

const show = (name: string, { seconds, cpu }: Measured, floor: Measured): void =>
  console.log(
    `${name.padEnd(44)} ${Math.round(rows / seconds)
      .toLocaleString('en')
      .padStart(10)} rows/s  ${seconds.toFixed(2).padStart(6)} s  ` +
      `CPU ${cpu.toFixed(2).padStart(6)} s  ${(seconds / floor.seconds).toFixed(2)} × the floor`,
  );

const home = await mkdtemp(join(tmpdir(), 'lastro-bench-'));
const server = spawn(process.execPath, [join(import.meta.dirname, 'migrate-source.ts'), String(rows)], {
  stdio: ['ignore', 'pipe', 'inherit'],
});
const [port] = (await once(server.stdout, 'data')) as [Buffer];
const address = `sqlserver://sa:x@127.0.0.1:${String(port).trim()}/bench?encrypt=false`;

const drained = async (): Promise<void> => {
  const connection = new Connection({
    server: '127.0.0.1',
    authentication: { type: 'default', options: { userName: 'sa', password: 'x' } },
    options: { port: Number(port), encrypt: false, packetSize: 32_767 },
  });
  connection.connect();
  await once(connection, 'connect');
  connection.messageIo.sendMessage(1, Buffer.alloc(22, Buffer.of(22, 0, 0, 0)));
  for await (const _ of await connection.messageIo.readMessage());
  connection.close();
};

const byDriver = async (): Promise<void> => {
  const connection = new Connection({
    server: '127.0.0.1',
    authentication: { type: 'default', options: { userName: 'sa', password: 'x' } },
    options: { port: Number(port), encrypt: false, packetSize: 32_767, requestTimeout: 0 },
  });
  connection.connect();
  await once(connection, 'connect');
  const request = new Request('SELECT', () => {});
  connection.execSqlBatch(request);
  await once(request, 'requestCompleted');
  connection.close();
};

let text: Buffer[] = [];
const byLastro = async (): Promise<void> => {
  const source = await openSqlServer(address);
  text = await Array.fromAsync(source.read('SELECT', newReadProgress()));
  source.close();
};

const columns = instalmentColumns.map(([source, type]) => ({
  source,
  type,
  target: targetName(source),
  targetType: targetType(type) ?? 'text',
}));
const table: PlanTable = {
  source: 'dbo.Parcela',
  target: 'public.parcela',
  key: ['id'],
  columns,
  computed: [],
};

try {
  console.log(
    `${rows.toLocaleString('en')} rows of ${columns.length} columns; ${machine()}; median of ${values.runs}\n`,
  );
  const socket = await measure(drained);
  show('read: the socket drained (the floor)', socket, socket);
  show('read: lastro, bytes to COPY text', await measure(byLastro), socket);
  show("read: tedious' own rows, thrown away", await measure(byDriver), socket);
  const { url, stop } = await startEmbeddedPostgres({ home, durable: false });
  const pool = openPool({ url });
  const list = columns.map(({ target, targetType: type }) => `${target} ${type}`).join(', ');
  await pool.query(`CREATE UNLOGGED TABLE parcela (${list})`);
  const load = await measure(async () => {
    await pool.query('TRUNCATE parcela');
    await transaction(pool, (tx) => copyInto(tx, 'COPY parcela FROM STDIN', text));
  });
  show('load: COPY into PostgreSQL', load, load);
  await pool.query('ALTER TABLE parcela ADD PRIMARY KEY (id)');
  const query = 'SELECT * FROM parcela ORDER BY id';
  const out = await measure(async () => {
    for await (const _ of textOf(pool, query));
  });
  show('prove: COPY out, drained (the floor)', out, out);
  const ranges = Array.from({ length: 8 }, (_, at): StagedRange => {
    const upTo = [String((rows / 8) * (at + 1))];
    return { number: at + 1, upTo, rows: rows / 8, bytes: 0, sha256: '', objectKey: '', losses: {} };
  });
  show('prove: by range, hashed', await measure(() => differingInTarget(pool, table, ranges)), out);
  await pool.end();
  await stop();
} finally {
  server.kill();
  await rm(home, { recursive: true, force: true });
}
