// @module-tag slow
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { type Loading, startLoading } from '../../../test/files/loading.ts';
import { runCommand } from '../../../test/services/builders/command-line.ts';
import { expectedRows, valuesAsText, valuesTableSql } from '../../../test/services/builders/mysql-values.ts';
import {
  type LogicalPostgres,
  startLogicalPostgres,
} from '../../../test/services/servers/logical-postgres.ts';
import { type MariaDb, mariadbMissing, startMariaDb } from '../../../test/services/servers/mariadb.ts';
import { register } from '../cli.ts';
import type { CustomSource } from '../definition/declaration.ts';
import { databaseSource } from './database-source.ts';

const missing = mariadbMissing();
let t: Loading;
let postgres: LogicalPostgres;
let mysql: MariaDb;

beforeAll(async () => {
  [t, postgres] = await Promise.all([startLoading(), startLogicalPostgres()]);
  if (!missing) mysql = await startMariaDb();
}, 120_000);
afterAll(() => Promise.all([t.close(), postgres.close(), mysql?.close()]));

const env = () => ({ LASTRO_HOME: t.home, ERP_URL: postgres.url, LOJA_URL: mysql?.url });

/** Runs `lastro pipeline …`, and returns its output, followed by its error if it failed. */
const pipeline = async (...args: string[]): Promise<string> => {
  let output = '';
  const recording: typeof register = (program, context) => {
    const write = context.stdout.write.bind(context.stdout) as (...all: unknown[]) => boolean;
    context.stdout.write = (text: unknown, ...rest: unknown[]) => {
      output += String(text);
      return write(text, ...rest);
    };
    register(program, context);
  };
  return runCommand(recording, ['pipeline', ...args], { pool: t.database.pool, env: env() }).then(
    () => output,
    (error: Error) => `${output}FAILED: ${error.message}`,
  );
};

const create = (name: string, url: string, table = name): Promise<string> =>
  pipeline('new', name, '--from', url, '--source-table', table, '--folder', t.folder);

const fileOf = (name: string): Promise<string> => readFile(join(t.folder, `${name}.ts`), 'utf8');

/** Reads every page of a source, and returns one field of each record. */
const readAll = async (source: CustomSource, field: string): Promise<unknown[]> => {
  const request = { from: new Date(), to: new Date(), slice: {}, watermark: null, env: env() };
  const values: unknown[] = [];
  let next: string | null = null;
  do {
    const page = await source.read({ ...request, next, signal: AbortSignal.timeout(30_000) });
    const records = JSON.parse(Buffer.from(page.body).toString()) as Record<string, unknown>[];
    values.push(...records.map((record) => record[field]));
    next = page.next;
  } while (next !== null && values.length < 100);
  return values;
};

