// @module-tag slow
// @module-tag extended
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { expectedRows, valuesAsText, valuesTableSql } from '../../../test/services/builders/mysql-values.ts';
import {
  type Sources,
  sourceMissing,
  startSources,
} from '../../../test/services/builders/source-databases.ts';
import type { CustomSource } from '../definition/declaration.ts';
import { databaseSource } from './database-source.ts';

let t: Sources;
beforeAll(async () => {
  t = await startSources();
});
afterAll(() => t.close());

/** Reads every page of a source, and returns one field of each record. */
const readAll = async (source: CustomSource, field: string): Promise<unknown[]> => {
  const request = { from: new Date(), to: new Date(), slice: {}, watermark: null, env: t.env };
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

const edit = async (name: string, before: string | RegExp, after: string): Promise<void> =>
  writeFile(join(t.folder, `${name}.ts`), (await t.definition(name)).replace(before, after));

it.for([
  ['postgres', 'by cursor', 'atualizado_em'],
  ['mysql', 'whole', 'nascimento'],
] as const)(
  'a renamed column of a %s table read %s stops the run, until its remedy is applied',
  async ([kind, , time], { skip }) => {
    skip(sourceMissing[kind] !== undefined, sourceMissing[kind]);
    const name = `clientes${kind}`;
    const stored = () => t.rows(`SELECT id, cpf FROM silver.${name} ORDER BY id`);
    await t[
      kind
    ].run(`CREATE TABLE ${name} (id int PRIMARY KEY, cpf text, ${time} ${kind === 'mysql' ? 'date' : 'timestamp'} NOT NULL);
    INSERT INTO ${name} VALUES (1, '52998224725', '2020-01-01')`);
    await t.propose(name, t[kind].url);
    await edit(name, 'silver: {', "personal: { cpf: { shown: 'masked', erase: 'delete' } }, silver: {");
    await t.pipeline('run', name);

    await t[
      kind
    ].run(`ALTER TABLE ${name} RENAME COLUMN cpf TO documento; ALTER TABLE ${name} RENAME COLUMN id TO codigo;
    INSERT INTO ${name} VALUES (2, '11144477735', '2021-01-01')`);
    const stopped = await t.pipeline('run', name, '--refill');
    expect(stopped).toMatch(/renamed id to codigo, cpf to documento/);
    expect(await stored()).toEqual([[1, '52998224725']]);

    await edit(name, 'urlFrom:', `${/readAs: \{.*?\}/.exec(stopped)}, urlFrom:`);
    expect(await t.pipeline('run', name, '--refill')).toContain('1 new, 0 restated');
    expect(await stored()).toEqual([
      [1, '52998224725'],
      [2, '11144477735'],
    ]);
    expect(String(await t.rows(`SELECT decode(corpo) FROM bronze.${name}`))).not.toContain('documento');
  },
);

describe('a MySQL column in the position of another, with its type', () => {
  beforeEach(({ skip }) => skip(sourceMissing.mysql !== undefined, sourceMissing.mysql));
  const replace = 'ALTER TABLE $t DROP fax, ADD site text';

  /** Reads a table in pages of one row, changes it, and returns the output of the next run. */
  const runAfter = async (
    name: string,
    { change = replace, fax = "'3333'", personal = '' },
  ): Promise<string> => {
    await t.mysql.run(`CREATE TABLE ${name} (id binary(1) PRIMARY KEY, fax text);
      INSERT INTO ${name} VALUES (0x01, ${fax}), (0x02, NULL), (0xf0, ${fax})`);
    await t.propose(name, t.mysql.url);
    await edit(name, 'silver: {', `${personal} silver: {`);
    await edit(name, 'urlFrom:', 'pageRows: 1, urlFrom:');
    await t.pipeline('run', name);

    await t.mysql.run(`${change.replaceAll('$t', name)}; INSERT INTO ${name} VALUES (0xf1, 'c.example')`);
    return t.pipeline('run', name, '--refill');
  };

  it('is a new one if it is null wherever the old one had a value', async () => {
    await runAfter('trocada', { change: `${replace}; UPDATE $t SET site = 'b.example' WHERE id = 0x02` });

    expect(await t.rows('SELECT fax, site FROM silver.trocada ORDER BY id')).toEqual([
      [null, null],
      [null, 'b.example'],
      [null, null],
      [null, 'c.example'],
    ]);
  });

  it.each([
    [
      'one old value remains',
      'renomeada',
      { change: 'ALTER TABLE $t RENAME COLUMN fax TO site; UPDATE $t SET site = NULL WHERE id = 0x01' },
    ],
    ['the old one had no values', 'nula', { fax: 'NULL' }],
    [
      'the rows with values are gone',
      'apagada',
      { change: `DELETE FROM $t WHERE fax IS NOT NULL; ${replace}` },
    ],
    ['the old one is personal', 'pessoal', { personal: "personal: { fax: { shown: 'masked' } }," }],
  ])('stops the run before anything is stored if %s', async (_, name, options) => {
    expect(await runAfter(name, options)).toContain('may have renamed fax to site');
    expect(String(await t.rows(`SELECT decode(corpo) FROM bronze.${name}`))).not.toContain('site');
  });
});

describe('PostgreSQL', () => {
  beforeEach(({ skip }) => skip(sourceMissing.postgres !== undefined, sourceMissing.postgres));

  it('a first read sees one snapshot and counts its rows, and a later read sees each page anew', async () => {
    await t.postgres.run(
      `CREATE TABLE fixa (id int PRIMARY KEY, n int NOT NULL); INSERT INTO fixa VALUES (1, 1), (2, 2), (3, 3)`,
    );
    const source = databaseSource({ urlFrom: 'FIXA', table: 'fixa', cursor: 'n', overlap: '9', pageRows: 2 });

    const readAround = async (watermark: string | null, change: string) => {
      await using scope = new AsyncDisposableStack();
      const [env, signal] = [{ FIXA: t.postgres.url }, AbortSignal.timeout(60_000)];
      const request = { from: new Date(), to: new Date(), slice: {}, watermark, env, scope, signal };
      const first = await source.read({ ...request, next: null });
      await t.postgres.run(change);
      const { body, snapshotRows } = await source.read({ ...request, next: first.next });
      return [JSON.parse(Buffer.from(body).toString()), snapshotRows];
    };

    expect(await readAround(null, 'UPDATE fixa SET n = 4 WHERE id = 3')).toEqual([[{ id: '3', n: '3' }], 3]);
    expect(await readAround('3', 'UPDATE fixa SET n = 5 WHERE id = 3')).toEqual([
      [{ id: '3', n: '5' }],
      undefined,
    ]);
  });

  it.each([
    ['contada', "'2020-01-02'", 'as many rows as the source'],
    ['comparada', "'infinity'", 'no row that differs from the source'],
  ])('a first run compares the values only if the counts differ: %s', async (name, day, expected) => {
    await t.postgres.run(`CREATE TABLE ${name} (id int PRIMARY KEY, dia date, atualizado_em timestamp NOT NULL DEFAULT '2020-01-01');
      INSERT INTO ${name} SELECT generate_series(1, 50), '2020-01-01'`);
    await t.propose(name, t.postgres.url);
    await t.postgres.run(`INSERT INTO ${name} VALUES (51, ${day})`);
    await t.pipeline('run', name);

    const checked = await t.rows(
      `SELECT DISTINCT esperado FROM qualidade.resultados WHERE tabela = 'silver.${name}'`,
    );
    expect(checked).toEqual([[expected]]);
  });

  it('does not take a column of a recreated table for the renamed one in its position', async () => {
    await t.postgres.run(
      "CREATE TABLE lojas (id int PRIMARY KEY, fax text); INSERT INTO lojas VALUES (1, 'x')",
    );
    await t.propose('lojas', t.postgres.url);
    await t.pipeline('run', 'lojas');

    await t.postgres.run(`DROP TABLE lojas; CREATE TABLE lojas (id int PRIMARY KEY, ativa boolean);
      INSERT INTO lojas VALUES (1, true)`);

    expect(await t.pipeline('run', 'lojas', '--refill')).toContain("silver.discontinued: ['fax']");
    await edit('lojas', 'silver: {', "silver: { discontinued: ['fax'],");
    await t.pipeline('run', 'lojas', '--refill');
    expect(await t.rows('SELECT id, fax, ativa FROM silver.lojas')).toEqual([[1, 'x', true]]);
  });

  it('a proposed pipeline follows its table, and the comparison and a backfill deal with what a cursor misses', async () => {
    await t.postgres.run(
      `CREATE TABLE contratos (id bigint PRIMARY KEY, valor numeric(14,2), "dataDeVencimento" date, atualizado_em timestamptz NOT NULL);
       COMMENT ON TABLE contratos IS 'Contratos de crédito'; COMMENT ON COLUMN contratos.valor IS 'Em reais';
       INSERT INTO contratos SELECT i, 1000 + i, '2026-01-01', now() - i * interval '1 day' FROM generate_series(1, 100) i`,
    );
    expect(await t.propose('contratos', t.postgres.url)).toContain('cursor: atualizado_em');
    const file = await t.definition('contratos');
    expect(file).toContain("urlFrom: 'ERP_URL'");
    expect(file).toContain("about: 'Contratos de crédito'");
    expect(file).toContain("valor: { type: 'decimal(14,2)', doc: 'Em reais' }");
    expect(file).toContain("data_de_vencimento: { type: 'date', from: 'dataDeVencimento' }");
    expect(file).not.toContain('postgres://');

    expect(await t.pipeline('run', 'contratos')).toMatch(/100 new.*quarantined\n$/);
    expect(await t.pipeline('compare', 'contratos')).toMatch(
      /equals its source.*rows +100 +100.*valor +105050.00 +105050.00\n$/s,
    );

    await t.postgres.run(
      `UPDATE contratos SET valor = 0, atualizado_em = now() WHERE id = 5; UPDATE contratos SET valor = 1 WHERE id = 6;
       DELETE FROM contratos WHERE id IN (7, 8); INSERT INTO contratos VALUES (101, 1, NULL, '2020-01-01')`,
    );
    expect((await t.pipeline('compare', 'contratos')).split('\n').slice(4)).toEqual([
      '  1 row only at the source: id 101',
      '  2 rows only in silver: id 7, 8',
      '  1 row with other values in valor: id 6',
      '  1 row changed since the last run: id 5',
      '  to correct silver: lastro pipeline backfill contratos --remove-missing',
      'FAILED: contratos: differences in 5 rows',
    ]);

    const reported = await t.pipeline('backfill', 'contratos');
    expect(reported).toContain('2 rows no longer at the source: id 7, 8');
    expect(reported).toContain(
      'check "source" failed: expected no row that differs from the source, found 2 rows',
    );
    expect(await t.pipeline('status', 'contratos')).toContain('WARNING: check "source" failed');

    expect(await t.pipeline('backfill', 'contratos', '--remove-missing')).toContain('now removed: id 7, 8');
    expect(await t.pipeline('status', 'contratos')).not.toContain('WARNING');
    await t.pipeline('run', 'contratos', '--rebuild');
    expect(await t.pipeline('compare', 'contratos')).toContain('equals its source');
    expect(
      await t.rows("SELECT id::INT FROM silver.contratos_historico WHERE motivo = 'removida' ORDER BY 1"),
    ).toEqual([[7], [8]]);
  });

  it('the scheduled check repeats after its period, and ignores rows that the next run will load', async () => {
    const runChecks = async (): Promise<string> => {
      await t.database.pool.query("UPDATE pipeline_checks SET checked_at = checked_at - interval '13 hours'");
      return t.pipeline('run', 'contratos', '--layer', 'gold');
    };
    await t.postgres.run(
      'DELETE FROM contratos WHERE id = 9; UPDATE contratos SET valor = 7, atualizado_em = now() WHERE id < 4',
    );

    expect(await runChecks()).not.toContain('check');
    expect(await runChecks()).toMatch(/check "source" failed.* found 1 row/);
  });

  it('a table that starts empty, or has no time of change, is followed too', async () => {
    await t.postgres.run(
      `CREATE TABLE vazia (id int PRIMARY KEY, updated_at timestamp NOT NULL);
       CREATE TABLE agencias (codigo char(4) PRIMARY KEY, taxa numeric); INSERT INTO agencias VALUES ('0001', 1/3.0), ('0002', 2), ('0003', 3)`,
    );
    await t.propose('vazia', t.postgres.url);
    expect(await t.propose('agencias', t.postgres.url)).toContain('no cursor');
    expect(await t.pipeline('run', 'vazia', 'agencias')).not.toContain('FAILED');

    await t.postgres.run(
      "INSERT INTO vazia VALUES (1, '2020-01-01'); DELETE FROM agencias WHERE codigo = '0002'",
    );
    await t.pipeline('run', 'vazia', 'agencias', '--refill');
    for (const name of ['vazia', 'agencias'])
      expect(await t.pipeline('compare', name)).toContain('equals its source');

    const paged = databaseSource({ urlFrom: 'ERP_URL', table: 'agencias', pageRows: 1 });
    expect(await readAll(paged, 'codigo')).toEqual(['0001', '0003']);
  });

  it('a backfill of days before the first window reads the table and leaves no hole', async () => {
    await t.postgres.run(
      `CREATE TABLE filmes (id int PRIMARY KEY, length int, nota text, updated_at timestamp NOT NULL);
       INSERT INTO filmes VALUES (1, 90, NULL, '2020-01-01'), (2, 80, NULL, '2021-01-01')`,
    );
    await t.propose('filmes', t.postgres.url);
    await t.pipeline('run', 'filmes');
    await t.postgres.run('UPDATE filmes SET length = 91 WHERE id = 1');

    expect(await t.pipeline('backfill', 'filmes', '--from', '2020-01-01', '--to', '2020-01-02')).toContain(
      '1 restated',
    );
    expect(await t.pipeline('status', 'filmes', '--check')).toMatch(/^(?!.*FAILED).* 0 holes/s);
  });

  it('a backfill and the comparison name a column that the source has lost, until the definition ignores it', async () => {
    await t.postgres.run('ALTER TABLE filmes DROP length, ADD duration int');

    expect(await t.pipeline('backfill', 'filmes', '--from', '2020-01-01')).toContain('no value for length');
    expect(await t.pipeline('compare', 'filmes')).toMatch(
      /differs.*FAILED.*no longer has the column length;/s,
    );

    const edited = (await t.definition('filmes'))
      .replace(/ length: .*/, '')
      .replace('key: [', "ignore: ['length'], key: [");
    await writeFile(join(t.folder, 'filmes.ts'), edited);
    await t.pipeline('run', 'filmes');
    expect(await t.pipeline('compare', 'filmes')).toContain('equals its source');
  });

  it('a value that outgrows its column leaves the run incomplete, and a passing comparison ends the alert', async () => {
    await t.postgres.run(`CREATE TABLE taxas (id int PRIMARY KEY, taxa numeric(12,2));
      INSERT INTO taxas SELECT i, 1 FROM generate_series(1, 30) i`);
    await t.propose('taxas', t.postgres.url);
    await t.pipeline('run', 'taxas');

    await t.postgres.run(
      'ALTER TABLE taxas ALTER taxa TYPE numeric(14,4); UPDATE taxas SET taxa = 1.2345 WHERE id = 1',
    );
    await edit('taxas', 'silver: {', "checks: [{ kind: 'source' }], silver: {");
    const [{ outcome, incomplete }] = JSON.parse(await t.pipeline('run', 'taxas', '--refill', '--json'));
    expect([outcome, ...incomplete]).toEqual(['incomplete', expect.stringContaining('keeps its old values')]);
    expect(await t.rows('SELECT taxa FROM silver.taxas WHERE id = 1')).toEqual([['1.00']]);

    await edit('taxas', /taxa: \{.*\}/, String(/taxa: \{.*\}/.exec(incomplete[0])));
    await t.pipeline('run', 'taxas');
    expect(await t.pipeline('status', 'taxas')).toContain('check "source" failed');
    expect(await t.pipeline('compare', 'taxas')).toContain('equals its source');
    expect(await t.pipeline('status', 'taxas')).not.toContain('check "source" failed');
  });

  it('the daily comparison removes deleted rows unless they are most, and a future cursor hides no change', async () => {
    const count = async (name: string) => String(await t.rows(`SELECT count(*) FROM silver.${name}`));
    for (const [name, deleted, kept] of [
      ['poucas', 2, '10'],
      ['muitas', 8, '12'],
    ] as const) {
      await t.postgres.run(`CREATE TABLE ${name} (id int PRIMARY KEY, atualizado_em timestamptz NOT NULL);
        INSERT INTO ${name} SELECT i, '2020-01-01' FROM generate_series(1, 10) i; INSERT INTO ${name} VALUES (11, '2999-01-01')`);
      await t.propose(name, t.postgres.url);
      await t.pipeline('run', name);

      await t.postgres.run(
        `INSERT INTO ${name} VALUES (12, '2021-01-01'); DELETE FROM ${name} WHERE id <= ${deleted}`,
      );
      await t.database.pool.query("UPDATE pipeline_checks SET checked_at = checked_at - interval '2 days'");
      await t.pipeline('run', name, '--refill');
      expect(await count(name)).toBe(kept);
    }
  });

  it('`new` explains a missing table, key or option without showing the password', async () => {
    await t.postgres.run('CREATE TABLE sem_chave (a int)');
    expect(await t.propose('x', t.postgres.url, 'sem_chave')).toMatch(
      /cannot read postgres:\/\/[^@]+ has no primary key.* load URL --source-table public\.sem_chave /,
    );
    expect(await t.propose('x', t.postgres.url, 'nada')).toContain('does not exist');
    expect(await t.pipeline('new', 'x', '--from', t.postgres.url)).toContain('--source-table');
    expect(await t.pipeline('new', 'x', '--from', 'oracle://a:segredo@db/x')).toMatch(/found oracle:\/\/$/);
  });
});

describe('MySQL', () => {
  beforeEach(({ skip }) => skip(sourceMissing.mysql !== undefined, sourceMissing.mysql));

  it('a proposed pipeline has the exact values of its table', async () => {
    await t.mysql.run(
      `${valuesTableSql}; ALTER TABLE valores ADD carimbo timestamp NOT NULL DEFAULT current_timestamp ON UPDATE current_timestamp`,
    );
    expect(await t.propose('valores', t.mysql.url)).toContain('cursor: carimbo');
    expect(await t.definition('valores')).toMatch(
      /^(?!.*secreta).*Valores difíceis.*LOJA_URL.*Saldo devedor/s,
    );

    expect(await t.pipeline('run', 'valores')).toContain('2 new, 0 restated, 0 removed, 0 quarantined');
    expect(await t.rows(`SELECT ${valuesAsText} FROM silver.valores ORDER BY id`)).toEqual(expectedRows);
    expect(await t.pipeline('compare', 'valores')).toContain('equals its source');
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
    await t.mysql.run(
      `SET sql_mode = ''; DROP TABLE IF EXISTS chaves; CREATE TABLE chaves (k ${type}, n int, PRIMARY KEY (k, n)); INSERT INTO chaves VALUES ${rows}`,
    );
    const source = databaseSource({ urlFrom: 'LOJA_URL', table: 'chaves', pageRows: 1 });
    expect(await readAll(source, 'n')).toEqual(['0', '1', '2', '3', '4', '5']);
  });
});
