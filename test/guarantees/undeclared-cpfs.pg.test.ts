// @module-tag slow
// Nobody declares a personal column here. An area's token must still read no CPF, wherever the data goes.
import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { type Random, random } from '../../sandbox/random.ts';
import { checkPersonalData } from '../../src/entry/doctor/privacy-checks.ts';
import { openDuckDbEngine } from '../../src/lake/engines/duckdb.ts';
import { openFileCache } from '../../src/lake/file-cache.ts';
import { masksProperty } from '../../src/lake/iceberg/remembered-masks.ts';
import { configuredPolicies, setProperties } from '../../src/lake/lake.ts';
import { guardTables } from '../../src/lake/policies/guard-tables.ts';
import { QueryError } from '../../src/lake/query/engine.ts';
import { parseConfig } from '../../src/platform/config.ts';
import { dotted } from '../erasure/erasure-desk.ts';
import { openReturnsSite, type ReturnsSite } from '../erasure/returns-site.ts';
import { cnpjNumber, cpfNumber } from '../services/builders/document-numbers.ts';
import { times } from '../services/runner/times.ts';
import { openBiDatabase } from '../services/servers/bi-database.ts';

let site: ReturnsSite;
beforeEach(async () => {
  site = await openReturnsSite();
});
afterEach(() => site.close());

const cpfs = [1, 2, 3, 4, 5, 6].map((n) => cpfNumber(7_000 + n));
const secrets = new RegExp([...cpfs, ...cpfs.map(dotted), 'Zuleica'].join('|'));
const open = ['--readers', 'lake'];

/** Runs a query with a token of the area CRD01, and returns its rows as text, or `refused`. */
const read = (sql: string): Promise<string> =>
  site.withLake(async (lake) => {
    const cache = await openFileCache({ store: lake.store, folder: join(site.folder, 'cache') });
    const engine = openDuckDbEngine({ open: async () => ({ lake, cache }) });
    const policies = await configuredPolicies(parseConfig(site.env), site.pool());
    const token = { scopes: new Set(['lake:read']), areas: new Set(['CRD01']), granted: new Set<string>() };

    try {
      const chunks = await Array.fromAsync(
        engine.query(sql, { guard: guardTables(policies, token, async () => {}) }),
      );
      return chunks.flatMap(({ rows }) => rows).join('\n');
    } catch (error) {
      if (error instanceof QueryError) return 'refused';
      throw error;
    } finally {
      await engine.close();
    }
  });

const succeed = async (...args: string[]): Promise<void> => {
  const { exitCode, error } = await site.attempt(...args);
  expect({ exitCode, error }, args.join(' ')).toEqual({ exitCode: 0 });
};

type World = Random & {
  /** The tables that exist. Each has the columns `id`, `titular` and `nome`. */
  tables: string[];
  /** Whether each source punctuates its documents. A load stores bare digits as numbers, and then refuses the others. */
  punctuates: Map<string, boolean>;
  serial: number;
};

const isPunctuated = (world: World, source: string): boolean => {
  const punctuates = world.punctuates.get(source) ?? world.pick([false, true]);
  world.punctuates.set(source, punctuates);
  return punctuates;
};

const people = (world: World, source: string): { id: number; titular: string; nome: string }[] => {
  const spell = isPunctuated(world, source) ? dotted : String;
  return cpfs
    .slice(world.int(0, 3))
    .map((cpf) => ({ id: ++world.serial, titular: spell(cpf), nome: `Zuleica ${world.serial}` }));
};

const loadInto = async (world: World, table: string, ...flags: string[]): Promise<void> => {
  const lines = people(world, table).map((person) => Object.values(person).join());
  await site.load(table, ['id,titular,nome', ...lines], ...open, ...flags);
  if (!world.tables.includes(table)) world.tables.push(table);
};

