// @module-tag slow
// @module-tag extended
// @module-tag chained
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { openModelDesk } from '../../../test/models/model-desk.ts';
import { portfolioModel } from '../../../test/models/synthetic-portfolio.ts';
import { withOpened } from '../../platform/cli/context.ts';
import { parseConfig } from '../../platform/config.ts';
import { openModelDeps } from '../dependencies.ts';
import { fitVersion } from './fit-version.ts';
import { bindInputs } from './imported-model.ts';

let desk: Awaited<ReturnType<typeof openModelDesk>>;
beforeAll(async () => {
  desk = await openModelDesk();
});
afterAll(() => desk?.close());

const asOf = '2026-04-01';
const numbers = { nota: 'number', restricao: 'number', vencido: 'number', dias_sem_atraso: 'number' };

const train = async (declaration) => {
  await desk.define(declaration);
  const { number } = await desk.model('train', declaration.name, '--as-of', asOf);
  const version = await desk.model('show', declaration.name, String(number));
  const binsOf = (name) =>
    version.artefact.card.characteristics.find(({ variable }) => variable === name)?.bins;
  return { ...version, binsOf };
};

describe('a scorecard with a declared special code', () => {
  let version: Awaited<ReturnType<typeof train>>;
  beforeAll(async () => {
    version = await train(
      portfolioModel('raros', {
        ...numbers,
        dias_sem_atraso: { kind: 'number', special: [9999] },
        loja: 'category',
      }),
    );
    await desk.model('promote', 'raros', '1', '--reason', 'first');
  });

  test('gives a rare flag, a sparse variable and a special code their own bins', async () => {
    expect(version.evaluation.auc).toBeGreaterThanOrEqual(0.785);
    expect(version.binsOf('restricao')[1].points).toBeLessThan(-80);
    const overdue = version.binsOf('vencido').slice(0, -1);
    expect(overdue.length).toBeGreaterThanOrEqual(3);
    expect(overdue[0].points - overdue.at(-1).points).toBeGreaterThan(80);
    expect(version.binsOf('dias_sem_atraso').at(-2)).toMatchObject({
      special: 9999,
      points: expect.toSatisfy((points) => points < -40),
    });
    const flagged = await desk.apply('raros', {
      nota: 620,
      restricao: 1,
      vencido: null,
      dias_sem_atraso: 500,
    });
    expect(flagged).toMatchObject({
      decision: 'refused',
      referred: false,
      probability: expect.toSatisfy((chance) => chance > 0.4),
    });
  });

  test('training excludes a random column with 150 distinct values, and shows its information value (IV) and the reason', async () => {
    const text = await desk.text('show', 'raros', '1');
    expect(text).toMatch(/excluded loja \(IV 0\.\d+\): it predicts no better than chance/);
    expect(text).toMatch(/restricao \(IV 0\.3\d+\)/);
  });

  test('evaluates a version on months that neither training nor calibration saw', () => {
    expect(version.artefact.periods).toEqual({ trainedUntil: '2025-09-01', backtestFrom: '2025-12-01' });
    const { outOfTime, recent } = version.evaluation;
    expect(outOfTime).toMatchObject({ people: 3_000, auc: expect.closeTo(0.78, 1) });
    expect(Math.abs(recent.real - recent.expected)).toSatisfy((gap) => gap > 0.01 && gap < 3 * recent.error);
    // The 21 training months have 21,000 applicants. The bins hold 70 % of them, because 30 % are held out.
    expect(version.binsOf('nota').reduce((sum, { good, bad }) => sum + good + bad, 0) / 21_000).toBeCloseTo(
      0.7,
      1,
    );
  });

  test('reproduces a version byte for byte', { tags: ['long'] }, async () => {
    expect((await desk.model('reproduce', 'raros', '1')).found).toBe(version.versionId);
  });

  test("batch scoring gives a table's rows the same scores as the API, and `--replace` removes the earlier rows", async () => {
    const from = 'SELECT * FROM credito.carteira';
    await desk.model(
      'score',
      'raros',
      '--from',
      'credito.carteira',
      '--key',
      'id',
      '--table',
      'credito.notas',
    );
    const sparse = 'SELECT 99999 AS id, NULL AS nota, NULL AS restricao, 1 AS vencido, 1 AS dias_sem_atraso';
    const counts = await desk.model(
      'score',
      'raros',
      '--from',
      `${from} WHERE id < 60 UNION ALL BY NAME ${sparse}`,
      '--key',
      'id',
      '--table',
      'credito.notas',
      '--replace',
    );
    expect(counts).toMatchObject({ rows: 61, referred: 1 });
    const rows = await desk.sql(
      `SELECT n.*, nota, restricao, vencido, dias_sem_atraso FROM credito.notas n LEFT JOIN credito.carteira c ON c.id::VARCHAR = proposta_id ORDER BY id`,
    );
    expect(rows.at(-1).decisao).toBe('encaminhada');
    for (const { nota, restricao, vencido, dias_sem_atraso, ...row } of rows.slice(0, -1)) {
      const variables = Object.fromEntries(
        Object.entries({ nota, restricao, vencido, dias_sem_atraso }).map(([name, value]) => [
          name,
          value === null ? null : Number(value),
        ]),
      );
      const { score, probability, decision, parts } = await desk.apply('raros', variables);
      expect(row).toMatchObject({
        pontuacao: score,
        probabilidade: expect.closeTo(probability, 12),
        decisao: decision === 'approved' ? 'aprovada' : 'recusada',
        motivos:
          parts
            .filter(({ points }) => points <= -5)
            .map(({ variable }) => variable)
            .join() || null,
      });
    }
  });

  test.each([
    ["someone else's table", ['--key', 'id', '--table', 'credito.carteira'], /credito\.carteira/],
    ['a repeated key', ['--key', 'loja', '--table', 'credito.notas'], /loja is null or repeated/],
  ])(
    'batch scoring refuses to overwrite a table that it did not create, or to use a key column that is not unique: %s',
    async (_name, options, message) => {
      await expect(desk.model('score', 'raros', '--from', 'credito.carteira', ...options)).rejects.toThrow(
        message,
      );
      expect(Number((await desk.sql('SELECT count(*) AS n FROM credito.carteira'))[0].n)).toBe(24_000);
    },
  );

  test('writes and serves a validation report with user text escaped', async () => {
    await desk.model('cut-off', 'raros', '550', '--reason', '<script>alert(1)</script>');
    const { file } = await desk.model('report', 'raros', '--output', join(desk.home, 'report.html'));
    const page = await readFile(file, 'utf8');
    for (const part of [
      'Dados',
      'Curva ROC',
      'Backtest por faixa de rating',
      'PSI da pontuação',
      '<h3>metade</h3>',
      'Promovida a campeã',
      'código 9999',
      'alterado para 550',
    ])
      expect(page).toContain(part);
    expect(page).not.toMatch(/<script|NaN|undefined|https?:/);
    const served = async (area) =>
      fetch(`${desk.url}/v1/models/raros/versions/1/report`, {
        headers: { authorization: `Bearer ${await desk.token(area, 'models:read')}` },
      });
    const response = await served('CRD01');
    expect(response.headers.get('content-security-policy')).toContain("default-src 'none'");
    expect(await response.text()).toContain('Curva ROC');
    expect((await served('CRD02')).status).toBe(404);
    // Simulate a model version trained by Lastro 0.2, which did not store the counts behind the validation
    // report.
    await desk.db.query('DELETE FROM model_validations');
    expect(await (await served('CRD01')).text()).toContain('lastro model report raros 1');
    await desk.model('report', 'raros', '--output', file);
    expect(await (await served('CRD01')).text()).toContain('Curva ROC');
  });
});

