// @module-tag slow
// @module-tag extended
// @module-tag chained
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { applicants, csvOf, seeded } from '../../../test/models/applicants.ts';
import { givenVersion } from '../../../test/models/given-version.ts';
import { openModelDesk } from '../../../test/models/model-desk.ts';
import { loadWithCutOff } from '../versions/cut-off.ts';

let desk: Awaited<ReturnType<typeof openModelDesk>>;
beforeAll(async () => {
  desk = await openModelDesk({ portfolio: false });
});
afterAll(() => desk?.close());

const draw = seeded(5);
const day = (month, at) => new Date(Date.UTC(2024, month, 1 + (at % 28))).toISOString().slice(0, 10);
const propose = async (name, rows, ...options) => {
  await desk.load(`c.${name}`, csvOf(rows));
  return desk.model('new', name, '--from', `c.${name}`, '--target', 'mau', ...options);
};
const definition = (name, table, variables, more = {}) => ({
  name,
  about: name,
  area: 'CRD01',
  months: 3,
  applications: `SELECT *, mau = 1 AS inadimplente FROM ${table}`,
  variables: Object.fromEntries(
    Object.entries(variables).map(([each, fields]) => [
      each,
      { kind: 'number', reason: `Dado ${each}`, source: 'x', ...fields },
    ]),
  ),
  approve: { from: 530 },
  ...more,
});
const objectionsTo = async (declaration) => {
  await desk.define(declaration);
  return (await desk.model('train', declaration.name)).objections;
};
const report = async (name, number) =>
  readFile((await desk.model('report', name, number, '--output', join(desk.home, 'r.html'))).file, 'utf8');

describe('the variables of a version', () => {
  let proposal: { variables: object[]; skipped: object; proxies: string[] };
  const flags = [
    'estadocivil',
    'est_civil',
    'feminino',
    'gestante',
    'pcd',
    'indigena',
    'estrangeiro',
    'tp_sexo',
  ];
  beforeAll(async () => {
    const rows = applicants(3_000)
      .sort((one, next) => one.mau - next.mau)
      .map((each, at) => ({
        ...each,
        numero_contrato: 700_001 + at,
        column_1: at,
        dias_em_atraso_hoje: each.mau ? 91 + (at % 200) : at % 10,
        salario: each.renda,
        sexo: Number(each.restricao),
        vazia: '',
        ...Object.fromEntries(
          [...flags, 'idade', 'ano_nascimento', 'cep', 'cor_veiculo'].map((name) => [
            name,
            Math.floor(draw() * 3),
          ]),
        ),
      }));
    proposal = await propose('base', rows, '--granted', 'dias_em_atraso_hoje');
  });

  test('a model generated from a table skips identifier columns, marks protected attributes and lists the columns that may be proxies for them', () => {
    expect(proposal).toMatchObject({ id: 'numero_contrato', skipped: { column_1: 'it is an identifier' } });
    expect(proposal.variables.filter(({ isProtected }) => isProtected).map(({ name }) => name)).toEqual([
      'sexo',
      ...flags,
    ]);
    expect(proposal.proxies).toEqual(['idade', 'ano_nascimento', 'cep']);
  });

  test('the gate objects to a variable that leaks the outcome, unless it has a justification', async () => {
    expect(await objectionsTo(definition('vaza', 'c.base', { dias_em_atraso_hoje: {} }))).toEqual([
      expect.stringMatching(/^dias_em_atraso_hoje predicts too well/),
    ]);
    await expect(desk.model('promote', 'vaza', '1', '--reason', 'x')).rejects.toThrow('predicts too well');
    expect(await report('vaza', '1')).toMatch(/1\. Conclusão<\/h2>.{0,40}não atende.*prevê bem demais/);
    await desk.model('promote', 'vaza', '1', '--reason', 'Comitê', '--despite-objections');
    expect(await desk.text('show', 'vaza')).toMatch(/Comitê\)\n +overruled: dias_em_atraso_hoje/);
    expect(
      await objectionsTo(
        definition('vaza', 'c.base', { dias_em_atraso_hoje: { justification: 'Outro contrato' } }),
      ),
    ).not.toContainEqual(expect.stringContaining('too well'));
  });

  test('duplicate, empty and unlabelled variables are notices, which do not stop an automatic promotion', async () => {
    await desk.define(
      definition(
        'avisos',
        'c.base',
        { renda: { reason: 'renda' }, salario: { reason: 'Salario' }, vazia: {} },
        { promote: 'gate' },
      ),
    );
    expect(await desk.model('train', 'avisos')).toMatchObject({
      role: 'champion',
      notices: [/^renda and salario are duplicates/, /^vazia is empty/, /`reason` of renda$/].map((text) =>
        expect.stringMatching(text),
      ),
    });
  });

  test('overruling one objection leaves the others standing', async () => {
    await objectionsTo(definition('duas', 'c.base', { renda: {}, sexo: {} }, { approve: { from: 12 } }));
    const promote = (...more) =>
      desk.model('promote', 'duas', '1', '--reason', 'x', '--overrule', 'cut-off', ...more);

    await expect(promote()).rejects.toThrow(/add --overrule protected:sexo$/);
    expect(await promote('--overrule', 'protected:sexo')).toMatchObject({ champion: 1 });
    expect(await report('duas', '1')).toMatch(
      /apesar desta objeção: sexo parece um atributo protegido.*2\. Dados/s,
    );

    // Earlier releases stored only the text.
    await desk.db.query(
      `UPDATE model_roles SET overruled = '["sexo looks like a protected attribute"]', overruled_details = NULL WHERE model = 'duas'`,
    );
    expect((await desk.model('show', 'duas')).history[0].overruled[0]).toMatch(/^sexo looks like/);
  });

  test.each([
    ['a serial number', { column_1: {} }, /^column_1 looks like an identifier/],

    ['a protected attribute', { renda: {}, sexo: {} }, /^sexo looks like a protected attribute/],

    [
      'an adverse impact',
      { renda: {}, restricao: {}, sexo: { kind: 'category', protected: true } },
      /sexo is 1 are approved 0\.\d\d times/,
    ],
  ])(
    "the promotion gate raises one objection that names the defect of a model's variables: %s",
    async (name, variables, objection) => {
      const model = name.replaceAll(' ', '_');
      expect(await objectionsTo(definition(model, 'c.base', variables))).toEqual([
        expect.stringMatching(objection),
      ]);
    },
  );
});

