// @module-tag slow
import { hash } from 'node:crypto';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { cpfOf } from '../../sandbox/documents.ts';
import { csvOf, seeded } from '../../test/models/applicants.ts';
import { type LakeProject, openLakeProject } from '../../test/services/builders/lake-project.ts';
import { type TestDatabase, testDatabase } from '../../test/services/servers/postgres.ts';
import { newSigningKeys } from '../platform/security/signing-keys.ts';

let database: TestDatabase;
let project: LakeProject;

const draw = seeded(5);
const customers = Array.from({ length: 1_500 }, (_, id) => ({
  id,
  cpf: cpfOf(1_000 + id),
  nome: `Pessoa ${id}`,
  nascimento: `${1960 + (id % 40)}-03-15`,
  mau: draw() < 0.05 + (id % 40) / 100,
}));

const base = (header: string) => ({
  'transforms/gold/base.sql': `${header}
SELECT id, cpf, nome, nascimento, mau, date_sub('year', nascimento, DATE '2026-01-01') AS idade FROM t.clientes`,
});

const model = (table: string) =>
  `export default (kit) => kit.defineModel(${JSON.stringify({
    name: table,
    about: 'Exemplo',
    area: 'CRD01',
    months: 6,
    applications: `SELECT id AS proposta_id, idade, mau AS inadimplente FROM gold.${table}`,
    variables: { idade: { kind: 'number', reason: 'Idade', source: 'cadastro' } },
    approve: { maxProbability: 0.2 },
  })});`;

const build = async (files: Record<string, string>) => {
  await project.edit(files);
  return project.lastro('transform', 'run');
};

beforeAll(async () => {
  database = await testDatabase();
  project = await openLakeProject(
    {
      ...base(''),
      'transforms/gold/copia.sql': 'SELECT id, idade + 0 AS idade, mau FROM gold.base WHERE idade > 17',
      'files/clientes.csv': csvOf(customers),
      'models/base.ts': model('base'),
      'models/copia.ts': model('copia'),
    },
    {
      pool: database.pool,
      env: {
        DATABASE_URL: database.url,
        CERTIFICATE_KEYS: await newSigningKeys(new Date()),
        PERSON_ID_KEY: 'ab'.repeat(32),
      },
    },
  );
  const file = join(project.config, 'files/clientes.csv');
  await project.lastro(
    'load',
    file,
    '--table',
    't.clientes',
    '--personal',
    'cpf:anonymise,nome,nascimento:hidden',
  );
  await project.lastro('transform', 'run');
});
afterAll(async () => {
  await project[Symbol.asyncDispose]();
  await database.drop();
});

const train = (name: string) => project.lastro('model', 'train', name);

test('the refusal of a computed column names its source and the remedy', async () => {
  await expect(train('base')).rejects.toThrow(
    /comes from t.clientes.nascimento.*`-- declassify idade: REASON`.*gold.base/,
  );
});

test('a declassified column can be trained on, also downstream, and the other masks stay', async () => {
  await build(base('-- declassify idade: whole years only'));

  expect((await train('base')).stdout).toContain('base version 1');
  expect((await train('copia')).stdout).toContain('copia version 1');
  const { stdout } = await project.lastro('access', 'explain', '--table', 'gold.base');
  expect(stdout).toContain('idade declassified: whole years only');
  expect(stdout).toContain('nascimento hidden');
  expect(stdout).toContain('nome masked');
  expect(stdout).not.toContain('idade hidden');
});

test('erasure reaches the declassified column', async () => {
  const countAges = async (table: string) =>
    (await project.lastro('sql', `SELECT 'ages: ' || count(idade) FROM ${table} WHERE id = 7`)).stdout;
  for (const name of ['base', 'copia']) {
    await project.lastro('model', 'unpin', name, '--reason', 'erasure');
  }
  expect(await countAges('gold.base')).toContain('ages: 1');

  await project.lastro('erase', customers[7].cpf, '--reference', 'R-1');
  expect(await countAges('gold.base')).toContain('ages: 0');

  await project.lastro('transform', 'run');
  expect(await countAges('gold.copia')).toContain('ages: 0');
});

test('a misspelt column is reported and lifts nothing, and both changes are audited', async () => {
  const { stderr } = await build(base('-- declassify idades: whole years only'));

  expect(stderr).toContain('`-- declassify idades:` has no effect');
  await expect(train('base')).rejects.toThrow('personal columns idade');
  const { rows } = await database.pool.query(
    "SELECT acao FROM trilha_auditoria WHERE detalhe::jsonb ->> 'column' = 'idade' ORDER BY sequencia",
  );
  expect(rows).toEqual([{ acao: 'lake.declassify' }, { acao: 'lake.reclassify' }]);
});

test('a line that an earlier release read as a comment lifts no mask until its file is edited', async () => {
  const explain = async () => (await project.lastro('access', 'explain', '--table', 'gold.base')).stdout;
  const files = base('-- declassify idade: not until the officer agrees');
  await project.edit(files);
  // An earlier release records the file's hash, and no declassification.
  await database.pool.query("UPDATE sql_models SET hash = $1 WHERE table_name = 'gold.base'", [
    hash('sha256', files['transforms/gold/base.sql']),
  ]);

  const { stderr } = await project.lastro('transform', 'run', '--rebuild');
  expect(stderr).toContain('idade keeps its mask');
  expect(await explain()).toContain('idade hidden');

  await build(base('-- declassify idade: whole years only'));
  expect(await explain()).toContain('idade declassified');
});