test('training detects an undeclared special code, honours manual bins and trends, and does not use protected attributes', {
  tags: ['long'],
}, async () => {
  const { binsOf, artefact } = await train(
    portfolioModel(
      'manual',
      {
        dias_sem_atraso: 'number',
        nota: { kind: 'number', bins: [500, 600, 700] },
        setor: { kind: 'category', bins: [['comercio', 'servicos'], ['industria']] },
        vencido: { kind: 'number', trend: 'falling' },
        idade: { kind: 'number', protected: true, bins: [30] },
      },
      { columns: 'dias_sem_atraso, nota, setor, vencido, 18 + id % 50 AS idade', outOfTimeMonths: 6 },
    ),
  );
  expect(binsOf('dias_sem_atraso').at(-2).special).toBe(9999);
  expect(binsOf('nota').map(({ upTo }) => upTo)).toEqual([500, 600, 700, null, undefined]);
  expect(binsOf('setor').map(({ values }) => values)).toEqual([
    ['comercio', 'servicos'],
    ['industria'],
    [null],
    undefined,
  ]);
  // The definition declares a falling default rate for this variable, but the rate rises, so only one bin
  // remains besides the bin of missing values.
  expect(binsOf('vencido')).toHaveLength(2);
  expect([binsOf('idade'), artefact.periods.trainedUntil]).toEqual([undefined, '2025-06-01']);
  await desk.model('promote', 'manual', '1', '--reason', 'first');
  const { report } = await desk.model('monitor', 'manual', '--as-of', asOf);
  expect(report.groups.filter(({ group }) => group === 'idade').map(({ value }) => value)).toEqual([
    '> 30',
    '≤ 30',
  ]);
});

