import { execFile } from 'node:child_process';
import { mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs, promisify } from 'node:util';
import { startConsorcioSource } from '../../sandbox/consorcio/source.ts';
import { startEmbeddedPostgres } from '../../src/platform/postgres/embedded.ts';
import { openPool } from '../../src/platform/postgres/pool.ts';
import { machine } from '../machine.ts';
import { checkout } from '../processes.ts';

// npm run bench -- migrate-freeze [--rows 100000 --runs 5]
// Times a first run, and the freeze of a cutover without and with a transformation of every instalment. One instalment
// in a thousand changes just before each freeze.

const { values } = parseArgs({
  options: {
    rows: { type: 'string', default: '100000' },
    runs: { type: 'string', default: '5' },
  },
});

const transformation = {
  '10-cobranca.sql': `CREATE TABLE IF NOT EXISTS cobranca (
      id bigint PRIMARY KEY, contrato text NOT NULL, vencimento date NOT NULL, centavos bigint NOT NULL, paga boolean NOT NULL);
    TRUNCATE cobranca;
    INSERT INTO cobranca
      SELECT id, grupo || '/' || cota, vencimento, (fundocomum + taxa + reserva + seguro) * 100, pagaem IS NOT NULL FROM parcela`,
  '20-soma.check.sql': `SELECT WHERE (SELECT sum(centavos) FROM cobranca)
    <> (SELECT sum(round((fundocomum + taxa + reserva + seguro) * 100)) FROM parcela)`,
};

const zone = ['--time-zone', 'America/Sao_Paulo'];
const entry = join(checkout, 'src/entry/lastro.ts');
const lastWrites = `'${process.execPath}' '${entry}' sandbox exec source 'UPDATE dbo.Parcela SET Taxa = Taxa + 1 WHERE Id % 1000 = 0'`;

const home = await mkdtemp(join(tmpdir(), 'lastro-bench-'));
const { url, stop } = await startEmbeddedPostgres({ home, durable: false });
const pool = openPool({ url });
const addressOf = (database: string): string =>
  Object.assign(new URL(url), { pathname: `/${database}` }).href;

await pool.query('CREATE DATABASE source');
const source = await startConsorcioSource({
  url: addressOf('source'),
  parcelas: Number(values.rows),
  seed: 1,
});

/** Creates an installation and its target. Each step returns the seconds that it measures. */
const openMigration = async () => {
  const target = 'target';
  const env = {
    ...process.env,
    LASTRO_HOME: join(home, 'installation'),
    DATABASE_URL: undefined,
    MIGRATE_SOURCE: source.url,
    MIGRATE_TARGET: addressOf(target),
  };
  const lastro = (...args: string[]) => promisify(execFile)(process.execPath, [entry, ...args], { env });

  await mkdir(env.LASTRO_HOME);
  await lastro('schema', 'upgrade');

  let plans = 0;
  const planFolder = (): string => join(home, `plan-${plans}`);

  const firstRun = async (): Promise<number> => {
    plans += 1;
    await pool.query(`DROP DATABASE IF EXISTS ${target} WITH (FORCE)`);
    await pool.query(`CREATE DATABASE ${target}`);
    await lastro(
      'migrate',
      'plan',
      '--into',
      planFolder(),
      '--name',
      `run${plans}`,
      '--include',
      'Parcela',
      ...zone,
    );

    const file = join(planFolder(), 'plan.json');
    const accepted = [{ finding: 'case:*', by: 'The benchmark', reason: 'It compares no text.' }];
    await writeFile(file, JSON.stringify({ ...JSON.parse(await readFile(file, 'utf8')), accepted }));

    const began = performance.now();
    await lastro('migrate', 'run', planFolder());
    return (performance.now() - began) / 1_000;
  };

  const freeze = async (): Promise<number> => {
    const rehearsal = ['--rehearse', '--freeze', lastWrites, '--thaw', 'true', '--json'];
    const { stdout } = await lastro('migrate', 'cutover', planFolder(), ...rehearsal);

    const { from, to } = JSON.parse(stdout).certificate.freeze;
    return (Date.parse(to) - Date.parse(from)) / 1_000;
  };

  const freezeWithTransformation = async (): Promise<number> => {
    const folder = join(planFolder(), 'transform');
    await mkdir(folder, { recursive: true });
    for (const [file, sql] of Object.entries(transformation)) {
      await writeFile(join(folder, file), sql);
    }

    return freeze();
  };

  return { 'first run': firstRun, freeze, 'freeze with a transformation': freezeWithTransformation };
};

const median = (all: readonly number[]): number =>
  all.toSorted((one, other) => one - other)[all.length >> 1] ?? 0;

const figureOf = (all: readonly number[], unit: string): string =>
  `${median(all).toFixed(2)} ${unit} (${Math.min(...all).toFixed(2)} to ${Math.max(...all).toFixed(2)})`;

try {
  await source.run('ALTER TABLE dbo.Parcela ENABLE CHANGE_TRACKING');
  await source.pool.query('VACUUM');

  const steps = await openMigration();

  console.log(`${Number(values.rows).toLocaleString('en')} rows; ${machine()}; median of ${values.runs}\n`);
  for (const [name, step] of Object.entries(steps)) {
    const seconds = await Array.fromAsync({ length: Number(values.runs) }, step);
    console.log(`${name.padEnd(30)} ${figureOf(seconds, 's')}`);
  }
} finally {
  await source.close();
  await pool.end();
  await stop();
  await rm(home, { recursive: true, force: true });
}
