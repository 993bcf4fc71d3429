// @module-tag slow
// Guarantee 9: one bad table, file or definition stops only the work that needs it, and is named.
import { readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { configFolderSettings } from '../../src/entry/installation/config-folder.ts';
import { reloadDefinitions } from '../../src/platform/cli/definition-imports.ts';
import { runInFolder } from '../services/builders/in-folder.ts';
import { openLakeProject, salesProject } from '../services/builders/lake-project.ts';
import { testDatabase } from '../services/servers/postgres.ts';

const cpf = '52998224725';
const { pool, url, drop } = await testDatabase();
const secrets = JSON.parse((await runInFolder('.', ['secrets', 'new', '--json'])).stdout);
const project = await openLakeProject(
  {
    ...salesProject,
    'files/pessoas.csv': `cpf,saldo\n${cpf},10\n11144477735,20\n${cpf},trinta\n`,
    'files/lojas.csv': 'id,nome\n1,Centro\n',
  },
  { pool, env: { DATABASE_URL: url, ...secrets, LASTRO_LOG_LEVEL: 'error' } },
);
afterAll(() => Promise.all([project[Symbol.asyncDispose](), drop()]));

const lastro = async (line: string | readonly string[]) => {
  reloadDefinitions();
  const args = typeof line === 'string' ? line.split(' ') : line;
  const { exitCode, stdout, stderr } = await runInFolder(project.config, args, { ...project.settings });
  return { exitCode, stdout, said: stdout + stderr };
};

const succeed = async (line: string | readonly string[]): Promise<string> => {
  const { exitCode, stdout, said } = await lastro(line);
  expect(exitCode, said).toBe(0);
  return stdout;
};

/** Replaces the current metadata file of `alheia.pessoas`, or deletes it. Returns the function that restores it. */
const editMetadata = async (edit: (text: string) => string | null): Promise<() => Promise<void>> => {
  const { rows } = await pool.query<{ location: string }>(
    "SELECT metadata_location AS location FROM iceberg_tables WHERE table_namespace = 'alheia' AND table_name = 'pessoas'",
  );
  const path = fileURLToPath(rows[0]?.location ?? '');
  const text = await readFile(path, 'utf8');

  const edited = edit(text);
  await (edited === null ? rm(path) : writeFile(path, edited));
  return () => writeFile(path, text);
};

const toVersion3 = () => editMetadata((text) => text.replace('"format-version":2', '"format-version":3'));

const addFile = async (path: string, text: string): Promise<() => Promise<void>> => {
  await project.write({ [path]: text });
  return () => rm(join(project.config, path));
};

type BadThing = {
  readonly what: string;
  readonly introduce: () => Promise<() => Promise<void>>;
  /** A command that names it, and the name. */
  readonly named: readonly [line: string, text: RegExp];
  /** The commands below that take in all definitions or tables. They report it, and exit with 1. */
  readonly reportedBy?: readonly string[];
};

const badThings: BadThing[] = [
  {
    what: 'a table of Iceberg version 3',
    introduce: toVersion3,
    named: ['tables', /alheia\.pessoas cannot be read: .*format version 3/],
  },
  {
    what: 'a table with damaged metadata',
    introduce: () => editMetadata((text) => text.slice(0, 100)),
    named: ['table maintain', /alheia\.pessoas cannot be read: .*not valid JSON/],
  },
  {
    what: 'a table without its metadata file',
    introduce: () => editMetadata(() => null),
    named: ['tables', /alheia\.pessoas cannot be read/],
    reportedBy: ['table maintain'],
  },
  {
    what: 'a damaged input file',
    introduce: () => addFile('files/inbox/estornos+0+0000000005.json.gz', 'not gzip {'),
    named: ['quarantine list', /estornos\+0\+0000000005/],
  },
  {
    what: 'a pipeline file that does not load',
    introduce: () => addFile('pipelines/quebrado.ts', 'export default {'),
    named: ['pipeline list', /quebrado\.ts/],
    reportedBy: ['plan'],
  },
  {
    what: 'a SQL file with a syntax error',
    introduce: () => addFile('transforms/gold/quebrada.sql', 'SELEC 1'),
    named: ['transform list', /gold\.quebrada/],
    reportedBy: ['plan'],
  },
];

const healthyCommands: (string | string[])[] = [
  'load files/lojas.csv --table loja.lojas --replace',
  'consolidate files/inbox --table loja.eventos --domains files/domains',
  'pipeline run vendas --refill',
  'pipeline plan vendas',
  'pipeline status vendas',
  'pipeline lineage vendas',
  'transform run gold.painel --rebuild',
  'transform plan gold.painel',
  'transform list',
  'plan',
  'tables',
  'table silver.vendas',
  'table compact loja.eventos',
  'table maintain',
  'policies trino',
  'quarantine summary',
  'retention --apply',
  ['sql', 'SELECT sum(saldo) FROM gold.painel'],
  ['sql', 'SELECT id FROM loja.lojas', '--into', 'loja.copia', '--replace'],
  ['table', 'delete', 'loja.lojas', '--where', 'id = 1', '--force'],
  'table drop loja.copia --yes',
];

beforeAll(async () => {
  await project.build();
  await succeed('load files/pessoas.csv --table alheia.pessoas --personal cpf:delete --type saldo=long');
  await succeed(['sql', 'SELECT cpf, saldo FROM alheia.pessoas', '--into', 'alheia.saldos']);
});

describe.each(badThings)('beside $what', ({ introduce, named: [naming, name], reportedBy = [] }) => {
  beforeAll(introduce);

  it(`each data command works on the healthy tables, and \`${naming}\` names it`, async () => {
    const failures: string[] = [];
    for (const line of healthyCommands) {
      const { exitCode, said } = await lastro(line);
      const expected = reportedBy.includes(String(line)) ? 1 : 0;
      if (exitCode !== expected || said.includes('unexpected failure'))
        failures.push(`${line}: ${exitCode} ${said}`);
    }

    expect(failures).toEqual([]);
    expect((await lastro(naming)).said).toMatch(name);
  });
});

describe('a table that cannot be read', () => {
  beforeAll(async () => void (await toVersion3()));

  it('fails a query with its name and version', async () => {
    expect(await lastro(['sql', 'FROM alheia.pessoas'])).toMatchObject({
      exitCode: 1,
      said: expect.stringMatching(/^lastro: table alheia\.pessoas cannot be read: .*format version 3/),
    });
  });

  it('closes the tables that are derived from it, whose masks are now unknown', async () => {
    const explained = await succeed('access explain --table alheia.saldos');

    expect(explained).toContain('its source alheia.pessoas cannot be read');
  });

  it('does not fail a pass, which names it', { timeout: 300_000 }, async () => {
    // The pass's child processes inherit this process's environment.
    for (const [name, value] of Object.entries({
      ...project.settings,
      ...(await configFolderSettings(project.settings)),
    }))
      vi.stubEnv(name, value);
    onTestFinished(() => void vi.unstubAllEnvs());

    const { exitCode, said } = await lastro('worker --role data --once');

    expect(exitCode, said).toBe(0);
    expect(said).toContain('table alheia.pessoas cannot be read');
  });

  it('is reported as not searched by an erasure', async () => {
    const { exitCode, stdout, said } = await lastro(`erase ${cpf} --reference pedido-1 --json`);

    expect(exitCode, said).toBe(1);
    const { toDo } = JSON.parse(stdout || expect.unreachable(said));
    expect(toDo).toContainEqual(expect.objectContaining({ place: 'alheia.saldos' }));
    expect(toDo).toContainEqual({
      place: 'alheia.pessoas',
      text: expect.stringContaining('not searched'),
    });
  });

  it("is reported as not searched in a person's report", async () => {
    const { exitCode, stdout, said } = await lastro(`report subject ${cpf} --purpose pedido-2`);

    expect(exitCode, said).toBe(1);
    expect(JSON.parse(stdout).unreadable).toEqual([
      { table: 'alheia.pessoas', problem: expect.stringContaining('format version 3') },
    ]);
  });

  it('is removed from the catalog by `table drop`, which deletes none of its files', async () => {
    expect(await lastro('table drop alheia.pessoas --yes')).toMatchObject({ exitCode: 1 });
    const { metadataLocation } = JSON.parse(await succeed('table drop alheia.pessoas --yes --force --json'));
    await succeed('table maintain');

    expect(await succeed('tables')).not.toContain('alheia.pessoas');
    expect(await readFile(fileURLToPath(metadataLocation), 'utf8')).toContain('"format-version":3');
  });
});