test.each([
  [1, 'raros', numbers, '1ff20d1ff57b58b4dd341a0cb294e9a595ffd25e0233c24dc9142dc4ff46f5d4'],
  [
    1,
    'ruido',
    { nota: 'number', loja: 'category' },
    'aa49a1902b5c04b5106d548908854a81c6244348986987ca9f66e6008d228af6',
  ],
  [
    2,
    'misto',
    { ...numbers, setor: 'category' },
    '1bb2ee7d2b057810e78c178de7afee4715bd37d6a56886c411d95bc647e6b492',
  ],
])(
  'algorithm %i trains %s to the same bytes as the release that introduced the algorithm',
  async (algorithm, name, variables, released) => {
    const env = { LASTRO_HOME: desk.home };
    const context = {
      env,
      config: () => parseConfig(env),
      postgres: async () => desk.db,
      stderr: process.stderr,
    };
    const declared = Object.fromEntries(
      Object.entries(variables).map(([reason, kind]) => [reason, { kind, reason }]),
    );
    const { versionId } = await withOpened(openModelDeps(context), (deps) =>
      fitVersion(deps, portfolioModel(name, declared), { moment: { asOf, snapshots: {} }, algorithm }),
    );
    expect(versionId).toBe(released);
  },
);

test('binds named ONNX inputs by name and unnamed ones by position, and rejects a partial match', () => {
  expect(bindInputs(['Nota', 'dias'], ['dias', 'nota'])).toEqual(['nota', 'dias']);
  expect(bindInputs(['x0', 'x1'], ['dias', 'nota'])).toEqual(['dias', 'nota']);
  expect(bindInputs(['X'], ['dias', 'nota'])).toEqual(['dias', 'nota']);
  expect(() => bindInputs(['nota', 'atraso'], ['dias', 'nota'])).toThrow('match only in part');
});

describe('the `lastro model new` command', () => {
  const runAsGenerated = async (name, ...options) => {
    const created = await desk.model('new', name, ...options);
    const { objections, evaluation } = await desk.model('train', name);
    expect(objections).toEqual([]);
    await desk.model('promote', name, '1', '--reason', 'first');
    const { variables } = JSON.parse(await readFile(created.request, 'utf8'));
    expect((await desk.apply(name, variables)).decision).toMatch(/approved|refused/);
    const { report } = await desk.model('monitor', name);
    await desk.model('reproduce', name, '1');
    const { file } = await desk.model('report', name, '--output', join(desk.home, `${name}.html`));
    expect(await readFile(file, 'utf8')).not.toMatch(/NaN|undefined|1970/);
    return { ...created, evaluation, report };
  };

  test('`model new` writes an example model that runs end to end without any `groups`', async () => {
    const { report } = await runAsGenerated('exemplo');
    expect(report.alerts).toEqual([]);
  });

  test('proposes a model for a table without dates or ids, whose target is coded 1 and 2', {
    tags: ['long'],
  }, async () => {
    const rows = Array.from(
      { length: 3_000 },
      (_, at) => `${at % 50},${at % 2},Pessoa ${at},${(at * 37) % 101 < 55 - (at % 50) ? 2 : 1}`,
    );
    await desk.load('credito.plano', `renda,sexo,nome,classe\n${rows.join('\n')}\n`);
    const options = ['--from', 'credito.plano', '--target', 'classe'];
    await expect(desk.model('new', 'plano', ...options)).rejects.toThrow(
      'has the values 1 and 2. Name each one that means a default with --bad VALUE',
    );
    const { variables, skipped, evaluation, report } = await runAsGenerated(
      'plano',
      ...options,
      '--bad',
      '2',
    );
    expect(variables).toEqual([
      { name: 'renda', kind: 'number', isProtected: false },
      { name: 'sexo', kind: 'category', isProtected: true },
    ]);
    expect(Object.keys(skipped)).toEqual(['nome']);
    expect(evaluation).toMatchObject({ people: 3_000, outOfTime: null, recent: null });
    expect(report).toMatchObject({ alerts: [], figures: [], groups: [{ value: '0' }, { value: '1' }] });
  });
});
