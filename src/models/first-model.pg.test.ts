import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { applicants, csvOf, seeded } from '../../test/models/applicants.ts';
import { openModelDesk } from '../../test/models/model-desk.ts';
import { runCommand } from '../../test/services/builders/command-line.ts';
import { register } from './cli.ts';
import { loadModels } from './definition/registry.ts';
import { scheduledModels } from './jobs.ts';
import { findVersion, readProvenance } from './versions/versions.ts';

const draw = seeded(3);

/** A file as a modeller receives it: titles in camel case, statuses, percentages, filler codes, noise and no key. */
const fileOf = (count: number, seed: number) =>
  applicants(count, { seed }).map(({ renda, atrasos, vinculo, mau }, at) => ({
    TpSexo: draw() < 0.5 ? 'F' : 'M',
    VlRenda: at % 180 === 0 ? 99_999_999 : renda,
    Uso: `${(atrasos * 15 + draw() * 20).toFixed(2)}%`,
    Vinculo: ['', 'autonomo', 'clt', 'servidor'].indexOf(vinculo),
    ...Object.fromEntries(Array.from({ length: 10 }, (_, n) => [`Sorteio${n}`, Math.round(100 * draw())])),
    SituacaoFinal: mau ? ['Prejuízo', 'Ajuizado'][at % 2] : 'Quitado',
  }));

let desk: Awaited<ReturnType<typeof openModelDesk>>;
let proposal: string;
let usual: object;
const propose = (...more: string[]) =>
  desk.text('new', 'p', '--from', 'c.p', '--target', 'SituacaoFinal', ...more);
const apply = (change: object) => desk.apply('p', { ...usual, ...change });

beforeAll(async () => {
  desk = await openModelDesk({ portfolio: false });
  await desk.load('c.p', csvOf(fileOf(4_000, 11)));
  proposal = await propose('--bad', 'prejuizo', '--bad', 'Ajuizado');
  await desk.model('train', 'p');
  await desk.model('promote', 'p', '1', '--reason', 'first');

  const { variables } = JSON.parse(await readFile(join(desk.folder, 'p.request.json'), 'utf8'));
  usual = { ...variables, vlrenda: 3_000 };
});
afterAll(() => desk?.close());

test('the proposal names statuses, prefixed protected attributes and probable codes', async () => {
  await expect(propose()).rejects.toThrow('Ajuizado, Prejuízo and Quitado');
  expect(proposal).toContain('not trained on: tpsexo');
  expect(proposal).toContain("'category': vinculo");
});

test('the proposal recognises sex and marital status by a common name, or by the values', async () => {
  const columns = {
    personal_status: ['A91', 'A92', 'A93'],
    perfil: ['single male', 'female', 'married male'],
    situacao: ['Solteiro(a)', 'VIÚVA', 'União estável'],
    grupo: ['M', 'F'],
    imovel: ['single family', 'apartment'],
    faixa: ['F', 'M', 'G'],
  };
  const rows = Array.from({ length: 60 }, (_, at) => ({
    ...Object.fromEntries(
      Object.entries(columns).map(([name, values]) => [name, values[at % values.length]]),
    ),
    mau: Number(at % 5 === 0),
  }));
  await desk.load('c.perfis', csvOf(rows));

  expect(await desk.text('new', 'perfis', '--from', 'c.perfis', '--target', 'mau')).toContain(
    'not trained on: personal_status, perfil, situacao, grupo\n',
  );
});

test('at most one of ten random columns enters the card, which reproduces to the byte', async () => {
  const { artefact } = await desk.model('show', 'p', '1');
  expect(Object.keys(artefact.variables).filter((name) => name.startsWith('sorteio')).length).toBeLessThan(2);
  expect(artefact.approve.maxProbability).toBeCloseTo(0.15, 1);
  expect(await desk.text('reproduce', 'p', '1')).toContain('byte for byte');
});

test('a rare filler code does not score as the highest income', async () => {
  const { score, unknown } = await apply({ vlrenda: 99_999_999 });
  expect(unknown).toMatchObject([{ variable: 'vlrenda' }]);
  expect(score).toBeLessThan((await apply({ vlrenda: 10_000 })).score - 10);
});

test('a request may write numbers as the file did, and a percentage sent for a fraction is reported', async () => {
  const { score } = await apply({ uso: 0.094 });
  for (const uso of ['9.40%', '0.094', '9,4%'])
    expect(await apply({ uso })).toMatchObject({ score, unknown: [] });
  expect((await apply({ uso: 9.4 })).unknown).toMatchObject([{ variable: 'uso' }]);
  expect(await apply({ vlrenda: '3.000' })).toMatchObject({ status: 422 });
});

