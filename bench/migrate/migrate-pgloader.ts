import { spawnSync } from 'node:child_process';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { startSqlServer } from '../../sandbox/sqlserver/database.ts';
import { encodingOf } from '../../sandbox/sqlserver/encode.ts';
import { type ResultSet, resultSetBytes } from '../../sandbox/sqlserver/server.ts';
import { startEmbeddedPostgres } from '../../src/platform/postgres/embedded.ts';
import { openPool } from '../../src/platform/postgres/pool.ts';
import { machine } from '../machine.ts';
import { cpuSecondsOf, type Measured, measure, postmasterPid } from '../processes.ts';
import { instalment, instalmentColumns, openInstalments, rowsInBlock } from './migrate-source.ts';

// npm run bench -- migrate-pgloader; apt-get install pgloader
// Compares `lastro migrate run` with pgloader, end to end. Each copies a table and its primary key from the
// same in-memory server to the same PostgreSQL. Both results are then compared with the source.

const { values } = parseArgs({ options: { rows: { type: 'string', default: '1000000' } }, strict: false });
const rows = Number(values.rows);

const pgloader = spawnSync('pgloader', ['--version'], { encoding: 'utf8' }).stdout;
if (!pgloader) {
  console.log('\nComparison with pgloader skipped: it is not installed');
  process.exit();
}

const columns = instalmentColumns.map(([name]) => name.toLowerCase());
const nullable = new Set<string>(['PagaEm', 'Observacao']);
const createTable = `CREATE TABLE dbo.Parcela (${instalmentColumns
  .map(([name, type]) => `${name} ${type}${nullable.has(name) ? '' : ' NOT NULL'}`)
  .join(', ')}, CONSTRAINT PK_Parcela PRIMARY KEY (Id))`;

const answer = (types: readonly string[], found: (string | null)[][]): ResultSet => ({
  columns: types.map((type, at) => ({ name: `c${at}`, encoding: encodingOf(type) })),
  rows: (async function* () {
    yield found;
  })(),
});

/** Responds to pgloader's catalogue queries for columns, indexes and foreign keys. */
const catalogueAnswer = (sql: string): ResultSet | undefined => {
  if (sql.includes('INFORMATION_SCHEMA.COLUMNS'))
    return answer(
      [...Array(6).fill('sysname'), ...Array(6).fill('int'), 'sysname', 'sysname'],
      instalmentColumns.map(([name, type]) => {
        const [base = type, length = null, scale = null] = type.split(/[(,)]/);
        const sizes = base === 'decimal' ? [null, length, null, scale] : [length, null, null, null];
        const isNullable = nullable.has(name) ? 'YES' : 'NO';
        return ['dbo', 'Parcela', name, base, null, isNullable, '0', ...sizes, null, null, null];
      }),
    );
  if (sql.includes('as SchemaName'))
    return answer(
      ['sysname', 'sysname', 'sysname', 'sysname', 'int', 'int', 'sysname'],
      [['dbo', 'Parcela', 'PK_Parcela', 'Id', '1', '1', null]],
    );
  return sql.includes('REFERENTIAL_CONSTRAINTS') ? answer(['sysname'], []) : undefined;
};

/** Cached responses to the catalogue queries of `lastro migrate plan`, which `run` repeats. */
const catalogueCache = new Map<string, Buffer[]>();

const fromMemory = async (
  sql: string,
  ask: () => Promise<ResultSet>,
): Promise<Iterable<Buffer> | ResultSet | undefined> => {
  if (/^SELECT .* FROM \[dbo\]\.\[Parcela\]( ORDER BY \[Id\]|;)$/.test(sql))
    return (await openInstalments(sql, rows))();
  const known = catalogueAnswer(sql) ?? catalogueCache.get(sql);
  if (known || !sql.includes(' sys.')) return known;
  const bytes = await Array.fromAsync(resultSetBytes(await ask()));
  catalogueCache.set(sql, bytes);
  return bytes;
};

const home = await mkdtemp(join(tmpdir(), 'lastro-bench-'));
const { url, stop } = await startEmbeddedPostgres({ home, durable: false });
const pool = openPool({ url });
await pool.query('CREATE DATABASE source');
const source = await startSqlServer({
  url: Object.assign(new URL(url), { pathname: '/source' }).href,
  recorded: fromMemory,
});

const block = JSON.stringify(
  Array.from({ length: rowsInBlock }, (_, at) =>
    Object.fromEntries(instalment(at + 1).map((value, column) => [columns[column], value])),
  ),
);

