// @module-tag slow
// @module-tag extended
// @module-tag chained
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { openModelDesk } from '../../../test/models/model-desk.ts';
import { portfolioModel } from '../../../test/models/synthetic-portfolio.ts';
import { openAlertWatch } from '../../../test/services/builders/alert-watch.ts';
import { openMetrics } from '../../platform/metrics.ts';
import { transaction } from '../../platform/postgres/pool.ts';
import { newId } from '../../shared/ids.ts';
import { monitorRun } from '../jobs.ts';
import { requestCutOff, requestPromotion } from '../lifecycle/changes.ts';
import { findVersion } from '../versions/versions.ts';
import { openModelMetrics } from './metrics.ts';

let desk: Awaited<ReturnType<typeof openModelDesk>>;
beforeAll(async () => {
  desk = await openModelDesk();
});
afterAll(() => desk?.close());

const champion = async (declaration, asOf) => {
  await desk.define(declaration);
  await desk.model('train', declaration.name, '--as-of', asOf);
  await desk.model('promote', declaration.name, '1', '--reason', 'first');
};

const alertsOf = async (name, ...options) =>
  (await desk.model('monitor', name, ...options)).report.alerts.map(({ source, name, subject, severity }) =>
    [source ?? 'lake', name, subject, severity].join(' '),
  );

test('fires an alert on a shift in the default rate, and resolves it when the retrained version is promoted', async () => {
  const columns =
    "CASE WHEN nota < 500 THEN 'D' WHEN nota < 600 THEN 'C' WHEN nota < 700 THEN 'B' ELSE 'A' END AS faixa";
  await champion(
    portfolioModel('nivel', { faixa: 'category' }, { columns, bad: 'mau_choque' }),
    '2025-03-31',
  );
  const metrics = openMetrics('test');
  openModelMetrics({ db: desk.db, metrics, log: desk.parts.log });
  const watch = await openAlertWatch({ db: desk.db, metrics });
  const early = 'lake early_defaults pontuacao critical';
  expect(await alertsOf('nivel', '--as-of', '2024-12-31')).toEqual([]);
  expect(await alertsOf('nivel', '--as-of', '2025-03-31')).toEqual([early]);

  // The default rate shifted in January, and the outcomes of two months since then have matured.
  const asOf = '2025-06-01';
  expect(await alertsOf('nivel', '--as-of', asOf)).toEqual(['lake default_rate pontuacao critical', early]);
  expect(await watch.notifiedWithinAMinute()).toContainEqual(expect.stringMatching(/\[Crítico\].*nivel/));
  await transaction(desk.db, (tx) => monitorRun.onDone(tx, desk.parts.jobs, { model: 'nivel' }));
  const { rows } = await desk.db.query(
    `SELECT data -> 'input' AS input FROM pgboss.job WHERE name = 'model_train'`,
  );
  expect(rows).toMatchObject([
    { input: { model: 'nivel', reason: expect.stringContaining('Inadimplência real') } },
  ]);

  // The new version ranks exactly as the champion does, so only better calibration can get it through the
  // gate.
  expect(await desk.model('train', 'nivel', '--as-of', asOf)).toMatchObject({
    number: 2,
    objections: [],
    role: 'challenger',
  });
  expect(await alertsOf('nivel', '--as-of', asOf)).toHaveLength(2);
  const promoted = await desk.call('POST', '/v1/models/nivel/promote', {
    as: await desk.token('CRD01', 'models:write'),
    body: { version: 2, reason: 'Comitê' },
  });
  expect(promoted.body.champion.number).toBe(2);
  expect(await alertsOf('nivel', '--as-of', asOf)).toEqual([]);
  expect(await watch.notifiedWithinAMinute(600_000)).toContainEqual(
    expect.stringMatching(/Resolvido.*nivel/),
  );
  await watch.close();

  // The retrained version ranks applicants only as well as the champion, which is already well calibrated, so
  // a person may promote it.
  const third = await desk.model('train', 'nivel', '--as-of', '2025-09-01');
  expect(third.objections).toEqual([]);
});

