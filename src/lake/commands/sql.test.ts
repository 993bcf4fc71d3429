// @module-tag slow
import { mkdir, mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { Pool } from 'pg';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { runCommand } from '../../../test/services/builders/command-line.ts';
import { addSqlCommand } from './sql.ts';

let folder: string;

beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'lastro-sql-'));
});
afterEach(() => rm(folder, { recursive: true }));

// Queries over files need no database, so the pool never connects.
const sql = (...args: string[]) =>
  runCommand(addSqlCommand, ['sql', ...args], {
    pool: new Pool(),
    env: { LASTRO_HOME: join(folder, 'home') },
  });

describe('lastro sql --output', () => {
  it('keeps an existing --output file if the query fails', async () => {
    const file = join(folder, 'x.csv');
    await writeFile(file, 'n\n1\n2\n');
    await expect(sql('--output', file, `SELECT nada FROM '${file}'`)).rejects.toThrow(/nada/);
    expect(await readFile(file, 'utf8')).toBe('n\n1\n2\n');
    expect((await readdir(folder)).filter((name) => name !== 'home')).toEqual(['x.csv']);
  });

  it('--output can overwrite the file that the query reads', async () => {
    const file = join(folder, 'x.csv');
    await writeFile(file, 'n\n1\n2\n');
    await sql('--output', file, `SELECT n * 10 AS n FROM '${file}'`);
    expect(await readFile(file, 'utf8')).toBe('n\n10\n20\n');
  });

  it.each(['csv', 'ndjson', 'parquet'])('writes the first --max-rows rows to a .%s file', async (format) => {
    const file = join(folder, `x.${format}`);
    const query = 'SELECT range AS n FROM range(300000) ORDER BY n DESC; -- descending';
    const { stderr } = await sql('--output', file, '--max-rows', '2', query);
    expect(stderr).toMatch(/^2 rows, \d+ bytes written to .*, truncated; use --max-rows for more\n$/);
    expect(await rows(`FROM '${file}'`)).toEqual([[299_999], [299_998]]);
    expect((await sql('--output', file, '--max-rows', '1', 'SELECT 1 AS n')).stderr).not.toContain(
      'truncated',
    );
  });

  it('keeps nested types in a Parquet file with --max-rows', async () => {
    const file = join(folder, 'x.parquet');
    await sql('--output', file, '--max-rows', '1', 'SELECT [range] AS list FROM range(3)');
    expect(await rows(`SELECT typeof(list) FROM '${file}'`)).toEqual([['BIGINT[]']]);
  });

  it('applies --max-rows to --format parquet', async () => {
    const { stderr } = await sql('--format', 'parquet', '--max-rows', '2', 'FROM range(3)');
    expect(stderr).toBe('(2 rows, truncated; use --max-rows for more)\n');
  });

  it('`lastro sql --output` without a query fails when standard input is a terminal', async () => {
    const running = runCommand(
      (program, context) =>
        addSqlCommand(program, { ...context, stdin: Object.assign(context.stdin, { isTTY: true }) }),
      ['sql', '--output', join(folder, 'x.csv')],
      { pool: new Pool(), env: { LASTRO_HOME: join(folder, 'home') } },
    );
    await expect(running).rejects.toThrow('--output: expected a query');
  });
});

const fixtures = fileURLToPath(new URL('../../../test/fixtures/files/', import.meta.url));

const rows = async (query: string, ...args: string[]): Promise<unknown[][]> =>
  (JSON.parse((await sql('--json', query, ...args)).stdout) as object[]).map(Object.values);

