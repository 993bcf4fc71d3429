// @module-tag slow
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, onTestFinished, test, vi } from 'vitest';
import { csvOf } from '../../../test/models/applicants.ts';
import {
  bureau,
  customers,
  dayMs,
  dayOf,
  draw,
  events,
  expected,
  instants,
  iso,
  model,
  punctuated,
  variable,
} from '../../../test/models/customer-histories.ts';
import {
  closeFixture,
  decideAt,
  deps,
  desk,
  loadEvents,
  loadReports,
  lookup,
  openFixture,
  post,
  trainingRows,
} from '../../../test/models/feature-fixture.ts';
import { runCommand } from '../../../test/services/builders/command-line.ts';
import { setProperties } from '../../lake/iceberg/tables.ts';
import { allRows } from '../../platform/duckdb/session.ts';
import { answerDocument } from '../../privacy/access/document.ts';
import { register as eraseCommand } from '../../privacy/cli.ts';
import { register } from '../cli.ts';
import { defineModel } from '../definition/define.ts';
import { readPairing } from '../gate/comparisons.ts';
import { readValidation } from '../training/validation.ts';
import { loadArtefact } from '../versions/versions.ts';

beforeAll(openFixture);
afterAll(closeFixture);

test('training uses only the data known at each application, matches any CPF format, and is reproducible', async () => {
  expect(await trainingRows()).toMatchObject(customers.map((each) => expected(each, each.at)));
  const { evaluation, versionId } = await desk.model('show', 'pf', '1');
  expect(evaluation.auc).toSatisfy((auc) => auc > 0.65 && auc < 0.85);
  expect((await desk.model('reproduce', 'pf', '1')).found).toBe(versionId);
});

test('training, batch scoring and a single decision give the same features and score for the same customer and time', async () => {
  const trained = await trainingRows();
  for (const [turn, at] of instants.entries()) {
    await desk.model(
      'score',
      'pf',
      '--from',
      'SELECT id, cpf FROM c.propostas',
      '--key',
      'id',
      '--at',
      iso(at),
      '--table',
      'c.notas',
    );
    const sql = 'SELECT pontuacao, valor_nota, valor_atrasos FROM c.notas ORDER BY proposta_id::INT';
    const batch = (await Array.fromAsync(deps.engine.query(sql))).flatMap(({ rows }) => rows);
    const asked = customers.filter(({ id }) => id % 3 === turn);
    expect(asked.map(({ id }) => batch[id])).toEqual(
      asked.map(({ id }) => [trained[id].score, trained[id].nota, trained[id].atrasos]),
    );
    // The first decision reads the lake, and the others read cached copies of the feature tables, sorted by
    // key.
    for (const together of [asked.slice(0, 1), asked.slice(1, 20)]) {
      const decided = await Promise.all(
        together.map(({ id, cpf }) => decideAt(id % 2 ? cpf : punctuated(cpf), at)),
      );
      expect(together.map(({ id }) => trained[id])).toMatchObject(decided);
      await lookup.settled();
    }
  }
});

test('rows that become known after an application never change its features, and count for a later decision', async () => {
  const before = await trainingRows();
  const after = (at) => at + 1 + Math.floor(draw() ** 4 * 30 * dayMs);
  await loadEvents(
    customers.map(({ cpf, at }) => ({ doc: Number(cpf), quando: after(at), tipo: 'atraso', valor: 1.25 })),
  );
  await loadReports(
    customers.map(({ cpf, at }) => ({
      cpf: punctuated(cpf),
      nome: 'Ana',
      referencia: dayOf(at),
      chegada: dayOf(after(at)),
      nota: 1,
    })),
  );
  expect(await trainingRows()).toEqual(before);
  const [{ cpf, at }] = customers;
  await loadReports([
    { cpf: punctuated(cpf), nome: 'Ana', referencia: dayOf(at + dayMs), chegada: dayOf(at + dayMs), nota: 2 },
  ]);
  expect(await decideAt(cpf, at + 31 * dayMs)).toMatchObject({ nota: 2 });
  expect(await decideAt(cpf, at + 32 * dayMs)).toMatchObject({ nota: null });
});

