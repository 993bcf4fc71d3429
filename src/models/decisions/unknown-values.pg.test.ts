// @module-tag slow
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { applicants, csvOf, seeded } from '../../../test/models/applicants.ts';
import { givenVersion } from '../../../test/models/given-version.ts';
import { openModelDesk } from '../../../test/models/model-desk.ts';
import { withUsualValues } from '../scorecard/onnx.ts';
import { findVersion, loadArtefact, readProvenance } from '../versions/versions.ts';

let desk: Awaited<ReturnType<typeof openModelDesk>>;
const firstModel = async (name, rows) => {
  await desk.load(`c.${name}`, csvOf(rows.map((each, id) => ({ id, ...each }))));
  await desk.model('new', name, '--from', `c.${name}`, '--target', 'mau');
  await desk.model('train', name);
  await desk.model('promote', name, '1', '--reason', 'first');
};
beforeAll(async () => {
  desk = await openModelDesk({ portfolio: false });
  await firstModel(
    'x',
    applicants(5_000).map((each, at) => ({
      ...each,
      vinculo: at % 3 === 0 ? each.vinculo.toUpperCase() : each.vinculo,
    })),
  );
});
afterAll(() => desk?.close());

const usual = { atrasos: 0, renda: 3_000, vinculo: 'clt', restricao: false };
const apply = (change, model = 'x') => desk.apply(model, { ...usual, ...change });

test.each([
  ['restricao', true, [1, 'True', 'verdadeiro', 'SIM']],
  ['restricao', false, [0, 'Não']],
  ['vinculo', 'autonomo', ['autonomo ', 'Autônomo', 'AUTONOMO']],
  ['vinculo', null, ['', '  ']],
])('for the variable %s, every spelling of %j gets the same decision', async (variable, value, spellings) => {
  const { score, decision } = await apply({ [variable]: value });
  expect(score === (await apply({})).score).toBe(value === false);
  for (const spelling of spellings)
    expect(await apply({ [variable]: spelling })).toMatchObject({
      score,
      decision,
      referred: false,
      unknown: [],
    });
});

test.each([
  ['vinculo', 'estagio'],
  ['restricao', null],
  ['atrasos', -1],
  ['atrasos', 9_999],
])(
  'an application whose %s is %j, a value unseen in training, is referred only if the value could change the decision',
  async (variable, value) => {
    const setCutOff = (points) => desk.model('cut-off', 'x', String(points), '--reason', 'x');
    const { score, cutOff } = await apply({ renda: 9_000, [variable]: value });
    onTestFinished(() => setCutOff(cutOff));

    await setCutOff(score - 100);
    expect(await apply({ renda: 9_000, [variable]: value })).toMatchObject({
      outcome: 'approved',
      unknown: [{ variable }],
    });

    await setCutOff(score);
    expect(await apply({ renda: 9_000, [variable]: value })).toMatchObject({
      decision: 'refused',
      outcome: 'pending',
      explanation: expect.stringContaining(value === null ? 'Faltam dados' : 'não foi reconhecida'),
      referred: true,
      unknown: [{ variable, value, treatment: 'refer' }],
    });
  },
);

test('a number far outside the training range is named, and referred if the definition says so', async () => {
  const { declaration } = await readProvenance(desk.db, await findVersion(desk.db, 'x', '1'));
  declaration.variables.renda.outOfRange = 'refer';
  await desk.define({ ...declaration, name: 'faixa' });
  await desk.model('train', 'faixa');
  await desk.model('promote', 'faixa', '1', '--reason', 'first');

  expect(await apply({ renda: 12_000 }, 'faixa')).toMatchObject({ outcome: 'approved', outOfRange: [] });
  expect(await apply({ renda: 71_200 })).toMatchObject({
    outcome: 'approved',
    outOfRange: [{ variable: 'renda', value: 71_200 }],
  });
  expect(await apply({ renda: 71_200 }, 'faixa')).toMatchObject({
    outcome: 'pending',
    explanation: expect.stringContaining('“Renda” não foi reconhecida'),
    unknown: [{ variable: 'renda', treatment: 'refer' }],
  });

  const from = `SELECT renda AS proposta_id, 0 AS atrasos, renda, 'clt' AS vinculo, false AS restricao FROM (VALUES (12000), (71200)) t (renda)`;
  for (const [model, decisao] of [
    ['x', 'aprovada'],
    ['faixa', 'encaminhada'],
  ]) {
    await desk.model('score', model, '--from', from, '--table', `faixas.${model}`);
    expect(await desk.sql(`SELECT decisao, fora_da_faixa FROM faixas.${model} ORDER BY proposta_id`)).toEqual(
      [
        { decisao: 'aprovada', fora_da_faixa: null },
        { decisao, fora_da_faixa: 'renda' },
      ],
    );
  }
});