describe('lastro sql over files', () => {
  it.each([
    ['uma-coluna.csv', '*', [['Padaria Sol'], ['Oficina Lua'], ['Silva; Souza']]],
    ['cerquilha.csv', 'parcela', [['#1'], ['#2'], ['3'], ['4']]],
    [
      'milhar-e-ano-curto.csv',
      'valor, vencimento',
      [
        [1500, '2026-03-05'],
        [25000, '2026-11-20'],
        [980, '2027-01-10'],
      ],
    ],
    ['conta-contabil.csv', 'conta', [['01.02.03'], ['11.01.02']]],
    ['virgula-decimal.csv', 'max(valor)', [['12500.00']]],
    ['windows-1252.csv', '*', [['Açougue Irmãos', 'São Paulo']]],
    ['texto-unicode.csv', '*', [['Açougue Irmãos', 'São Paulo']]],
    ['../planilha/aba-oculta.xlsx', 'contrato', [['DEZ-1']]],
  ])(
    "`lastro sql` detects a CSV or Excel file's encoding, layout and number and date formats, and returns its values intact: %s",
    async (name, columns, expected) => {
      expect(await rows(`SELECT ${columns} FROM '${fixtures}sql/${name}'`)).toEqual(expected);
    },
  );

  it('rejects a row with too many cells, and names its line', async () => {
    await expect(sql(`FROM read_csv('${fixtures}sql/virgula-no-nome.csv')`)).rejects.toThrow(
      /line 4: expected 3 cells, found 4/,
    );
  });

  it('reads a query in Windows-1252', async () => {
    const stdin = await readFile(`${fixtures}sql/consulta-windows-1252.sql`);
    const { stdout } = await runCommand(addSqlCommand, ['sql', '--json'], {
      pool: new Pool(),
      env: { LASTRO_HOME: folder },
      stdin,
    });
    expect(JSON.parse(stdout)).toEqual([{ n: 1 }]);
  });

  it('reads a comma-separated file with point decimals as DuckDB does', async () => {
    const file = join(folder, 'taxas.csv');
    await writeFile(
      file,
      'Dia,Taxa,n,ok,quando\n2026-03-05,5.077,1,true,2026-03-05 10:00:00\n2026-03-06,5.101,,false,\n',
    );
    const own = await sql('--json', `SELECT 'ação' AS a, taxas.* FROM '${file}'`);
    expect(own.stdout).toBe(
      (await sql('--json', `SELECT 'ação' AS a, * FROM read_csv('${file}', header = true)`)).stdout,
    );
    expect(own.stderr).toContain('utf-8, separator ",", header on line 1');
  });

  it('`lastro sql` skips its own format detection if read_csv has explicit options, and lets read_csv use the Windows-1252 encoding', async () => {
    expect(
      await rows(`SELECT valor FROM read_csv('${fixtures}sql/milhar-e-ano-curto.csv', delim = ';') LIMIT 1`),
    ).toEqual([[1.5]]);
    expect(
      await rows(`SELECT cidade FROM read_csv('${fixtures}sql/windows-1252.csv', encoding = 'windows-1252')`),
    ).toEqual([['São Paulo']]);
  });

  it('suggests --date-order or --decimal for a column whose dates or numbers are ambiguous', async () => {
    const file = join(folder, 'x.tsv');
    await writeFile(file, 'day\tamount\n01/02/2026\t25.000\n');
    await expect(sql(`FROM '${file}'`)).rejects.toThrow(
      /line 2: "01\/02\/2026" in column "day" .* --date-order dmy/,
    );
    await expect(sql(`FROM '${file}'`, '--date-order', 'mdy')).rejects.toThrow(/"25.000" .* --decimal comma/);
    expect(await rows(`FROM '${file}'`, '--decimal', 'comma')).toEqual([['2026-02-01', 25000]]);
  });

  it('reads money as exact decimals in every format of output, and other fractions as doubles', async () => {
    const file = join(folder, 'amounts.csv');
    await writeFile(file, 'valor,peso\n0.1,0.5\n0.2,1.25\n');
    const query = `SELECT sum(valor) AS valor, sum(peso) AS peso FROM '${file}'`;

    expect(await rows(query)).toEqual([['0.30', 1.75]]);
    expect((await sql(query, '--csv')).stdout).toContain('0.30,1.75');
  });

  it("combines the files of a glob by column name, detecting each file's format separately", async () => {
    for (const [year, text] of [
      ['2025', 'id,Valor\n1,10\n'],
      ['2026', 'valor;id\n1.000,50;2\n'],
    ]) {
      await mkdir(join(folder, `ano=${year}`));
      await writeFile(join(folder, `ano=${year}/x.csv`), text ?? '');
    }
    expect(await rows(`SELECT id, valor, ano, filename FROM '${folder}/*/x.csv' ORDER BY id`)).toEqual([
      [1, '10.00', 2025, `${folder}/ano=2025/x.csv`],
      [2, '1000.50', 2026, `${folder}/ano=2026/x.csv`],
    ]);
  });
});