describe('PostgreSQL', () => {
  it('a proposed pipeline follows its table, and the comparison and a backfill deal with what a cursor misses', async () => {
    await postgres.run(
      `CREATE TABLE contratos (id bigint PRIMARY KEY, valor numeric(14,2), "dataDeVencimento" date, atualizado_em timestamptz NOT NULL);
       COMMENT ON TABLE contratos IS 'Contratos de crédito'; COMMENT ON COLUMN contratos.valor IS 'Em reais';
       INSERT INTO contratos SELECT i, 1000 + i, '2026-01-01', now() - i * interval '1 day' FROM generate_series(1, 100) i`,
    );
    expect(await create('contratos', postgres.url)).toContain('cursor: atualizado_em');
    const file = await fileOf('contratos');
    expect(file).toContain("urlFrom: 'ERP_URL'");
    expect(file).toContain("about: 'Contratos de crédito'");
    expect(file).toContain("valor: { type: 'decimal(14,2)', doc: 'Em reais' }");
    expect(file).toContain("data_de_vencimento: { type: 'date', from: 'dataDeVencimento' }");
    expect(file).not.toContain('postgres://');

    expect(await pipeline('run', 'contratos')).toMatch(/100 new.*quarantined\n$/);
    expect(await pipeline('compare', 'contratos')).toMatch(
      /equals its source.*rows +100 +100.*valor +105050.00 +105050.00\n$/s,
    );

    await postgres.run(
      `UPDATE contratos SET valor = 0, atualizado_em = now() WHERE id = 5; UPDATE contratos SET valor = 1 WHERE id = 6;
       DELETE FROM contratos WHERE id IN (7, 8); INSERT INTO contratos VALUES (101, 1, NULL, '2020-01-01')`,
    );
    expect((await pipeline('compare', 'contratos')).split('\n').slice(4)).toEqual([
      '  1 row only at the source: id 101',
      '  2 rows only in silver: id 7, 8',
      '  1 row with other values in valor: id 6',
      '  1 row changed since the last run: id 5',
      '  to correct silver: lastro pipeline backfill contratos --remove-missing',
      'FAILED: contratos: differences in 5 rows',
    ]);

    const reported = await pipeline('backfill', 'contratos');
    expect(reported).toContain('2 rows no longer at the source: id 7, 8');
    expect(reported).toContain(
      'check "source" failed: expected no row that differs from the source, found 2 rows',
    );
    expect(await pipeline('status', 'contratos')).toContain('WARNING: check "source" failed');

    expect(await pipeline('backfill', 'contratos', '--remove-missing')).toContain('now removed: id 7, 8');
    expect(await pipeline('status', 'contratos')).not.toContain('WARNING');
    await pipeline('run', 'contratos', '--rebuild');
    expect(await pipeline('compare', 'contratos')).toContain('equals its source');
    expect(
      await t.rows("SELECT id::INT FROM silver.contratos_historico WHERE motivo = 'removida' ORDER BY 1"),
    ).toEqual([[7], [8]]);
  });

  it('the scheduled check repeats after its period, and ignores rows that the next run will load', async () => {
    const runChecks = async (): Promise<string> => {
      await t.database.pool.query("UPDATE pipeline_checks SET checked_at = checked_at - interval '13 hours'");
      return pipeline('run', 'contratos', '--layer', 'gold');
    };
    await postgres.run(
      'DELETE FROM contratos WHERE id = 9; UPDATE contratos SET valor = 7, atualizado_em = now() WHERE id < 4',
    );

    expect(await runChecks()).not.toContain('check');
    expect(await runChecks()).toMatch(/check "source" failed.* found 1 row/);
  });

  it('a table that starts empty, or has no time of change, is followed too', async () => {
    await postgres.run(
      `CREATE TABLE vazia (id int PRIMARY KEY, updated_at timestamp NOT NULL);
       CREATE TABLE agencias (codigo char(4) PRIMARY KEY, taxa numeric); INSERT INTO agencias VALUES ('0001', 1/3.0), ('0002', 2), ('0003', 3)`,
    );
    await create('vazia', postgres.url);
    expect(await create('agencias', postgres.url)).toContain('no cursor');
    expect(await pipeline('run', 'vazia', 'agencias')).not.toContain('FAILED');

    await postgres.run(
      "INSERT INTO vazia VALUES (1, '2020-01-01'); DELETE FROM agencias WHERE codigo = '0002'",
    );
    await pipeline('run', 'vazia', 'agencias', '--refill');
    for (const name of ['vazia', 'agencias'])
      expect(await pipeline('compare', name)).toContain('equals its source');

    const paged = databaseSource({ urlFrom: 'ERP_URL', table: 'agencias', pageRows: 1 });
    expect(await readAll(paged, 'codigo')).toEqual(['0001', '0003']);
  });

  it('a backfill of days before the first window reads the table and leaves no hole', async () => {
    await postgres.run(
      `CREATE TABLE filmes (id int PRIMARY KEY, length int, nota text, updated_at timestamp NOT NULL);
       INSERT INTO filmes VALUES (1, 90, NULL, '2020-01-01'), (2, 80, NULL, '2021-01-01')`,
    );
    await create('filmes', postgres.url);
    await pipeline('run', 'filmes');
    await postgres.run('UPDATE filmes SET length = 91 WHERE id = 1');

    expect(await pipeline('backfill', 'filmes', '--from', '2020-01-01', '--to', '2020-01-02')).toContain(
      '1 restated',
    );
    expect(await pipeline('status', 'filmes', '--check')).toMatch(/^(?!.*FAILED).* 0 holes/s);
  });

  it('the comparison and its check name a column that the source has lost, until the definition ignores it', async () => {
    await postgres.run('ALTER TABLE filmes RENAME length TO duration');

    expect(await pipeline('backfill', 'filmes', '--from', '2020-01-01')).toMatch(
      /check "source".*no longer has the column length;/,
    );
    expect(await pipeline('compare', 'filmes')).toMatch(/differs.*FAILED.*no longer has the column length;/s);

    const edited = (await fileOf('filmes'))
      .replace(/ length: .*/, '')
      .replace('key: [', "ignore: ['length'], key: [");
    await writeFile(join(t.folder, 'filmes.ts'), edited);
    await pipeline('run', 'filmes');
    expect(await pipeline('compare', 'filmes')).toContain('equals its source');
  });

  it('`new` explains a missing table, key or option without showing the password', async () => {
    await postgres.run('CREATE TABLE sem_chave (a int)');
    expect(await create('x', postgres.url, 'sem_chave')).toMatch(
      /cannot read postgres:\/\/[^@]+ has no primary key.* load URL --source-table public\.sem_chave /,
    );
    expect(await create('x', postgres.url, 'nada')).toContain('does not exist');
    expect(await pipeline('new', 'x', '--from', postgres.url)).toContain('--source-table');
    expect(await pipeline('new', 'x', '--from', 'oracle://a:segredo@db/x')).toMatch(/found oracle:\/\/$/);
  });
});