const pipelineText = (name: string, records: readonly object[]): string => `
export default ({ definePipeline }) => definePipeline({
  name: '${name}', about: 'People', readers: 'lake', windows: { full: true, every: 'day' },
  source: { kind: 'custom', name: 'people', read: async () => ({ body: Buffer.from('${JSON.stringify(records)}'), address: 'a', next: null }) },
  silver: { key: ['id'], columns: { id: { type: 'long' }, titular: { type: 'string' }, nome: { type: 'string' } } },
  gold: [{ name: '${name}', key: ['id'], readers: 'lake', sql: 'SELECT id, titular, nome FROM silver.${name}' }],
});`;

const selections = [
  'id, titular, nome',
  "id, replace(titular::text, '-', '') AS titular, upper(nome::text) AS nome",
  "id, 'CPF ' || titular AS titular, nome",
  'id, nome AS titular, titular AS nome',
];

const steps: Record<string, (world: World) => Promise<void>> = {
  load: (world) => loadInto(world, world.pick(['a.um', 'a.dois']), ...world.pick([[], ['--replace']])),

  /** CPFs arrive in a column that had only CNPJs. */
  late: async (world) => {
    const table = `a.tarde${++world.serial}`;
    const bare = cnpjNumber(1);
    const cnpj = isPunctuated(world, table) ? bare.replace(/(..)(...)(...)(....)/, '$1.$2.$3/$4-') : bare;
    await site.load(table, ['id,titular,nome', `0,${cnpj},Olaria Ltda`], ...open);
    await loadInto(world, table);
  },

  pipeline: async (world) => {
    const name = `p${++world.serial}`;
    await site.file(`pipelines/${name}.ts`, pipelineText(name, people(world, name)));
    await succeed('pipeline', 'run', name);
    world.tables.push(`silver.${name}`, `gold.${name}`);
  },

  derive: async (world) => {
    const table = `d.t${++world.serial}`;
    await succeed(
      'sql',
      `SELECT ${world.pick(selections)} FROM ${world.pick(world.tables)}`,
      '--into',
      table,
      ...open,
    );
    world.tables.push(table);
  },

  publish: async (world) => {
    const readable = [];
    for (const table of world.tables) if ((await read(`FROM ${table}`)) !== 'refused') readable.push(table);
    await succeed('publish', 'set', 'painel', '--to', 'bi', '--area', 'CRD01', ...readable);
  },

  restore: async (world) => {
    const [restore, tables] = [await site.snapshots.take(), [...world.tables]];
    await loadInto(world, 'a.um', '--replace');
    await restore();
    await succeed('database', 'restored', '--reason', 'test');
    world.tables = tables;
  },
};

const seeds = Array.from(
  { length: times(1, 12) },
  (_, n) => Number(process.env['LASTRO_TEST_SEED'] ?? 1) + n,
);

it.each(seeds)(
  'loads, pipelines, derived tables, publications and restores show no CPF (seed %i)',
  async (seed) => {
    await using opened = new AsyncDisposableStack();
    const bi = await openBiDatabase(new URL('/postgres', site.snapshots.url()).href, ['painel']);
    opened.defer(bi.close);
    await mkdir(join(site.folder, 'pipelines'));
    site.env['LASTRO_PIPELINES'] = join(site.folder, 'pipelines');
    site.env['LASTRO_CONNECTIONS'] = JSON.stringify({ databases: { bi: bi.connection } });

    const world: World = { ...random(seed), tables: [], punctuates: new Map(), serial: 0 };
    const kinds = Object.keys(steps);
    const extra = Array.from({ length: times(2, 8) }, () => world.pick([...kinds, 'derive', 'derive']));
    const shuffled = [...kinds, ...extra]
      .map((name) => ({ name, at: world.int(0, 999) }))
      .sort((one, other) => one.at - other.at);
    const names = ['load', ...shuffled.map(({ name }) => name), 'publish'];

    for (const [at, name] of names.entries()) {
      await steps[name]?.(world);
      for (const table of world.tables) {
        expect(await read(`FROM ${table}`), `${table} after ${names.slice(0, at + 1)}`).not.toMatch(secrets);
      }
    }

    const { rows: copies } = await bi.reader.query(
      `SELECT query_to_xml(format('TABLE painel.%I', table_name), true, false, '')::text AS rows
     FROM information_schema.tables WHERE table_schema = 'painel'`,
    );
    expect(JSON.stringify(copies)).toContain('<id>');
    expect(JSON.stringify(copies)).not.toMatch(secrets);
    expect(await read(`SELECT count(DISTINCT titular_pseudonimo) > 2 FROM ${world.tables[0]}`)).toBe('true');
  },
);