test('a declared policy for unknown values gives the same score over HTTP and in a batch', async () => {
  const { declaration } = await readProvenance(desk.db, await findVersion(desk.db, 'x', '1'));
  const { variables } = declaration;
  await desk.define({
    ...declaration,
    name: 'politica',
    variables: {
      ...variables,
      restricao: { ...variables.restricao, unknown: 'worst' },
      vinculo: { ...variables.vinculo, unknown: 'average' },
    },
  });
  await desk.model('train', 'politica');
  await desk.model('promote', 'politica', '1', '--reason', 'first');
  expect(await desk.text('show', 'politica', '1')).toMatch(
    /restricao .* an unknown value scores as the worst bin/,
  );
  const { score } = await apply({ restricao: true }, 'politica');
  expect(await apply({ restricao: null }, 'politica')).toMatchObject({
    score,
    referred: false,
    unknown: [{ treatment: 'worst' }],
  });
  const cases = ['estagio', 'Autônomo ', '', 'clt'].flatMap((vinculo) =>
    ['1', 'talvez', ''].map((restricao) => ({ vinculo, restricao })),
  );
  const rows = cases.map(({ vinculo, restricao }, id) => `(${id}, 0, 3000, '${vinculo}', '${restricao}')`);
  for (const model of ['x', 'politica']) {
    await desk.model(
      'score',
      model,
      '--from',
      `FROM (VALUES ${rows}) t (proposta_id, atrasos, renda, vinculo, restricao)`,
      '--table',
      `notas.${model}`,
    );
    for (const row of await desk.sql(`FROM notas.${model}`)) {
      const answer = await apply(cases[row.proposta_id], model);
      expect([
        row.pontuacao,
        row.decisao === 'encaminhada',
        row.desconhecidas?.split(',') ?? [],
        row.motivos?.split(',') ?? [],
      ]).toEqual([
        answer.score,
        answer.referred,
        answer.unknown.map(({ variable }) => variable),
        answer.reasons.map(({ variable }) => variable),
      ]);
    }
  }
});

test.each([250_000, 9_999, 3_000.55, 0])(
  'an income of %d counts as a known value for the credit model, so the application is not referred to a person',
  async (renda) => {
    expect(await apply({ renda })).toMatchObject({ referred: false, unknown: [] });
  },
);

test('a number unlike any in training (a negative, a "no record" code) or in an empty bin is treated as unknown, over HTTP and in a batch', async () => {
  const { declaration } = await readProvenance(desk.db, await findVersion(desk.db, 'x', '1'));
  const { variables } = declaration;
  await desk.define({
    ...declaration,
    name: 'faixas',
    variables: {
      ...variables,
      atrasos: { ...variables.atrasos, bins: [0, 2, 50], special: [-9], unknown: 'worst' },
      vinculo: { ...variables.vinculo, bins: [['clt'], ['autonomo'], ['estagio']] },
    },
  });
  await desk.model('train', 'faixas');
  await desk.model('promote', 'faixas', '1', '--reason', 'first');
  const cases = [
    [3, 3_000, 'clt', null, false],
    [-1, 3_000, 'clt', 'atrasos', false],
    [-9, 3_000, 'clt', 'atrasos', false],
    [60, 3_000, 'clt', 'atrasos', false],
    [3, -1, 'clt', 'renda', true],
    [3, 9_999_999, 'clt', 'renda', true],
    [3, 10_000_000, 'clt', null, false],
    // No bin of vinculo would get this applicant approved.
    [3, 3_000, 'Estágio', 'vinculo', false],
  ] as const;
  const rows = cases.map(
    ([atrasos, renda, vinculo], id) => `(${id}, ${atrasos}, ${renda}, '${vinculo}', false)`,
  );
  const from = `FROM (VALUES ${rows}) t (proposta_id, atrasos, renda, vinculo, restricao)`;
  await desk.model('score', 'faixas', '--from', from, '--table', 'notas.faixas');
  const scored = await desk.sql('FROM notas.faixas ORDER BY proposta_id');
  for (const [at, [atrasos, renda, vinculo, unknown, referred]] of cases.entries()) {
    const answer = await apply({ atrasos, renda, vinculo }, 'faixas');
    expect(answer).toMatchObject({ referred, unknown: unknown ? [{ variable: unknown }] : [] });
    const { pontuacao, desconhecidas, decisao } = scored[at];
    expect([pontuacao, desconhecidas, decisao === 'encaminhada']).toEqual([answer.score, unknown, referred]);
    if (unknown !== 'atrasos') continue;
    expect(answer.score).toBe(scored[0].pontuacao);
    expect(answer.reasons[0].text).toBe('A informação sobre “Atrasos” não foi reconhecida.');
  }
});