test('a batch uses an identifier column, or else numbers its rows and copies their columns', async () => {
  const score = (from: string) => desk.model('score', 'p', '--from', from, '--table', 'c.notas', '--replace');
  expect(await score('c.p')).toMatchObject({ rows: 4_000, key: null });
  expect(await desk.sql("SELECT vlrenda::INT AS renda FROM c.notas WHERE proposta_id = '1'")).toEqual([
    { renda: 99_999_999 },
  ]);
  expect(
    await score("SELECT * REPLACE ('9,4%' AS uso), row_number() OVER () AS idcliente FROM c.p"),
  ).toMatchObject({ key: 'idcliente' });
});

test('a batch is compared with training, and has its reasons in the words of the definition', async () => {
  const score = (from: string) => desk.model('score', 'p', '--from', from, '--table', 'c.notas', '--replace');
  expect((await score('c.p')).psi).toBeLessThan(0.01);

  const { variables } = (await desk.model('show', 'p', '1')).artefact;
  expect(
    await desk.sql("SELECT DISTINCT motivos_descricao AS texto FROM c.notas WHERE motivos = 'uso'"),
  ).toEqual([{ texto: variables.uso.reason }]);

  const { psi, drift } = await score("SELECT * REPLACE ('79,4%' AS uso) FROM c.p");
  expect(psi).toBeGreaterThan(0.25);
  expect(drift.filter((each) => each.psi > each.psiLimit)).toMatchObject([{ variable: 'uso' }]);
  expect(await score('SELECT * FROM c.p LIMIT 0')).toMatchObject({ psi: null, drift: [] });
});

test('a batch reads a file as the load did, by its name or in a query', async () => {
  const scoresFrom = async (from: string) => {
    await desk.model('score', 'p', '--from', from, '--table', 'c.notas', '--replace');
    return desk.sql('SELECT count(*)::INT AS rows, sum(pontuacao)::INT AS points FROM c.notas');
  };
  const file = join(desk.home, 'c.p.csv');

  const expected = await scoresFrom('c.p');
  expect(await scoresFrom(file)).toEqual(expected);
  expect(await scoresFrom(`SELECT * FROM '${file}'`)).toEqual(expected);
});

test('a reworded reason is promoted, and its report is in Portuguese', async () => {
  const { declaration } = await readProvenance(desk.db, await findVersion(desk.db, 'p', '1'));
  declaration.variables.uso.reason = 'Uso do limite';
  await desk.define(declaration);
  await desk.model('train', 'p');
  expect(await desk.text('promote', 'p', '2', '--reason', 'wording')).toMatch(
    /is the champion.*version 1 approves/s,
  );

  const { file } = await desk.model('report', 'p', '--output', join(desk.home, 'r.html'));
  expect(await readFile(file, 'utf8')).toMatch(/Probabilidade de inadimplência, a partir de.*≤ 0,\d/s);
});

test('a report names its version, and after a rollback how to get that of the champion', async () => {
  const file = join(desk.home, 'r.html');
  const report = (...version: string[]) =>
    runCommand(register, ['model', 'report', 'p', ...version, '--output', file], {
      pool: desk.db,
      env: { LASTRO_HOME: desk.home, LASTRO_MODELS: desk.folder },
    });
  await desk.model('rollback', 'p', '--reason', 'mistake');

  expect(await report()).toEqual({
    exitCode: 0,
    stdout: `wrote ${file}\n`,
    stderr: expect.stringMatching(/on version 2, but the champion is version 1.*lastro model report p 1/),
  });
  expect((await report('1')).stderr).toContain('on version 1, the champion');
});

test('monitoring a few decisions says that nothing was checked', async () => {
  await apply({});

  expect(await desk.text('monitor', 'p', '--check')).toContain('neither drift nor performance was checked');
});

test('monitoring the same population raises no alert, and reports no conversion without contracts', async () => {
  const later = csvOf(fileOf(2_000, 12));
  await desk.load('c.p', later);
  await desk.load('c.novos', later);
  const batch = await desk.model('score', 'p', '--from', 'c.novos', '--table', 'c.notas', '--replace');

  // Referred applications are not approved, even if they reach the cut-off.
  expect(batch.referred).toBeGreaterThan(0);
  expect((await desk.model('monitor', 'p')).report).toMatchObject({
    alerts: [],
    hasApprovals: false,
    figures: [{ conversion: null, approvalRate: batch.approved / batch.rows }],
  });
});

test('a new model is found without a setting, and scheduled only once it has been trained', async () => {
  await desk.text('new', 'rascunho', '--folder', join(desk.home, 'elsewhere'));
  expect(await desk.text('list')).toContain('rascunho');

  const { listed } = await loadModels(undefined, desk.home);
  expect(listed.map(({ model }) => model.name)).toEqual(expect.arrayContaining(['p', 'rascunho']));
  expect(await scheduledModels(desk.db, { listed, broken: [] })).toEqual(['p']);
});
