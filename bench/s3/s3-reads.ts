// Bytes and times of statements on SeaweedFS behind 20 ms and 100 MB/s, beside plain DuckDB with httpfs.
// With --local, the lake is a folder.
import { fork } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempDisposable } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { DuckDBInstance, version } from '@duckdb/node-api';
import { Pool } from 'pg';
import {
  commit,
  createTable,
  openConfiguredLake,
  openSession,
  streamDataFiles,
} from '../../src/lake/lake.ts';
import { parseConfig } from '../../src/platform/config.ts';
import { quoteText } from '../../src/platform/duckdb/session.ts';
import { startEmbeddedPostgres } from '../../src/platform/postgres/embedded.ts';
import { ownHttpfs } from '../../test/services/runner/httpfs.ts';
import { seaweedKeys, startSeaweed } from '../../test/services/servers/seaweed.ts';
import { startSlowLink, type Traffic } from '../../test/services/servers/slow-link.ts';
import { machine, quantile } from '../machine.ts';
import { checkout, measure } from '../processes.ts';

const { values } = parseArgs({
  options: {
    rows: { type: 'string', default: '2000000' },
    runs: { type: 'string', default: '3' },
    only: { type: 'string', default: '' },
    local: { type: 'boolean', default: false },
    help: { type: 'boolean', default: false },
  },
});
if (values.help) {
  process.stdout.write('npm run bench -- s3-reads [--rows 2000000] [--runs 3] [--only PATTERN] [--local]\n');
  process.exit(0);
}

await using cleanup = new AsyncDisposableStack();
const { path: home } = cleanup.use(await mkdtempDisposable(join(tmpdir(), 'lastro-bench-')));
const extension = values.local ? undefined : await ownHttpfs();
if (!values.local && !extension) {
  throw new Error('PyPI has no httpfs for this DuckDB: name its file in LASTRO_TEST_HTTPFS');
}

const startS3 = async (): Promise<Traffic> => {
  const seaweed = await startSeaweed();
  cleanup.defer(seaweed.stop);
  const link = cleanup.use(await startSlowLink(seaweed.endpoint));

  Object.assign(process.env, {
    OBJECT_STORE: 's3://lake/bench',
    AWS_ENDPOINT_URL: link.endpoint,
    AWS_ACCESS_KEY_ID: seaweedKeys.accessKeyId,
    AWS_SECRET_ACCESS_KEY: seaweedKeys.secretAccessKey,
  });
  return link.traffic;
};

const postgres = await startEmbeddedPostgres({ home: join(home, 'home') });
cleanup.defer(postgres.stop);
Object.assign(process.env, { LASTRO_HOME: join(home, 'home'), DATABASE_URL: postgres.url });
const traffic = values.local ? { bytes: 0 } : await startS3();

const lastro = (...args: string[]) =>
  measure(process.execPath, [join(checkout, 'src/entry/lastro.ts'), ...args]);

const columns = [
  { name: 'id', type: 'long', sql: 'i' },
  { name: 'uf', type: 'string', sql: "'UF' || hash(i + 1) % 27" },
  { name: 'chave', type: 'string', sql: 'md5(i::VARCHAR)' },
  { name: 'valor', type: 'decimal(14, 2)', sql: '(hash(i + 2) % 10000000 / 100)::DECIMAL(14, 2)' },
  { name: 'dia', type: 'date', sql: "DATE '2024-01-01' + (hash(i + 3) % 700)::INT" },
  ...Array.from(
    { length: 12 },
    (_, n) => ({ name: `n${n}`, type: 'long', sql: `(hash(i * ${n + 2}) % 10000000)::BIGINT` }) as const,
  ),
  { name: 'canal', type: 'string', sql: "'canal ' || hash(i + 4) % 5" },
  ...Array.from(
    { length: 12 },
    (_, n) => ({ name: `t${n}`, type: 'string', sql: `'categoria ' || hash(i * ${n + 20}) % 500` }) as const,
  ),
] as const;

const writeTable = async () => {
  await lastro('schema', 'upgrade');
  await using opened = new AsyncDisposableStack();
  const pool = opened.adopt(new Pool({ connectionString: postgres.url }), (each) => each.end());
  const { lake, close } = await openConfiguredLake({ config: parseConfig(process.env), pool });
  opened.defer(close);

  const session = opened.use(await openSession(lake));
  const table = await createTable(lake, 'loja.vendas', {
    columns: columns.map(({ name, type }) => ({ name, type })),
  });
  const select = `(SELECT ${columns.map(({ name, sql }) => `${sql} AS ${name}`)} FROM range(${values.rows}) t(i))`;
  const append = await streamDataFiles({ lake, session }, table, select);
  await commit({ lake, pool }, { fence: 'none' }, [{ table, append }]);
  return append;
};

const files = await writeTable();
if (extension) await lastro('extension', 'install', '--from', extension);
Object.assign(traffic, { latencyMs: 20, bytesPerSecond: 100e6 });

type Figures = { seconds: number; mb: number; peakMb?: number; result?: string };

const metered = async (work: () => Promise<Partial<Figures>>): Promise<Figures> => {
  const bytesBefore = traffic.bytes;
  const started = performance.now();
  const figures = await work();
  return {
    seconds: (performance.now() - started) / 1000,
    mb: (traffic.bytes - bytesBefore) / 1e6,
    ...figures,
  };
};