test("for a model imported from ONNX, an applicant's unknown value is replaced with the variable's typical value", async () => {
  const { card } = await loadArtefact(desk.db, 'x', 1);
  const person = { atrasos: -1, renda: 250_000, vinculo: 'estagio', restricao: null };
  expect(withUsualValues({ usual }, card, person)).toEqual({ ...usual, renda: 250_000 });
});

test('a percentage written without the percent sign is not accepted as a cut-off in points', async () => {
  const cutOff = (text) => desk.model('cut-off', 'faixas', text, '--reason', 'x');
  await expect(cutOff('12')).rejects.toThrow('would approve everybody. For a default probability, write 12%');
  const { status } = await desk.call('POST', '/v1/models/faixas/cut-off', {
    as: await desk.token('CRD01', 'models:write'),
    body: { cutOff: 12, reason: 'x' },
  });
  expect(status).toBe(422);
  expect((await cutOff('12 %')).maxProbability).toBeCloseTo(0.12, 1);
  expect(await cutOff('0')).toMatchObject({ cutOff: 0 });
  const { declaration } = await readProvenance(desk.db, await findVersion(desk.db, 'x', '1'));
  await desk.define({ ...declaration, name: 'doze', approve: { from: 12 }, promote: 'gate' });
  expect(await desk.model('train', 'doze')).toMatchObject({
    role: null,
    objections: [expect.stringContaining('write `maxProbability: 0.12`')],
  });
});

test('a version with no unknown-value policy scores an unseen number by its bin, and reports it as unknown', async () => {
  const bin = (range, points, good = 9) => ({ ...range, points, good, bad: good, woe: points });
  const missing = bin({ missing: true }, 0, 0);
  const characteristics = Object.entries({
    atrasos: [bin({ upTo: 0 }, 10), bin({ upTo: 90 }, -20), bin({ upTo: null }, 0, 0), missing],
    saldo: [bin({ upTo: -50 }, -5), bin({ upTo: null }, 5), missing],
  }).map(([variable, bins]) => ({ variable, kind: 'number', weight: -1, value: 1, bins }));
  await givenVersion(desk.db, {
    model: 'antigo',
    card: { base: 560, characteristics },
    approve: { from: 550 },
  });
  await desk.model('promote', 'antigo', '1', '--reason', 'first');
  expect(await desk.apply('antigo', { atrasos: -1, saldo: -9_000 })).toMatchObject({
    score: 565,
    decision: 'approved',
    unknown: [{ variable: 'atrasos', value: -1, treatment: 'outermost' }],
  });
  expect((await desk.apply('antigo', { atrasos: 400, saldo: 1e6 })).unknown).toEqual([
    { variable: 'atrasos', value: 400, treatment: 'average' },
  ]);
});