test('a decision request is rejected if its CPF is invalid or it also sends a feature, but may send all variables instead of a customer', async () => {
  expect((await post({ customer: '111' })).body.violations).toMatchObject([{ pointer: '/customer' }]);
  expect(
    (await post({ customer: customers[0].cpf, variables: { nota: 900 } })).body.violations,
  ).toMatchObject([{ pointer: '/variables/nota' }]);
  expect((await post({ variables: { nota: 900, atrasos: 0, total: 0 } })).body).toMatchObject({
    decision: 'approved',
    snapshots: null,
  });
});

test('batch scoring refers rows without a valid CPF to a person, and rejects a time in the future', async () => {
  const { cpf } = customers[3];
  const keys = [cpf, `${cpf.slice(0, 10)}${(Number(cpf[10]) + 1) % 10}`, '11111111111', 'n/d', ''];
  await desk.load('c.lote', csvOf(keys.map((each, id) => ({ id, cpf: each }))), '--personal', 'cpf');
  const score = (at) =>
    desk.model(
      'score',
      'pf',
      '--from',
      'c.lote',
      '--key',
      'id',
      '--table',
      'c.notas',
      '--at',
      at,
      '--replace',
    );
  expect(await score(iso(instants[0]))).toMatchObject({ rows: 5 });
  const sql = `SELECT decisao, valor_atrasos, desconhecidas LIKE 'cpf%' FROM c.notas WHERE proposta_id > '0'`;
  expect((await Array.fromAsync(deps.engine.query(sql))).flatMap(({ rows }) => rows)).toEqual(
    Array(4).fill(['encaminhada', null, true]),
  );
  await expect(score('2999-01-01T00:00:00Z')).rejects.toThrow('is in the future');
});

test('training leaves features null if a few applications lack a CPF, and fails if many do', async () => {
  const without = (count) =>
    trainingRows({
      ...model,
      applications: model.applications.replace('cpf,', `CASE WHEN id >= ${count} THEN cpf END AS cpf,`),
    });
  expect((await without(1))[0]).toMatchObject({ nota: null, atrasos: null });
  await expect(without(500)).rejects.toThrow('in 500 of 2400 rows, such as proposta_id 0');
});

test("a `where` value whose type differs from its column's is rejected", async () => {
  const atrasos = { aggregate: 'count', days: 7, where: { valor: 'alto' } };
  await expect(
    trainingRows({ ...model, features: [bureau, { ...events, values: { ...events.values, atrasos } }] }),
  ).rejects.toThrow('expected valor to be comparable with "alto"');
});

test('the gate objects to a feature that matches no row or reads a protected column, and the report shows how each is computed', async () => {
  await desk.load(
    'c.cadastro',
    csvOf(
      customers.map(({ id, cpf, mau }) => ({ cpf, desde: '2025-01-20', sexo: id % 3 === 0 || mau ? 1 : 0 })),
    ),
    '--readers',
    'areas:CRD01',
  );
  await desk.define({
    ...model,
    name: 'falho',
    features: [
      { ...events, values: { atrasos: { aggregate: 'count', days: 7, where: { tipo: 'mora' } } } },
      {
        table: 'c.cadastro',
        key: 'cpf',
        knownAt: 'desde',
        maxAgeDays: 90,
        values: { perfil: { latest: 'sexo' } },
      },
    ],
    variables: { atrasos: variable, perfil: variable },
  });
  const objections = (await desk.model('train', 'falho')).objections.join('; ');
  expect(objections).toContain('atrasos has the same value in every row');
  expect(objections).toContain('perfil looks like a protected attribute');
  const { file } = await desk.model('report', 'falho', '--output', join(desk.home, 'r.html'));
  expect(await readFile(file, 'utf8')).toMatch(
    /tem o mesmo valor.*Último valor de sexo.*c\.cadastro.*desde/s,
  );
});

