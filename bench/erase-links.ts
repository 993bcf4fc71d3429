import { execFile } from 'node:child_process';
import { mkdtempDisposable } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs, promisify } from 'node:util';
import type { Pool } from 'pg';
import { cpfOf } from '../sandbox/documents.ts';
import {
  commit,
  declarePersonal,
  ensureTable,
  type Lake,
  type LakeErasure,
  openConfiguredLake,
  type Personal,
  writeDataFiles,
} from '../src/lake/lake.ts';
import { withOpened } from '../src/platform/cli/context.ts';
import { parseConfig } from '../src/platform/config.ts';
import { openDuckDb } from '../src/platform/duckdb/session.ts';
import { startEmbeddedPostgres } from '../src/platform/postgres/embedded.ts';
import { migrate } from '../src/platform/postgres/migrations.ts';
import { openPool } from '../src/platform/postgres/pool.ts';
import { newSecrets } from '../src/platform/security/installation-secrets.ts';
import { machine } from './machine.ts';

// Compares the speed of `lastro erase` on two layouts of the same data. In one, every table has a CPF column. In the
// other, a payment's CPF is found through its contract and that contract's customer. Each customer has a payment in
// every data file.

const { values } = parseArgs({
  options: {
    payments: { type: 'string', default: '1000000' },
    runs: { type: 'string', default: '3' },
    help: { type: 'boolean', default: false },
  },
});
if (values.help) {
  process.stdout.write('npm run bench -- erase-links [--payments 1000000] [--runs 3]\n');
  process.exit(0);
}

const cpfs = Array.from({ length: Math.ceil(Number(values.payments) / 10) }, (_, at) =>
  cpfOf(123_456_789 + at * 7),
);

/** Each file has one row for each customer `i`. */
const tables = [
  { name: 'core.clientes', files: 1, columns: { cod_cliente: "'C' || i", nome: "'Cliente ' || i" } },
  {
    name: 'core.contratos',
    files: 2,
    columns: { contrato: "'CT' || (2 * i + file)", cod_cliente: "'C' || i" },
    link: { cod_cliente: { erase: 'delete', via: 'core.clientes' } },
  },
  {
    name: 'core.pagamentos',
    files: 10,
    columns: {
      id: "'P' || (10 * i + file)",
      contrato: "'CT' || (2 * i + file % 2)",
      valor: '(i % 9973)::VARCHAR',
    },
    link: { contrato: { erase: 'delete', via: 'core.contratos' } },
  },
] as const;

const fill = async (lake: Lake, pool: Pool, hasLinks: boolean): Promise<void> => {
  await using session = await openDuckDb();
  await session.connection.run(
    `CREATE TABLE people AS SELECT unnest(string_split($1, ',')) AS cpf, unnest(range(${cpfs.length})) AS i`,
    [cpfs.join()],
  );

  for (const each of tables) {
    const link: Personal | undefined = hasLinks && 'link' in each ? each.link : undefined;
    const expressions = Object.entries({ ...each.columns, ...(!link && { cpf: 'cpf' }) });
    const created = await ensureTable(lake, each.name, {
      columns: expressions.map(([name]) => ({ name, type: 'string' })),
    });
    const table = await declarePersonal(lake, created, link ?? { cpf: { erase: 'delete' } });

    const append = [];
    for (let file = 0; file < each.files; file++) {
      const rows = `(SELECT ${expressions.map(([name, sql]) => `${sql} AS ${name}`)} FROM people, (SELECT ${file} AS file))`;
      append.push(...(await writeDataFiles({ lake, session }, table, rows)));
    }
    await commit({ lake, pool }, { fence: 'none' }, [{ table, append }]);
  }
};

/** Returns the median time of an erasure, in seconds. */
const measure = async (hasLinks: boolean): Promise<number> => {
  await using opened = new AsyncDisposableStack();
  const { path: home } = opened.use(await mkdtempDisposable(join(tmpdir(), 'lastro-erase-links-')));
  const postgres = opened.adopt(await startEmbeddedPostgres({ home }), (server) => server.stop());
  const pool = opened.adopt(openPool({ url: postgres.url, max: 2 }), (each) => each.end());
  const env = { ...(await newSecrets()), DATABASE_URL: postgres.url, LASTRO_HOME: home };
  await migrate(pool);
  await withOpened(openConfiguredLake({ config: parseConfig(env), pool }), ({ lake }) =>
    fill(lake, pool, hasLinks),
  );

  const seconds: number[] = [];
  for (const cpf of cpfs.slice(0, Number(values.runs))) {
    const command = [
      join(import.meta.dirname, '../src/entry/lastro.ts'),
      'erase',
      cpf,
      '--reference',
      'bench',
      '--json',
    ];
    const begun = performance.now();
    const { stdout } = await promisify(execFile)(process.execPath, command, {
      env: { ...process.env, ...env },
    });
    seconds.push((performance.now() - begun) / 1000);

    const erased = (JSON.parse(stdout).lake as LakeErasure).erased.map(({ rows }) => rows).join();
    if (erased !== '1,2,10') throw new Error(`expected 1, 2 and 10 erased rows, found ${erased}`);
  }
  return seconds.sort((one, other) => one - other)[Math.floor(seconds.length / 2)] ?? Number.NaN;
};

const [byCpf, byLinks] = [await measure(false), await measure(true)];
process.stdout.write(`${machine()}\n`);
console.table([
  {
    payments: cpfs.length * 10,
    'seconds by CPF': Number(byCpf.toFixed(1)),
    'seconds through two links': Number(byLinks.toFixed(1)),
    'ratio (target: at most 2)': Number((byLinks / byCpf).toFixed(2)),
  },
]);
