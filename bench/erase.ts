import { execFile } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs, promisify } from 'node:util';
import { cpfOf } from '../sandbox/documents.ts';
import {
  commit,
  declarePersonal,
  ensureTable,
  type LakeErasure,
  openConfiguredLake,
  writeDataFiles,
} from '../src/lake/lake.ts';
import { parseConfig } from '../src/platform/config.ts';
import { openDuckDb } from '../src/platform/duckdb/session.ts';
import { startEmbeddedPostgres } from '../src/platform/postgres/embedded.ts';
import { migrate } from '../src/platform/postgres/migrations.ts';
import { openPool } from '../src/platform/postgres/pool.ts';
import { loadSigningKeys, signingKeysFile } from '../src/platform/security/signing-keys.ts';
import { machine } from './machine.ts';
import { fillOrders } from './orders/many-orders.ts';

// Benchmarks the `lastro erase` process as the order database and the lake grow. At each size it erases a
// different person, who has one order and one lake row. The baseline is one PostgreSQL scan of the same
// orders.

const { values } = parseArgs({
  options: {
    sizes: { type: 'string', default: '100000,1000000' },
    help: { type: 'boolean', default: false },
  },
});
if (values.help) {
  process.stdout.write('npm run bench -- erase [--sizes 100000,1000000]\n');
  process.exit(0);
}

const sizes = values.sizes.split(',').map(Number);
const rowsPerFile = Math.ceil((sizes[0] ?? 0) / 10);
const home = await mkdtemp(join(tmpdir(), 'lastro-erase-'));
const postgres = await startEmbeddedPostgres({ home });
const pool = openPool({ url: postgres.url, max: 2 });
const env = { DATABASE_URL: postgres.url, LASTRO_HOME: home, PERSON_ID_KEY: randomBytes(32).toString('hex') };
const usageFile = join(home, 'usage.json');
const reportUsage = `data:text/javascript,import { writeFileSync } from 'node:fs';
  process.on('exit', () => writeFileSync(${JSON.stringify(usageFile)}, JSON.stringify(process.resourceUsage())));`;

const secondsOf = async <T>(work: () => Promise<T>): Promise<[number, T]> => {
  const begun = performance.now();
  const result = await work();
  return [(performance.now() - begun) / 1000, result];
};

const fillLake = async (from: number, to: number, cpf: string): Promise<void> => {
  const { lake, close } = await openConfiguredLake({ config: parseConfig(env), pool });
  await using session = await openDuckDb();
  const columns = ['cpf', 'nome', 'endereco'].map((name) => ({ name, type: 'string' as const }));
  const created = await ensureTable(lake, 'credito.clientes', { columns });
  const table = await declarePersonal(lake, created, { cpf: { erase: 'delete' }, nome: 'hidden' });
  const append = [];
  for (let at = from; at < to; at += rowsPerFile) {
    const rows = `(SELECT if(i = ${from}, '${cpf}', (70000000000 + hash(i) % 9999999999)::VARCHAR) AS cpf,
      'Cliente ' || i AS nome, 'Rua ' || i % 977 || ', ' || i % 113 AS endereco FROM range(${at}, ${Math.min(to, at + rowsPerFile)}) t (i))`;
    append.push(...(await writeDataFiles({ lake, session }, table, rows)));
  }
  await commit({ lake, pool }, { fence: 'none' }, [{ table, append }]);
  await close();
};

const measure = async (size: number, cpf: string) => {
  await pool.query(
    `UPDATE envelopes SET requisitante_id = $1, excluir_em = now() - interval '1 day'
     WHERE envelope_id = (SELECT min(envelope_id) FROM envelopes WHERE decidido_em IS NOT NULL)`,
    [cpf],
  );
  const [scan] = await secondsOf(() =>
    pool.query(`SELECT count(*) FROM envelopes e WHERE e::text LIKE '%x%y%'`),
  );
  const lastro = join(import.meta.dirname, '../src/entry/lastro.ts');
  const command = ['--import', reportUsage, lastro, 'erase', cpf, '--reference', 'bench', '--json'];
  const [seconds, { stdout }] = await secondsOf(() =>
    promisify(execFile)(process.execPath, command, { env: { ...process.env, ...env } }),
  );
  const { desk, lake } = JSON.parse(stdout) as { desk: { erased: string[] }; lake: LakeErasure };
  const usage = JSON.parse(await readFile(usageFile, 'utf8')) as NodeJS.ResourceUsage;
  return {
    'orders and rows': size,
    seconds: Number(seconds.toFixed(1)),
    'times one scan': Number((seconds / scan).toFixed(1)),
    'CPU seconds': Number(((usage.userCPUTime + usage.systemCPUTime) / 1e6).toFixed(1)),
    'peak MB': Math.round(usage.maxRSS / 1024),
    'orders erased': desk.erased.length,
    'files rewritten': `${lake.erased[0]?.files ?? 0} of ${Math.ceil(size / rowsPerFile)}`,
  };
};

try {
  await migrate(pool);
  await loadSigningKeys({ ...signingKeysFile(parseConfig(env)), createIfAbsent: true });
  const results = [];
  for (const [at, size] of sizes.entries()) {
    const cpf = cpfOf(123_456_789 + at);
    await fillOrders(pool, { orders: size, companies: Math.ceil(size / 20) });
    await fillLake(sizes[at - 1] ?? 0, size, cpf);
    results.push(await measure(size, cpf));
  }
  process.stdout.write(`${machine()}\n`);
  console.table(results);
} finally {
  await pool.end();
  await postgres.stop();
  await rm(home, { recursive: true, force: true });
}