test('warns of a renamed category, even if training had rare categories, and still retrains', {
  tags: ['long'],
}, async () => {
  const columns =
    "nota, CASE WHEN dia >= DATE '2025-10-01' AND setor = 'comercio' THEN 'varejo' ELSE setor END AS setor";
  await champion(
    portfolioModel(
      'novas',
      { nota: 'number', setor: 'category' },
      { columns, bad: 'mau_choque', groups: undefined },
    ),
    '2024-12-01',
  );
  const { report, retrain } = await desk.model('monitor', 'novas', '--as-of', '2025-12-31');
  expect(report.drift.find(({ variable }) => variable === 'setor').unknown).toBeCloseTo(0.4, 1);
  expect(report.alerts).toContainEqual(expect.objectContaining({ name: 'quality', subject: 'setor' }));
  expect(report.alerts).toContainEqual(
    expect.objectContaining({ name: 'default_rate', severity: 'critical' }),
  );
  expect(retrain).toContain('Inadimplência');
});

describe('live decisions', () => {
  beforeAll(() =>
    champion(
      portfolioModel('vivo', { nota: 'number', setor: 'category', vencido: 'number' }, { groups: [] }),
      '2025-12-31',
    ),
  );

  const live = async () => (await alertsOf('vivo')).filter((alert) => alert.startsWith('decisions'));
  const forget = () => desk.db.query('DELETE FROM decisoes_credito');
  const applyAll = async (rows) => {
    for (let at = 0; at < rows.length; at += 20)
      await Promise.all(rows.slice(at, at + 20).map((row) => desk.apply('vivo', row)));
  };
  const usual = async () =>
    (
      await desk.sql(
        'SELECT nota::DOUBLE AS nota, setor, vencido::DOUBLE AS vencido FROM credito.carteira WHERE id < 200',
      )
    ).map((row) => ({ ...row }));

  test('`monitor --check` fails if credit applications have stopped reaching the lake', async () => {
    expect(await alertsOf('vivo')).toEqual(['lake volume propostas critical']);
    await expect(desk.model('monitor', 'vivo', '--check')).rejects.toThrow(
      'Nenhuma proposta no lake depois de 12/2025',
    );
  });

  test('raises no alert for decisions that resemble the training data, and one for new categories', async () => {
    const rows = await usual();
    await applyAll(rows);
    expect(await live()).toEqual([]);
    await applyAll(rows.slice(0, 40).map((row) => ({ ...row, setor: 'varejo' })));
    expect(await live()).toEqual(['decisions quality setor warning']);
  });

  test('refers applications with only nulls to a person and raises alerts', async () => {
    await forget();
    const nulls = { nota: null, setor: null, vencido: null };
    const decision = await desk.apply('vivo', nulls);
    expect(decision).toMatchObject({
      decision: 'refused',
      referred: true,
      explored: false,
      review: { outcome: null },
    });
    expect(decision.explanation).toContain('analisado por uma pessoa');
    const waiting = await desk.call('GET', '/v1/decision-reviews', {
      as: await desk.token('CRD01', 'models:write'),
    });
    expect(waiting.body.items).toEqual([decision]);
    await applyAll(new Array(60).fill(nulls));
    expect(await live()).toEqual([
      'decisions approval_rate aprovacao critical',
      'decisions quality nota critical',
      'decisions quality setor critical',
    ]);
    const page = await desk.call('GET', '/v1/models/vivo', { as: await desk.token('CRD01', 'models:read') });
    expect(page.body.live).toMatchObject({
      recent: { decisions: 61, referralRate: 1 },
      months: [{ referred: 61 }],
    });
  });

  test.each([
    ['stop', (day) => (day >= 5 ? 10 : 0), 'decisions volume decisoes critical'],
    ['fall to a fifth', (day) => (day >= 7 ? 20 : 4), 'decisions volume decisoes warning'],
    ['are steady', () => 10, undefined],
  ])(
    'raises a volume alert only if the number of decisions drops: decisions %s',
    async (_name, perDay, expected) => {
      await forget();
      const times = Array.from({ length: 36 }, (_, day) =>
        new Array(perDay(day)).fill(new Date(Date.now() - (day + 0.5) * 86_400_000)),
      ).flat();
      await desk.db.query(
        `INSERT INTO decisoes_credito (decisao_id, modelo, versao, area_id, proposta_id, data_decisao, pontuacao, probabilidade, decisao,
         explorada, propensao, variaveis, cliente_id, requisicao)
       SELECT id, 'vivo', 1, 'CRD01', id, at, 560, 0.1, 'aprovada', false, 1, '{}', 'c', 'r' FROM unnest($1::text[], $2::timestamptz[]) AS t (id, at)`,
        [times.map((at) => newId('dec', at)), times],
      );
      expect((await live()).find((alert) => alert.includes('volume'))).toBe(expected);
    },
  );

  test('applies and audits a changed cut-off, while earlier decisions keep their own', {
    tags: ['long'],
  }, async () => {
    const person = { nota: 680, setor: 'servicos', vencido: null };
    const before = await desk.apply('vivo', person);
    await desk.model('cut-off', 'vivo', String(before.score + 1), '--reason', 'Comitê');
    expect([before.decision, (await desk.apply('vivo', person)).decision]).toEqual(['approved', 'refused']);
    expect((await desk.model('explain', before.decisionId)).cutOff).toBe(545);
    const { rows } = await desk.db.query(
      "SELECT * FROM trilha_auditoria JOIN textos_auditoria USING (recurso) WHERE acao = 'model.cut_off'",
    );
    expect(JSON.stringify(rows)).toContain('Comitê');
    await desk.define(portfolioModel('vivo', { nota: 'number' }));
    expect((await desk.model('train', 'vivo')).number).toBe(2);
    // A retrained version inherits the changed cut-off, unless its definition declares a new one.
    const cutOffAfter = async (approve, asOf) => {
      await desk.define(
        portfolioModel('vivo', { nota: 'number' }, { approve, columns: 'nota, setor, vencido' }),
      );
      const { number } = await desk.model('train', 'vivo', '--as-of', asOf);
      await desk.model('promote', 'vivo', String(number), '--reason', 'x', '--despite-objections');
      return (await desk.apply('vivo', person)).cutOff;
    };
    expect(await cutOffAfter({ from: 545 }, '2025-10-01')).toBe(before.score + 1);
    expect(await cutOffAfter({ from: 530 }, '2025-10-01')).toBe(530);
  });
});