describe('MySQL', () => {
  beforeEach(({ skip }) => skip(missing !== undefined, missing));

  it('a proposed pipeline has the exact values of its table', async () => {
    await mysql.run(
      `${valuesTableSql}; ALTER TABLE valores ADD carimbo timestamp NOT NULL DEFAULT current_timestamp ON UPDATE current_timestamp`,
    );
    expect(await create('valores', mysql.url)).toContain('cursor: carimbo');
    expect(await fileOf('valores')).toMatch(/^(?!.*secreta).*Valores difíceis.*LOJA_URL.*Saldo devedor/s);

    expect(await pipeline('run', 'valores')).toContain('2 new, 0 restated, 0 removed, 0 quarantined');
    expect(await t.rows(`SELECT ${valuesAsText} FROM silver.valores ORDER BY id`)).toEqual(expectedRows);
    expect(await pipeline('compare', 'valores')).toContain('equals its source');
  });

  it.each([
    ['bigint unsigned', '18446744073709551613, 18446744073709551614, 18446744073709551615'],
    ["enum('z','m','a')", "'z', 'm', 'a'"],
    ['binary(2)', "x'0027', x'5c00', x'ff01'"],
    ['varchar(9) CHARACTER SET latin1', "'a\\\\', 'Ç''', 'z'"],
    ['datetime(6)', "'0000-00-00', '2024-01-01 00:00:00.000001', '2024-01-01 00:00:00.000002'"],
  ])('pages by a key of type %s without losing or repeating a row', async (type, values) => {
    const rows = values
      .split(', ')
      .flatMap((value, at) => [`(${value}, ${2 * at})`, `(${value}, ${2 * at + 1})`]);
    await mysql.run(
      `SET sql_mode = ''; CREATE OR REPLACE TABLE chaves (k ${type}, n int, PRIMARY KEY (k, n)); INSERT INTO chaves VALUES ${rows}`,
    );
    const source = databaseSource({ urlFrom: 'LOJA_URL', table: 'chaves', pageRows: 1 });
    expect(await readAll(source, 'n')).toEqual(['0', '1', '2', '3', '4', '5']);
  });
});