/** The megabytes that DuckDB downloads by itself, with its own cache. More threads only shorten the wait. */
const plainMb = async (statements: readonly string[]): Promise<string> => {
  if (!extension) return '';

  const instance = await DuckDBInstance.create(':memory:', {
    threads: '16',
    autoinstall_known_extensions: 'false',
  });
  const connection = await instance.connect();
  const { mb } = await metered(async () => {
    await connection.run(`LOAD ${quoteText(extension)};
      CREATE SECRET (TYPE s3, KEY_ID '${seaweedKeys.accessKeyId}', SECRET '${seaweedKeys.secretAccessKey}',
        ENDPOINT '${URL.parse(process.env['AWS_ENDPOINT_URL'] ?? '')?.host}', URL_STYLE 'path', USE_SSL false);
      CREATE SCHEMA loja; CREATE VIEW loja.vendas AS FROM read_parquet([${files.map(({ path }) => quoteText(path))}])`);
    for (const sql of statements) await connection.run(`EXPLAIN ANALYZE ${sql}`);
    return {};
  });
  connection.closeSync();
  instance.closeSync();
  return mb.toFixed(1);
};

type Case = {
  /** One name for each of the figures that `run` returns. */
  readonly names: readonly string[];
  readonly statements: readonly string[];
  readonly run: () => Promise<Figures[]>;
};

const command = (name: string, sql: string, ...options: string[]): Case => ({
  names: [name],
  statements: [sql],
  run: async () => [
    await metered(async () => {
      const { stdout, peakMb } = await lastro('sql', sql, ...options);
      return { result: stdout, peakMb };
    }),
  ],
});

const panels = [
  'SELECT count(*), sum(valor) FROM loja.vendas',
  'SELECT uf, sum(valor) FROM loja.vendas GROUP BY 1 ORDER BY 1',
  'SELECT canal, count(*) FROM loja.vendas GROUP BY 1 ORDER BY 1',
  "SELECT date_trunc('month', dia), sum(valor) FROM loja.vendas GROUP BY 1 ORDER BY 1",
  "SELECT t0, max(valor) FROM loja.vendas WHERE uf = 'UF3' GROUP BY 1 ORDER BY 1 LIMIT 10",
  'SELECT canal, sum(n0) FROM loja.vendas GROUP BY 1 ORDER BY 1',
];

const loadDashboard = async (): Promise<Figures[]> => {
  const api = fork(join(import.meta.dirname, 's3-reads-process.ts'));
  const ended = once(api, 'exit');
  const reply = async () => ({ result: JSON.stringify(await Promise.race([once(api, 'message'), ended])) });
  const load = () => {
    api.send(panels);
    return reply();
  };

  await reply();
  const figures = [await metered(load), await metered(load)];
  api.disconnect();
  await ended;
  return figures;
};

const cases: Case[] = [
  command('A count', 'SELECT count(*) FROM loja.vendas'),
  command('A sum', 'SELECT sum(valor) FROM loja.vendas'),
  command(
    'A grouping by two columns',
    'SELECT uf, canal, sum(valor) FROM loja.vendas GROUP BY ALL ORDER BY ALL',
  ),
  command('One row by key', `SELECT * FROM loja.vendas WHERE id = ${Math.floor(Number(values.rows) / 3)}`),
  command('Every value', 'SELECT sum(hash(COLUMNS(*))) FROM loja.vendas'),
  command('`SELECT *` into Parquet', 'SELECT * FROM loja.vendas', '--output', join(home, 'all.parquet')),
  {
    names: ['A six-panel dashboard', 'Its second load'],
    statements: panels,
    run: loadDashboard,
  },
];

const medianOf = (runs: Figures[][], at: number, field: 'seconds' | 'mb' | 'peakMb'): number =>
  quantile(
    runs.map((figures) => figures[at]?.[field] ?? 0),
    0.5,
  );

const tableMb = files.reduce((sum, { bytes }) => sum + bytes, 0) / 1e6;
console.log(`${machine()}; DuckDB ${version()}; ${tableMb.toFixed(0)} MB in ${files.length} files; median of ${values.runs}

| | MB | Plain DuckDB | Seconds | Peak MB |
|---|--:|--:|--:|--:|`);
await lastro('sql', 'FROM loja.vendas WHERE id = -1');

for (const { names, statements, run } of cases.filter((each) =>
  new RegExp(values.only).test(each.names.join()),
)) {
  const runs = await Array.fromAsync({ length: Number(values.runs) }, run);

  const results = new Set(runs.flat().flatMap(({ result }) => result ?? []));
  if (results.size !== 1) throw new Error(`${names[0]}: the results differ`);

  for (const [at, name] of names.entries()) {
    const figure = (field: 'seconds' | 'mb' | 'peakMb', digits: number): string =>
      medianOf(runs, at, field).toFixed(digits);
    const plain = at === 0 ? await plainMb(statements) : '';
    console.log(
      `| ${[name, figure('mb', 1), plain, figure('seconds', 2), figure('peakMb', 0)].join(' | ')} |`,
    );
  }
}