test('the gate objects to a generated model whose training data have no outcomes of refused applicants, as none was approved for exploration', async () => {
  const rows = applicants(3_000).map((each, at) => ({
    proposta_id: at,
    aprovada: !each.restricao,
    ...each,
    mau: each.restricao ? '' : each.mau,
  }));
  await propose('cega', rows);
  expect((await desk.model('train', 'cega')).objections).toContainEqual(
    expect.stringContaining('no refused applicants were explored'),
  );
});

describe('versions of one model', () => {
  const all = { renda: {}, atrasos: {}, vinculo: { kind: 'category' }, restricao: { kind: 'category' } };
  const train = async (variables, approve, asOf = '2025-03-31') => {
    const applications =
      'SELECT id AS proposta_id, dia AS data_proposta, mau = 1 AS inadimplente, * FROM c.ano';
    await desk.define(definition('governo', 'c.ano', variables, { applications, approve }));
    return desk.text('train', 'governo', '--as-of', asOf);
  };
  const change = (...args) => desk.text(args[0], 'governo', ...args.slice(1), '--reason', 'x');
  const post = async (path, body) =>
    desk.call('POST', `/v1/models/governo/${path}`, {
      as: await desk.token('CRD01', 'models:write'),
      body: { reason: 'x', ...body },
    });
  const dated = (rows, month) =>
    csvOf(
      rows.map((each, at) => ({
        id: month * 1e5 + at,
        dia: day(month + Math.floor(at / 1_000), at),
        ...each,
      })),
    );
  beforeAll(async () => {
    await desk.load('c.ano', dated(applicants(12_000), 0));
    await train(all, { from: 500 });
    await train({ renda: {} }, { from: 510 });
    await change('promote', '1');
  });

  test('a version is compared with whichever version is champion at the time of its promotion', async () => {
    const worse = /worse than the champion: AUC 0\.6\d+ against 0\.7\d+/;
    expect((await post('promote', { version: 2 })).body.detail).toMatch(
      /not been compared with the champion, version 1/,
    );
    await expect(change('promote', '2')).rejects.toThrow(worse);
    expect((await post('promote', { version: 2 })).body.detail).toMatch(worse);
    const page = await report('governo', '2');
    for (const part of [
      'Definição de inadimplência',
      '>Treino<',
      'Teste (meses do treino)',
      'p (Wald)',
      'PSI por variável',
      'Campeã (versão 1)',
    ])
      expect(page).toContain(part);
    expect(await report('governo', '1')).toContain('Maiores correlações');
  });

  test('each version keeps its own cut-off, which a rollback restores, prints and audits', async () => {
    await change('cut-off', '560');
    expect(await change('promote', '2', '--despite-objections')).toContain('approves from 510 points');
    await change('cut-off', '555');
    expect(await change('rollback')).toContain('approves from 560 points');
    expect(
      (await desk.apply('governo', { renda: 5_000, atrasos: 0, vinculo: 'clt', restricao: false })).cutOff,
    ).toBe(560);
    const { rows } = await desk.db.query(
      "SELECT t::text AS line FROM trilha_auditoria t WHERE t::text LIKE '%model.promote%'",
    );
    expect(rows.some(({ line }) => /cutOffBefore"+: ?555/.test(line) && /cutOff"+: ?560/.test(line))).toBe(
      true,
    );
  });

  test('training reports that a score cut-off admits more risk after defaults rise, and a cut-off set as a probability survives a promotion', {
    tags: ['long'],
  }, async () => {
    await desk.load('c.ano', dated(applicants(6_000, { seed: 3, shift: 1 }), 12));
    const [now, before] = [
      ...(await train(all, { from: 500 }, '2025-06-30')).matchAll(
        /from 560 points, a default probability of up to ([\d.]+)/g,
      ),
    ];
    expect(Number(now[1])).toBeGreaterThan(1.8 * Number(before[1]));
    const { cutOffs } = (await desk.model('show', 'governo', '3')).evaluation;
    const pooled = (await desk.model('show', 'governo', '1')).evaluation.cutOffs;
    const rateAt530 = (rows) => rows.find(({ score }) => score === 530).defaultRate;
    expect(rateAt530(cutOffs)).toBeGreaterThan(1.8 * rateAt530(pooled));
    expect((await post('cut-off', { cutOff: 1, maxProbability: 0.1 })).status).toBe(422);
    const first = await desk.model('cut-off', 'governo', '16%', '--reason', 'x');
    const third = await desk.model('promote', 'governo', '3', '--reason', 'x');
    expect(third.cutOff).toBeGreaterThan(first.cutOff + 15);
    for (const { maxProbability } of [first, third])
      expect(maxProbability).toSatisfy((chance) => chance > 0.15 && chance <= 0.16);
    await expect(change('promote', '1')).rejects.toThrow('worse than the champion');
    expect(await train(all, { maxProbability: 0.1 }, '2025-06-30')).toMatch(
      /it approves from \d+ points, a default probability of up to (9\.\d|10\.0) %/,
    );
  });
});