test("a feature counts a customer's rows despite accents or a missing event time, skips a CNPJ with the same digits, and breaks ties consistently", async () => {
  const row = { cpf: '000.000.001-91', em: '2025-01-20', ref: '2025-01-19', tipo: 'atraso', a: 9, b: 1 };
  const rows = [row, { ...row, tipo: 'Atráso', a: 1, b: 5 }, { ...row, ref: '', em: '2025-01-18' }];
  await desk.load(
    'c.misto',
    csvOf([...rows, { ...row, cpf: '00.000.000/0001-91' }]),
    '--readers',
    'areas:CRD01',
  );
  const valuesWith = async (others) => {
    const atrasos = { aggregate: 'count', days: 30, where: { tipo: 'atraso' } };
    const values = { ...others, nota: { latest: 'b' }, atrasos };
    const features = [{ ...bureau, table: 'c.misto', knownAt: 'em', eventAt: 'ref', values }];
    const { card } = await loadArtefact(desk.db, 'pf', 1);
    return (await lookup.valuesOf({ area: 'CRD01', card, features }, '00000000191', new Date(instants[0])))
      .values;
  };
  expect(await valuesWith({})).toEqual({ nota: 5, atrasos: 3 });
  expect(await valuesWith({ dropped: { latest: 'a' } })).toEqual({ nota: 5, atrasos: 3 });
});

test('a champion is monitored and compared using its original features after they are redefined', async () => {
  const define = (features) => desk.define({ ...model, name: 'mudado', features });
  const monitor = (...flags) => desk.model('monitor', 'mudado', '--as-of', '2025-06-30', ...flags);
  await define(model.features);
  await desk.model('train', 'mudado');
  await expect(monitor('--check')).rejects.toThrow('has no champion');
  await desk.model('promote', 'mudado', '1', '--reason', 'first', '--despite-objections');
  const before = await monitor();
  await define([{ ...bureau, maxAgeDays: 1 }, events]);
  expect((await monitor()).report.figures).toEqual(before.report.figures);
  await desk.model('train', 'mudado');
  const { ranking } = await readPairing(desk.db, 'mudado', 1, 2);
  expect(ranking.auc[0]).toBeGreaterThan(ranking.auc[1] + 0.05);
  await expect(desk.model('train', 'mudado', '--as-of', '2999-01-01')).rejects.toThrow('is in the future');
});

test('each numeric code of a protected attribute stays a separate group, even if most applicants have the highest code', async () => {
  await trainingRows({
    ...model,
    applications: model.applications.replace('cpf,', 'cpf, CASE WHEN id % 10 = 0 THEN 1 ELSE 2 END AS sexo,'),
    variables: { ...model.variables, sexo: { ...variable, protected: true } },
  });
  expect(await allRows(deps.session.connection, 'SELECT DISTINCT sexo FROM pessoas ORDER BY 1')).toEqual([
    { sexo: '1' },
    { sexo: '2' },
  ]);
});