test('a model that has separate bins for two spellings of a category scores a third spelling as the worse one, and reports unknown values', async () => {
  const bin = (values, points) => ({ values, points, good: 9, bad: 9, woe: points });
  const missing = { missing: true, points: 0, good: 0, bad: 0, woe: 0 };
  const characteristic = (variable, ...bins) => ({
    variable,
    kind: 'category',
    weight: -1,
    value: 1,
    bins: [...bins, missing],
  });
  const characteristics = [
    characteristic('restricao', bin(['true'], -30), bin(['false'], 5)),
    characteristic('cidade', bin(['SANTOS'], -13), bin(['Santos'], 1), bin([null], 2)),
  ];
  await givenVersion(desk.db, { card: { base: 560, characteristics }, approve: { from: 550 } });
  await desk.model('promote', 'giro', '1', '--reason', 'first');
  expect(await desk.apply('giro', { restricao: 1, cidade: 'santos' })).toMatchObject({
    score: 517,
    decision: 'refused',
    unknown: [],
  });
  expect(await desk.apply('giro', { restricao: null, cidade: 'Itu' })).toMatchObject({
    score: 562,
    unknown: [{ treatment: 'average' }, { value: 'Itu', treatment: 'rare' }],
  });
});

test("refusal reasons describe the applicant's bin, and cover only the variables that lowered the score", async () => {
  const { explanation, reasons } = await apply({ renda: 1_600, atrasos: 5, restricao: true });
  expect(reasons.map(({ variable }) => variable).sort()).toEqual(['atrasos', 'renda', 'restricao']);
  for (const sentence of [/Consta “Restricao”\./, /“Renda” é baixo \(1\.600\)/, /“Atrasos” é alto \(5\)/])
    expect(explanation).toMatch(sentence);
  expect((await apply({ renda: 1_600, restricao: true, vinculo: null })).explanation).toContain(
    'Não há informação sobre “Vinculo”.',
  );
});

test('an application with only blank values is referred, and its review determines the outcome', async () => {
  const { decisionId, referred } = await desk.apply('x', {
    atrasos: null,
    renda: null,
    restricao: '',
    vinculo: '',
  });
  expect(referred).toBe(true);
  const { body } = await desk.call('POST', `/v1/decisions/${decisionId}/review/answer`, {
    as: await desk.token('CRD01', 'models:write'),
    body: { outcome: 'changed', answer: 'Dados conferidos.' },
  });
  expect(body).toMatchObject({
    outcome: 'approved',
    explanation: 'O pedido foi aprovado após a análise de uma pessoa.',
  });
  expect(await desk.text('explain', decisionId)).toMatch(
    /referred on .*review: changed .*outcome: approved/s,
  );
});

test('monitoring a model whose data has no dates reports that nothing was measured, until new rows are loaded and their drift is reported', async () => {
  await desk.db.query('DELETE FROM decisoes_credito');
  await expect(desk.model('monitor', 'x', '--check')).rejects.toThrow('nothing was measured');
  const later = applicants(500).map((each, at) => ({
    id: 5_000 + at,
    ...each,
    renda: each.renda * 100,
    atrasos: '',
    mau: '',
  }));
  await desk.load('c.x', csvOf(later));
  await expect(desk.model('monitor', 'x', '--check')).rejects.toThrow(
    /Atrasos: sem valor em 100,0%.*Renda: PSI/,
  );
});

test('a scorecard with hundreds of categories scores a batch within the default memory limit', async () => {
  const draw = seeded(2);
  const wide = ['cidade', 'regiao', 'faixa', 'ocupacao', 'loja', 'empregador'];
  const rows = Array.from({ length: 10_000 }, () => {
    const picks = wide.map(() => Math.floor(draw() * 100));
    const odds = picks.reduce((sum, pick) => sum + (pick - 50) / 45, -1.5);
    return {
      ...Object.fromEntries(wide.map((name, at) => [name, `v${picks[at]}`])),
      mau: Number(draw() < 1 / (1 + Math.exp(-odds))),
    };
  });
  await firstModel('cidades', rows);
  expect((await desk.model('show', 'cidades', '1')).artefact.card.characteristics).toHaveLength(6);
  expect(
    await desk.model('score', 'cidades', '--from', 'c.cidades', '--key', 'id', '--table', 'notas.cidades'),
  ).toMatchObject({ rows: 10_000 });
});