test('cut-offs stored by release 0.3 are attributed to the versions that used them', async () => {
  const promote = async (change) => {
    const { number } = await givenVersion(desk.db, change);
    await desk.model('promote', 'giro', String(number), '--reason', 'x', '--despite-objections');
  };
  const set = (cutOff, declared) =>
    desk.db.query(
      "INSERT INTO model_cut_offs (model, cut_off, declared, changed_by, changed_at, reason) VALUES ('giro', $1, $2, 'a', now(), 'x')",
      [cutOff, declared],
    );
  await promote({});
  await set(600, 560);
  await promote({ months: 7 });
  await promote({ approve: { from: 500 } });
  await set(510, 500);
  await promote({ months: 8 });
  const cutOffs = await Promise.all(
    [1, 2, 3, 4].map(async (each) => (await loadWithCutOff(desk.db, 'giro', each)).approve.from),
  );
  expect(cutOffs).toEqual([600, 600, 510, 560]);
});

test('a new version assigns applications to dates in São Paulo time', async () => {
  const applications =
    "SELECT *, mau = 1 AS inadimplente, TIMESTAMPTZ '2025-01-31 22:00:00-03' AS data_proposta FROM c.base";
  await objectionsTo(definition('noite', 'c.base', { renda: {} }, { applications }));
  const { rows } = await desk.db.query(
    "SELECT counts -> 'months' -> 0 ->> 'name' AS month FROM model_validations WHERE model = 'noite'",
  );
  expect(rows).toEqual([{ month: '2025-01-01' }]);
});

describe('changing the champion', () => {
  const change = (...words) => desk.model(...words, '--reason', 'x');
  const promote = (number) => change('promote', 'volta', String(number), '--despite-objections');
  const rollback = async () => (await change('rollback', 'volta')).champion;
  beforeAll(async () => {
    for (const from of [501, 502, 503]) await givenVersion(desk.db, { model: 'volta', approve: { from } });
  });

  test('a rollback never returns to a version that was rolled back', async () => {
    await promote(1);
    await promote(2);
    expect(await rollback()).toBe(1);
    await promote(3);
    expect(await rollback()).toBe(1);
    await expect(rollback()).rejects.toThrow('no previous champion');
    for (const number of [2, 3, 1]) await promote(number);
    expect([await rollback(), await rollback()]).toEqual([3, 2]);
  });

  test('the former champion’s monitoring results are not shown for the new champion', async () => {
    await promote(2);
    await desk.db.query(`INSERT INTO model_reports VALUES ('volta', 2, now(), '{"alerts": []}')`);
    const as = await desk.token('CRD01', 'models:read');
    const measured = async () =>
      [
        (await desk.call('GET', '/v1/models/volta', { as })).body,
        (await desk.call('GET', '/v1/models', { as })).body.items.find(({ model }) => model === 'volta'),
      ].map(({ measuredAt }) => measuredAt !== null);
    expect(await measured()).toEqual([true, true]);
    await promote(3);
    expect(await measured()).toEqual([false, false]);
  });
});