test('"Norte" and "norte " form one group in a model\'s fairness check, and a cut-off that is unfair to that group must be overruled', async () => {
  const grupo = `CASE WHEN NOT mau THEN 'Sul' WHEN id % 2 = 0 THEN 'Norte' ELSE 'norte ' END AS regiao`;
  const applications = model.applications.replace('cpf,', `cpf, ${grupo},`);
  await desk.define({ ...model, name: 'grupos', applications, groups: ['regiao'] });
  await desk.model('train', 'grupos');
  const { groups } = await readValidation(desk.db, { model: 'grupos', number: 1 });
  expect(groups[0].segments.map(({ name }) => name)).toEqual(['Norte', 'Sul']);
  await desk.model('promote', 'grupos', '1', '--reason', 'first', '--despite-objections');
  await desk.model('cut-off', 'grupos', '0', '--reason', 'fair');
  const setCutOff = (...flags) => desk.model('cut-off', 'grupos', '15%', '--reason', 'x', ...flags);

  await expect(setCutOff()).rejects.toThrow(/regiao is Norte are approved.*add --overrule fairness:regiao$/);
  expect(await setCutOff('--dry-run')).toMatchObject({
    cutOff: 0,
    objections: [expect.stringContaining('[fairness:regiao]')],
  });

  expect(await setCutOff('--overrule', 'fairness:regiao')).toMatchObject({ status: 'applied' });
});

test('each of two people must overrule an unfair cut-off, by command or API, and the model keeps showing it', async () => {
  const applications = model.applications.replace('cpf,', `cpf, if(mau, 'Norte', 'Sul') AS regiao,`);
  const declared = { applications, groups: ['regiao'], approve: { from: 0 }, promote: 'two_people' };
  await desk.define({ ...model, ...declared, name: 'dupla' });
  await desk.model('train', 'dupla');
  onTestFinished(() => void vi.unstubAllEnvs());
  const run = (by, ...args) => {
    vi.stubEnv('LASTRO_RUN_BY', by);
    return runCommand(register, ['model', ...args, '--reason', 'x'], { pool: desk.db });
  };
  for (const by of ['ana', 'bia']) await run(by, 'promote', 'dupla', '1', '--despite-objections');
  const as = await desk.token('CRD01', 'models:read');
  const view = async () => (await desk.call('GET', '/v1/models/dupla', { as })).body;
  const warning = 'applicants whose regiao is Norte are approved';
  const warned = {
    warnings: [expect.stringContaining(warning)],
    warningWords: [expect.stringContaining('Quem tem regiao = Norte')],
  };
  const overrule = ['fairness:regiao'];
  await run('ana', 'cut-off', 'dupla', '15%', '--overrule', 'fairness:regiao');
  expect(await view()).toMatchObject({
    warnings: [],
    pending: [{ ...warned, overruled: warned.warnings, effect: { objectionIds: overrule } }],
  });

  const bia = await desk.token('CRD01', 'models:write');
  const approve = (more) =>
    desk.call('POST', '/v1/models/dupla/cut-off', {
      as: bia,
      body: { maxProbability: 0.15, reason: 'x', ...more },
    });
  expect((await approve({})).status).toBe(409);
  expect((await approve({ overrule })).status).toBe(200);
  expect(await view()).toMatchObject({ ...warned, pending: [] });
});

test('batch scoring treats blank text in a numeric variable as missing, and rejects other text', async () => {
  await desk.define({
    ...model,
    name: 'texto',
    applications: model.applications.replace('cpf,', 'cpf, id % 7 + 3 * mau::INT AS renda,'),
    variables: { renda: variable },
  });
  await desk.model('train', 'texto');
  const score = (text) =>
    desk.model(
      'score',
      'texto',
      '1',
      '--from',
      `SELECT 1 AS proposta_id, '${text}' AS renda`,
      '--table',
      'c.textos',
    );
  expect(await score(' ')).toMatchObject({ referred: 1 });
  await expect(score('n/d')).rejects.toThrow('expected renda to be a number');
});