/** Counts the values that differ from the source, by column. Columns without differences are omitted. */
const wrongValues = async (table: string): Promise<Record<string, number>> => {
  const wrong = columns
    .slice(1)
    .map((name) => `count(*) FILTER (WHERE t.${name} IS DISTINCT FROM s.${name})::integer AS ${name}`);
  const { rows: found } = await pool.query<Record<string, number>>(
    `SELECT count(*)::integer AS there, ${wrong} FROM ${table} t
     JOIN json_populate_recordset(null::lastro_target.parcela, $1) s ON s.id = (t.id - 1) % ${rowsInBlock} + 1`,
    [block],
  );
  const { there, ...counts } = found[0] ?? {};
  if (there !== rows) throw new Error(`expected ${rows} rows in ${table}, found ${there}`);
  return Object.fromEntries(Object.entries(counts).filter(([, count]) => count > 0));
};

const postgres = await postmasterPid(pool);
const show = async (name: string, work: () => Promise<Measured>): Promise<number> => {
  const before = cpuSecondsOf(postgres);
  const { seconds, cpuSeconds, peakMb } = await work();
  const cpu = cpuSeconds + cpuSecondsOf(postgres) - before;
  console.log(
    `${name.padEnd(24)} ${seconds.toFixed(1).padStart(6)} s  ${Math.round(rows / seconds)
      .toLocaleString('en')
      .padStart(8)} rows/s  ` +
      `CPU ${cpu.toFixed(1).padStart(6)} s with PostgreSQL's  ${Math.round(peakMb)} MB`,
  );
  return seconds;
};

try {
  // The stand-in's backing database needs the same rows, to serve count and sum queries.
  await source.run(createTable);
  await source.pool.query(
    'INSERT INTO dbo.parcela SELECT * FROM json_populate_recordset(null::dbo.parcela, $1)',
    [block],
  );
  await source.pool.query(
    `INSERT INTO dbo.parcela SELECT id + n * ${rowsInBlock}, ${columns.slice(1)}
     FROM dbo.parcela, generate_series(1, ${rows / rowsInBlock - 1}) n`,
  );

  // Without DATABASE_URL, the commands use the embedded database of LASTRO_HOME.
  const env = { LASTRO_HOME: home, DATABASE_URL: undefined, MIGRATE_SOURCE: source.url };
  const plan = join(home, 'plan');
  const entry = join(import.meta.dirname, '../../src/entry/lastro.ts');
  const lastro = (...args: string[]) => measure(process.execPath, [entry, 'migrate', ...args], { env });
  await lastro('plan', '--into', plan, '--name', 'lastro_target');
  const planFile = join(plan, 'plan.json');
  const accepted = [{ finding: 'case:*', by: 'The benchmark', reason: 'It compares no text.' }];
  await writeFile(planFile, JSON.stringify({ ...JSON.parse(await readFile(planFile, 'utf8')), accepted }));
  // Create Lastro's own tables before measuring, as an existing installation has them.
  await measure(process.execPath, [entry, 'schema', 'upgrade'], { env });

  // Configure FreeTDS, pgloader's SQL Server driver, for UTF-8. Otherwise pgloader fails on the first
  // non-ASCII character.
  const freetds = join(home, 'freetds.conf');
  await writeFile(freetds, '[global]\n  tds version = 7.4\n  client charset = UTF-8\n');
  const script = join(home, 'pgloader.load');
  const [from, into] = [source.url.replace('sqlserver:', 'mssql:'), url].map((address) =>
    address.replace(/\?.*/, ''),
  );
  await writeFile(script, `LOAD DATABASE FROM ${from} INTO ${into};`);

  console.log(
    `\n${rows.toLocaleString('en')} rows of ${columns.length} columns from one server; ${machine()}; ${pgloader}`,
  );
  const own = await show('lastro migrate run', () => lastro('run', plan));
  const other = await show('pgloader', () =>
    measure('pgloader', [script], { env: { FREETDSCONF: freetds } }),
  );
  await show('lastro migrate validate', () => lastro('validate', plan));
  console.log(`\nlastro takes ${(other / own).toFixed(1)} times less. Wrong values:`);
  console.log('lastro  ', await wrongValues('lastro_target.parcela'));
  console.log('pgloader', await wrongValues('dbo.parcela'));
} finally {
  await source.close();
  await pool.end();
  await stop();
  await rm(home, { recursive: true, force: true });
}