test('a change to a model that requires two-person approval takes effect only after a second person approves', {
  tags: ['long'],
}, async () => {
  const declaration = portfolioModel('dupla', { nota: 'number' }, { promote: 'two_people' });
  await desk.define(declaration);
  await desk.model('train', 'dupla', '--as-of', '2025-06-01');
  const as = (by) => ({ by, reason: `by ${by}`, at: new Date() });
  const promote = async (number, by) => {
    const version = await findVersion(desk.db, 'dupla', String(number));
    return transaction(desk.db, (tx) => requestPromotion(desk.parts.orders, tx, version, as(by)));
  };
  const cutOff = (score, by) => transaction(desk.db, (tx) => requestCutOff(tx, 'dupla', score, as(by)));
  const post = (token) =>
    desk.call('POST', '/v1/models/dupla/promote', { as: token, body: { version: 1, reason: 'x' } });

  expect(await desk.model('promote', 'dupla', '1', '--reason', 'x')).toEqual({
    model: 'dupla',
    status: 'requested',
    effect: expect.objectContaining({ before: null }),
  });
  expect((await desk.model('promote', 'dupla', '1', '--reason', 'again')).status).toBe('requested');
  expect((await post(await desk.token('CRD01', 'models:write'))).body).toMatchObject({
    champion: { number: 1 },
    pending: [],
  });
  expect((await desk.model('show', 'dupla')).history[0].reason).toMatch(/requested by .*: again/);

  expect([await cutOff(500, 'ana'), await cutOff(510, 'bia'), await cutOff(510, 'ana')]).toEqual([
    'requested',
    'requested',
    'applied',
  ]);

  // Removing the two-person rule from the definition does not bypass it.
  await desk.define({
    ...portfolioModel('dupla', { nota: 'number', restricao: 'number' }),
    promote: 'gate',
  });
  expect(await desk.model('train', 'dupla', '--as-of', '2025-12-01')).toMatchObject({
    objections: [],
    role: 'challenger',
  });
  expect([await promote(2, 'ana'), await promote(2, 'bia')]).toEqual(['requested', 'applied']);
});