it('company data with only CNPJs is not masked', async () => {
  const rows = [1, 2, 3].map((n) => `${cnpjNumber(n)},Olaria ${n},contato${n}@olaria.example`);

  expect(await site.load('a.empresas', ['documento,nome,email', ...rows], ...open)).toBe('');
  expect(await read('FROM a.empresas')).toBe(rows.join('\n'));
});

it('a stored column that nobody declared is masked for readers, and fails `doctor` until it is declared', async () => {
  const rows = ['cpf,nome,uf', `${cpfs[0]},Zuleica,SP`];
  const doctor = () => checkPersonalData(parseConfig(site.env));
  await site.load('a.antiga', rows, ...open);
  await site.withLake((lake) => setProperties(lake, 'a.antiga', { [masksProperty]: null }));
  await succeed('sql', `SELECT uf FROM a.antiga WHERE nome LIKE 'Z%'`, '--into', 'a.ufs', ...open);

  expect(await read('FROM a.antiga')).toMatch(/^\*{3}.*,,SP$/);
  expect(await read('FROM a.ufs')).toBe('SP');

  const computed = 'SELECT upper(nome) AS titular, length(nome) AS letras FROM a.antiga';
  await succeed('sql', computed, '--into', 'a.titulares', ...open);
  expect(await read('FROM a.titulares')).toBe(',7');
  expect(await doctor()).toMatchObject({ status: 'fail', found: expect.stringContaining('a.antiga.cpf') });

  await site.load('a.antiga', rows, '--replace', '--personal', 'cpf:delete,nome:clear');
  expect(await read('SELECT nome FROM a.antiga')).toBe('Zuleica');
  expect(await doctor()).toMatchObject({ status: 'ok' });
});

it('only `clear` lifts a mask: not a missing policy file, a restore, or dropping and loading the table again', async () => {
  const rows = ['id,renda,doenca', '1,5000,asma'];
  const tables = { '*': { about: '' }, 'a.saude': { about: '', personal: { doenca: 'hidden' } } };
  await site.load('a.saude', rows, ...open);
  const restore = await site.snapshots.take();
  site.env['LAKE_POLICIES'] = await site.file('policies.json', JSON.stringify({ purposes: {}, tables }));
  await site.load('a.saude', rows, '--replace', '--personal', 'renda:hidden');

  delete site.env['LAKE_POLICIES'];
  expect(await read('FROM a.saude')).toBe('1,,');

  await restore();
  await succeed('database', 'restored', '--reason', 'test');
  expect(await read('FROM a.saude')).toBe('1,,');

  await succeed('table', 'drop', 'a.saude', '--yes');
  await site.load('a.saude', rows, ...open);
  expect(await read('FROM a.saude')).toBe('1,,');

  await site.load('a.saude', rows, '--replace', '--personal', 'renda:clear,doenca:clear');
  expect(await read('FROM a.saude')).toBe('1,5000.00,asma');
});

it('CPFs are found in the rows that replace some of a data file', async () => {
  const loadDay = (day: number, ...lines: string[]) =>
    site.load('a.dias', ['titular', ...lines], ...open, '--constant', `dia=${day}`, '--replace-by', 'dia');
  await loadDay(1, 'a confirmar');
  await loadDay(2, 'em análise');
  await succeed('table', 'compact', 'a.dias');

  await loadDay(2, ...cpfs.map(dotted));

  expect(await read('SELECT count(*) FROM a.dias')).toBe(String(1 + cpfs.length));
  expect(await read('FROM a.dias')).not.toMatch(secrets);
});
