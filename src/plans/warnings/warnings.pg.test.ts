// @module-tag slow
import { afterAll, beforeAll, expect, it } from 'vitest';
import {
  type LakeProject,
  openLakeProject,
  refundsDomain,
  salesPipeline,
  salesProject,
} from '../../../test/services/builders/lake-project.ts';
import { type TestDatabase, testDatabase } from '../../../test/services/servers/postgres.ts';

let database: TestDatabase;
let project: LakeProject;

beforeAll(async () => {
  database = await testDatabase();
  project = await openLakeProject(salesProject, { pool: database.pool, env: { DATABASE_URL: database.url } });
  await project.build();
});
afterAll(async () => {
  await project[Symbol.asyncDispose]();
  await database.drop();
});

const routes = (match: string): string =>
  `receivers: { ops: { name: Ops, addresses: [{ slack: HOOK }] } }\nroutes: [{ match: { ${match} }, tell: ops }]`;

const twoPipelines = `import { definePipeline } from 'lastro';
const define = (name) => definePipeline({ name, about: 'x', windows: { full: true, every: 'day' },
  source: { kind: 'custom', name, read: async () => ({ body: '[]', address: 'x', next: null }) },
  silver: { key: ['id'], columns: { id: { type: 'long' } } } });
export default define('lojas');
export const caixas = define('caixas');`;

/** Each file, and the warning that the files alone show. */
const mistakes: [path: string, text: string, warning: string][] = [
  ['pipelines/antigas/metas.ts', salesPipeline(), ': files in subfolders are not loaded'],
  ['pipelines/metas.yml', 'name: metas', ': only .ts, .mts, .js and .mjs files are loaded'],
  ['pipelines/lojas.ts', twoPipelines, ': the export caixas is not loaded'],
  ['files/domains/antigos/total.sql', refundsDomain(), ': files in subfolders are not loaded'],
  [
    'files/domains/estorno.schema.json',
    '{}',
    ': there is no estorno.sql; did you mean estornos.schema.json?',
  ],
  [
    'files/domains/estornos.schema.json',
    '{}',
    ': it describes Kafka feedback, which estornos.sql does not send',
  ],
  ['transforms/gold/schema.yml', 'version: 2', ': only .sql files are loaded'],
  [
    'alert-routes.yml',
    routes('tabel: gold.painel'),
    ': route 1: tabel is not a known label; did you mean table?',
  ],
];

const doctor = async (...flags: string[]): Promise<{ warnings: string[]; exitCode: number | undefined }> => {
  const { stdout, exitCode } = await project.lastro(
    'doctor',
    '--config-only',
    '--no-secrets',
    '--json',
    ...flags,
  );
  const found: { name: string; found: string }[] = JSON.parse(stdout);
  return { warnings: found.flatMap((each) => (each.name === 'definitions' ? each.found : [])), exitCode };
};

const planned = async (): Promise<string[]> =>
  JSON.parse((await project.lastro('plan', '--json')).stdout).warnings ?? [];

it('doctor and plan name everything that has no effect, and only --strict fails', async () => {
  await project.edit(Object.fromEntries(mistakes.map(([path, text]) => [path, text])));
  const { warnings, exitCode } = await doctor();

  expect(warnings).toEqual(
    expect.arrayContaining(mistakes.map(([path, , warning]) => expect.stringContaining(path + warning))),
  );
  expect(warnings).toHaveLength(mistakes.length);
  expect(await planned()).toEqual(warnings);
  expect([exitCode, (await doctor('--strict')).exitCode]).toEqual([0, 1]);
});

it.each([
  ['files/domains/Total.SQL', refundsDomain(), 'expected a file name of lower-case letters'],
  ['files/domains/dias.sql', `-- zona: America/Bahia\n${refundsDomain()}`, 'Did you mean `-- zone:`?'],
  [
    'transforms/gold/hoje.sql',
    '-- Timezone: America/Bahia\nSELECT 1 AS n',
    'did you mean `-- zone: America/Bahia`',
  ],
  ['pipelines/vendas.ts', salesPipeline().replace('about:', "zona: 'UTC', about:"), 'did you mean zone?'],
])('doctor and plan fail for a mistake in %s, with the likely spelling', async (path, text, advice) => {
  await project.edit({ [path]: text });

  for (const command of [['doctor', '--config-only', '--no-secrets'], ['plan']] as const) {
    const [name, ...args] = command;
    expect(await project.lastro(name, ...args)).toMatchObject({
      exitCode: 1,
      stdout: expect.stringContaining(advice),
    });
  }
});

it('says nothing of helper modules, data files and hidden folders', async () => {
  await project.edit({
    'pipelines/vendas.ts': `import './lib/setup.ts'; // reads lib/rates.yml\n${salesPipeline()}`,
    'pipelines/lib/setup.ts': 'export default 1;',
    'pipelines/lib/types.ts': 'export type Id = number;',
    'pipelines/lib/rates.yml': 'usd: 5',
    'pipelines/.retired/metas.ts': salesPipeline(),
    'pipelines/README.md': 'Ours',
    'alert-routes.yml': routes('table: gold.painel'),
  });

  expect(await doctor('--strict')).toEqual({ warnings: [], exitCode: 0 });
  expect(await planned()).toEqual([]);
});

it('names the descriptions, routes and policies that match nothing in the lake', async () => {
  await project.edit({
    'pipelines/vendas.ts': salesPipeline().replace(
      "name: 'receita',",
      "$& columns: { totl: { doc: 'Sum' } },",
    ),
    'alert-routes.yml': routes('table: gold.painl'),
    'lake-policies.json': JSON.stringify({
      purposes: {},
      tables: {
        '*': { about: 'Others', readers: 'admin' },
        'gold.receitas': { about: 'Sums', readers: 'admin' },
      },
    }),
  });

  expect(await planned()).toEqual([
    'pipelines/vendas.ts: gold.receita has no column totl for its `doc`; did you mean total?',
    'alert-routes.yml: route 1: table=gold.painl matches no table; did you mean gold.painel?',
    'lake-policies.json: gold.receitas matches no table; did you mean gold.receita?',
  ]);
});