describe('personal data', () => {
  test('a personal column cannot be used as a feature, a variable or an id', async () => {
    const named = { ...bureau, values: { nota: { latest: 'nome' } } };
    await expect(trainingRows({ ...model, features: [named, events] })).rejects.toThrow(
      'personal columns nome',
    );
    const derived = model.applications.replace('cpf,', 'cpf, cpf::DOUBLE AS nota,');
    expect(
      (await trainingRows({ ...model, applications: derived, features: [events] })).filter(
        ({ nota }) => nota !== null,
      ),
    ).toEqual([]);
    expect(() => defineModel({ ...model, groups: ['cpf'] })).toThrow('only finds the customer');
    await expect(
      desk.model(
        'score',
        'pf',
        '--from',
        'SELECT cpf FROM c.propostas',
        '--key',
        'cpf',
        '--table',
        'c.notas',
      ),
    ).rejects.toThrow('is a personal column');
    await expect(trainingRows({ ...model, area: 'CRD02' })).rejects.toThrow('c.bureau is restricted');
  });

  test("a person's decisions and batch scores are found by CPF, although they do not store it", async () => {
    const { id, cpf } = customers[100];
    const score = (from) =>
      desk.model('score', 'pf', '--from', from, '--key', 'id', '--table', 'c.notas', '--replace');
    const erase = async () => {
      const env = { DATABASE_URL: desk.databaseUrl, LASTRO_HOME: desk.home };
      const args = ['erase', cpf, '--reference', 'R-1', '--json'];
      const { stdout } = await runCommand(eraseCommand, args, { pool: desk.db, env });
      return JSON.parse(stdout);
    };
    const { decisionId, explanation, parts } = (await post({ customer: punctuated(cpf) })).body;
    await score('SELECT id, cpf FROM c.propostas');
    const { body } = await desk.call('POST', '/v1/reports/subject', {
      as: await desk.token('*', 'admin'),
      body: { document: cpf, purpose: 'Pedido do titular 4711' },
    });
    const variables = parts.map(({ reason, value }) => ({ label: reason, value }));
    expect(body.creditDecisions).toMatchObject([{ decisionId, explanation, variables }]);
    expect(JSON.stringify(answerDocument(body, cpf, desk.parts.config))).toContain(explanation);
    expect(body.lake).toContainEqual(expect.objectContaining({ table: 'c.notas', rows: 1 }));
    const { remaining } = await erase();
    for (const place of ['database decisoes_credito.pessoa_id', 'lake gold.decisoes_credito', 'lake c.notas'])
      expect(remaining).toContainEqual(expect.objectContaining({ place, rows: 1 }));
    await score(`SELECT id, cpf FROM c.propostas WHERE id::INT <> ${id}`);
    const later = await erase();
    expect(later.remaining.map(({ place }) => place)).not.toContain('lake c.notas');
    expect(later.expiring.map(({ place }) => place)).toContain('lake c.notas');
  });

  test('a feature is neither looked up nor shown once its column is declared personal', async () => {
    const { cpf } = customers[1];
    const today = dayOf(Date.now() - 2 * dayMs);
    await loadReports([{ cpf: punctuated(cpf), nome: 'Ana', referencia: today, chegada: today, nota: 333 }]);
    const { body } = await post({ customer: cpf });
    expect(Object.keys(body.snapshots)).toEqual(['c.bureau', 'c.eventos']);
    const read = async () =>
      desk.call('GET', `/v1/decisions/${body.decisionId}`, { as: await desk.token('CRD01', 'models:read') });
    expect((await read()).body.parts).toContainEqual(
      expect.objectContaining({ variable: 'nota', value: 333 }),
    );
    const stored = await desk.db.query('SELECT FROM decisoes_credito d WHERE d::text LIKE $1', [`%${cpf}%`]);
    expect(stored.rowCount).toBe(0);
    await setProperties(deps.lake, 'c.bureau', { 'lastro.personal': '{"cpf":"masked","nota":"hidden"}' });
    expect(await post({ customer: cpf })).toMatchObject({
      status: 409,
      body: { detail: expect.stringContaining('personal columns nota') },
    });
    const hidden = (await read()).body;
    expect(hidden.withheld).toEqual(['nota']);
    expect(hidden.parts).toContainEqual(expect.objectContaining({ variable: 'nota', value: null }));
    expect(hidden.explanation).not.toMatch(/\d/);
  });
});
