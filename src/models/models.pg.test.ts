// @module-tag slow
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { mintToken } from '../../sandbox/token.ts';
import { givenVersion } from '../../test/models/given-version.ts';
import { type Desk, openDesk } from '../../test/services/builders/desk.ts';
import type { Principal } from '../platform/http/auth.ts';
import { openMetrics } from '../platform/metrics.ts';
import { transaction } from '../platform/postgres/pool.ts';
import type { DecisionPage } from './decisions/decisions.ts';
import { removeExpiredDecisions } from './decisions/retention.ts';
import { answerReview } from './decisions/review.ts';
import type { DecisionView } from './decisions/view.ts';
import { monitorRun } from './jobs.ts';
import type { ModelView } from './models.ts';
import { openModelMetrics } from './monitoring/metrics.ts';
import { addChallenger, currentRoles, promote } from './versions/roles.ts';
import type { Version } from './versions/versions.ts';

const model = 'giro';
let desk: Desk;
let first: Version;
let second: Version;
beforeAll(async () => {
  desk = await openDesk({ worker: false });
  first = await givenVersion(desk.db);
  second = await givenVersion(desk.db, { months: 7 }, ['it is not better']);
  await put(first);
});
afterAll(() => desk?.close());

const put = (version: Version): Promise<void> =>
  transaction(desk.db, (tx) =>
    promote(desk.parts.orders, tx, version, {
      by: 'ana',
      reason: 'teste',
      at: new Date(),
      despiteObjections: true,
    }),
  );

const call = async <Body>(method: string, path: string, scope: string, body?: object, area = 'CRD01') =>
  desk.call<Body>(method, path, { as: await desk.token(area, scope), body });

const application = {
  applicationId: 'p-1',
  amountCents: 100_000_00,
  variables: { atrasos: 4, uso: 0.97, cor: 'azul' },
};

const decide = async (body: object, headers: Record<string, string> = {}) =>
  desk.call<DecisionView>('POST', `/v1/models/${model}/decisions`, {
    as: await desk.token('CRD01', 'models:decide'),
    body,
    headers,
  });

const messagesOf = async (about: string): Promise<object[]> => {
  const { rows } = await desk.db.query<{ corpo: string }>(
    'SELECT corpo FROM mensagens WHERE envelope_id = $1 ORDER BY transacao, sequencia',
    [about],
  );
  return rows.map(({ corpo }) => JSON.parse(corpo) as object);
};

test('returns the existing version when an identical artefact is stored again', async () => {
  expect(await givenVersion(desk.db)).toEqual(first);
});

describe('champion and challenger roles', () => {
  test('a model always has exactly one champion version during concurrent promotions', async () => {
    const found = new Set<number | undefined>();
    let isOver = false;
    const asking = (async () => {
      while (!isOver) found.add((await currentRoles(desk.db, model)).champion);
    })();
    for (let round = 0; round < 5; round++) await Promise.all([put(second), put(first), put(second)]);
    await put(first);
    isOver = true;
    await asking;
    expect([...found].sort()).toEqual([1, 2]);
    const { rows } = await desk.db.query(
      `SELECT lower(during) = lag(upper(during)) OVER (ORDER BY during) AS follows FROM model_roles WHERE role = 'champion' ORDER BY during`,
    );
    expect(rows.slice(1).every(({ follows }) => follows)).toBe(true);
    await expect(
      desk.db.query(
        `INSERT INTO model_roles (model, role, number, during, given_by, reason) VALUES ($1, 'champion', 2, tstzrange(now(), NULL), 'x', 'x')`,
        [model],
      ),
    ).rejects.toThrow('model_roles_one_at_a_time');
  });

  test("promotes a model despite the gate's objections only on explicit request, and never rolls back to a version that was itself rolled back", async () => {
    const post = (path: string, body: object) =>
      call<ModelView>('POST', `/v1/models/${model}/${path}`, 'models:write', body);
    const given = { version: 2, reason: 'Comitê' };
    expect((await post('promote', given)).status).toBe(409);
    const promoted = await post('promote', { ...given, despiteObjections: true });
    expect(promoted.body.champion?.number).toBe(2);
    expect((await post('rollback', { reason: 'Engano' })).body.champion?.number).toBe(1);
    expect((await post('rollback', { reason: 'Engano' })).status).toBe(409);
    // A rollback request that names the champion it replaces is safe to retry after a lost response.
    const third = await givenVersion(desk.db, { months: 8 });
    for (const version of [second, third]) await put(version);
    for (const back of [
      { reason: 'Engano', champion: 3 },
      { reason: 'Outro engano', champion: 3 },
    ])
      expect((await post('rollback', back)).body.champion?.number).toBe(2);
    expect((await post('rollback', { reason: 'Engano' })).body.champion?.number).toBe(1);
    expect((await messagesOf(model)).at(-1)).toMatchObject({ type: 'model.promoted', model, version: 1 });
  });

  test('shows the champion in the model, version and list responses, only to the owning area', async () => {
    const read = await call<ModelView>('GET', `/v1/models/${model}`, 'models:read');
    expect(read.body).toMatchObject({ champion: { number: 1 }, months: 6, cutOff: 560, figures: [] });
    const versions = await call<{ items: object[] }>('GET', `/v1/models/${model}/versions`, 'models:read');
    expect(versions.body.items).toMatchObject([
      { number: 3, role: null },
      { number: 2, role: null },
      { number: 1, role: 'champion' },
    ]);
    const list = await call<{ items: object[] }>('GET', '/v1/models', 'models:read');
    expect(list.body.items).toMatchObject([{ model, champion: 1 }]);
    const other = await call('GET', `/v1/models/${model}`, 'models:read', undefined, 'CRD02');
    expect(other.status).toBe(404);
  });
});

describe('credit decisions', () => {
  test('stores a decision with its reasons and replays it for the same idempotency key', async () => {
    const answer = await decide(application, { 'idempotency-key': 'um' });
    expect(answer.status).toBe(201);
    expect(answer.body).toMatchObject({
      version: 1,
      decision: 'refused',
      explored: false,
      applicationId: 'p-1',
      explanation:
        'O pedido foi recusado. O valor de “Atrasos nos últimos 12 meses” é alto (4). O valor de “Uso do limite” é alto (0,97).',
      parts: [
        { variable: 'atrasos', value: 4, points: -74, source: 'bureau' },
        { variable: 'uso', value: 0.97, points: -41 },
      ],
    });
    const again = await decide(application, { 'idempotency-key': 'um' });
    expect([again.text, again.headers.get('idempotent-replayed')]).toEqual([answer.text, 'true']);
    const path = answer.headers.get('location') ?? '';
    expect((await call('GET', path, 'models:read')).body).toEqual(answer.body);
    expect((await call('GET', path, 'models:read', undefined, 'CRD02')).status).toBe(404);
    const { decisionId } = answer.body;
    const newest = async () =>
      (await call<{ messages: object[] }>('GET', '/v1/messages', 'orders:read')).body.messages.at(-1);
    // A message appears only after all older transactions end, including those of other tests on this server.
    await expect.poll(newest).toMatchObject({ type: 'credit.decided', decisionId, applicationId: 'p-1' });
  });

  test('rejects missing variables, values of the wrong type and unstorable text', async () => {
    const answer = await decide({ ...application, variables: { uso: 'muito' } });
    expect(answer.status).toBe(422);
    expect(answer.body).toMatchObject({
      violations: [
        {
          pointer: '/variables/atrasos',
          message: expect.stringContaining('send null if the value is unknown'),
        },
        { pointer: '/variables/uso', message: expect.stringContaining('expected a number') },
      ],
    });
    expect((await decide({ ...application, applicationId: 'a\0' })).status).toBe(422);
  });

  test('decides an application even if the challenger fails to score it', async () => {
    const onnx = { file: 'bm8gbW9kZWw=', inputs: [], usual: {}, learnedUntil: '2026-01-01' };
    const broken = await givenVersion(desk.db, { onnx });
    const given = { by: 'ana', reason: 'teste' };
    await transaction(desk.db, (tx) => addChallenger(tx, broken, given));
    expect((await decide({ ...application, applicationId: 'p-3' })).status).toBe(201);
    await transaction(desk.db, (tx) => addChallenger(tx, second, given));
    expect((await decide({ ...application, applicationId: 'p-4' })).status).toBe(201);
    const { rows } = await desk.db.query(
      `SELECT desafiante, desafiante_pontuacao FROM decisoes_credito WHERE proposta_id IN ('p-3', 'p-4') ORDER BY proposta_id`,
    );
    expect(rows).toEqual([
      { desafiante: broken.number, desafiante_pontuacao: null },
      { desafiante: 2, desafiante_pontuacao: 445 },
    ]);
  });

  test('opens a review on request and lets only a person answer it, once', async () => {
    const { decisionId } = (await decide({ ...application, applicationId: 'p-2' })).body;
    const path = `/v1/decisions/${decisionId}/review`;
    const asked = await call<DecisionView>('POST', path, 'models:decide', { request: 'Foram contestados.' });
    const { requestedAt = '', answerBy = '' } = asked.body.review ?? {};
    expect(Date.parse(answerBy) - Date.parse(requestedAt)).toBe(10 * 86_400_000);
    const waiting = await call<DecisionPage>('GET', '/v1/decision-reviews', 'models:write');
    expect(waiting.body.items.map((each) => each.decisionId)).toEqual([decisionId]);
    const answer = { outcome: 'changed' as const, answer: 'Atrasos baixados.' };
    const system = await mintToken({
      issuer: desk.sandbox.issuer,
      area: 'CRD01',
      scope: 'models:write',
      system: true,
    });
    expect((await desk.call('POST', `${path}/answer`, { as: system.token, body: answer })).status).toBe(403);
    const person: Principal = {
      clientId: 'portal',
      subject: 'clara',
      kind: 'person',
      scopes: new Set(),
      areas: new Set(['CRD01']),
      clients: new Set(),
    };
    const review = () =>
      answerReview(desk.parts.orders, { principal: person, requestId: 'r' }, decisionId, answer);
    expect((await review()).review).toMatchObject(answer);
    await expect(review()).rejects.toThrow('This decision has no open review');
    expect(await messagesOf(decisionId)).toMatchObject([
      { type: 'credit.decided' },
      { type: 'credit.reviewed', applicationId: 'p-2' },
    ]);
  });

  test('deletes decisions after the retention period unless a review is open or a legal hold applies', async () => {
    const kept = (await decide({ ...application, applicationId: 'p-5' })).body;
    await call('POST', `/v1/decisions/${kept.decisionId}/review`, 'models:decide', { request: 'Por quê?' });
    const removedAfter = (days: number, change = {}) =>
      removeExpiredDecisions({
        ...desk.parts,
        clock: () => new Date(Date.now() + days * 86_400_000),
        ...change,
      });
    expect(await removedAfter(3_649)).toBe(0);
    const partners = { parameters: () => Promise.reject(new Error('the partner is away')) };
    expect(await removedAfter(3_651, { partners })).toBe(0);
    await desk.db.query(
      `INSERT INTO archive_areas (area_id, hold_reason, hold_since, hold_by) VALUES ('CRD01', 'Processo 1', now(), 'x')`,
    );
    expect(await removedAfter(3_651)).toBe(0);
    await desk.db.query('DELETE FROM archive_areas');
    expect(await removedAfter(3_651)).toBe(4);
    const { rows } = await desk.db.query('SELECT proposta_id FROM decisoes_credito');
    expect(rows).toEqual([{ proposta_id: 'p-5' }]);
  });
});

test('exports critical alerts as a metric and queues retraining if monitoring found a reason', async () => {
  const alerts = [
    { name: 'auc', severity: 'critical' },
    { name: 'drift', severity: 'warning' },
  ];
  await desk.db.query(
    `INSERT INTO model_reports (model, number, measured_at, report, retrain) VALUES ($1, 1, now(), $2, 'Real abaixo')`,
    [model, JSON.stringify({ alerts })],
  );
  const metrics = openMetrics('test');
  openModelMetrics({ db: desk.db, metrics, log: desk.parts.log });
  expect(await metrics.metrics()).toMatch(/lastro_model_alerts\{[^}]*model="giro"[^}]*\} 1\n/);
  await transaction(desk.db, async (tx) => monitorRun.onDone?.(tx, desk.parts.jobs, { model }));
  const { rows } = await desk.db.query(
    `SELECT data -> 'input' AS input FROM pgboss.job WHERE name = 'model_train'`,
  );
  expect(rows).toEqual([{ input: { model, reason: 'Real abaixo' } }]);
  await desk.db.query(`UPDATE model_reports SET number = 2 WHERE model = $1`, [model]);
  expect(await metrics.metrics(), 'the report of another version').not.toMatch(
    /lastro_model_(alerts|finding)\{/,
  );
});

test("only findings about the lake's data outlast a change of champion", async () => {
  const alerts = [
    { name: 'volume', severity: 'critical', title: 'Lake' },
    { name: 'volume', severity: 'critical', title: 'Live', source: 'decisions' },
    { name: 'auc', severity: 'critical', title: 'AUC' },
    { name: 'quality', severity: 'critical', title: 'Income' },
    { name: 'drift', severity: 'critical', title: 'Drift' },
  ];
  await desk.db.query('UPDATE model_reports SET number = 2, report = $2 WHERE model = $1', [
    model,
    { alerts },
  ]);
  const metrics = openMetrics('test');
  openModelMetrics({ db: desk.db, metrics, log: desk.parts.log });

  expect((await metrics.metrics()).match(/^lastro_model_finding.*/gm)?.sort()).toEqual([
    expect.stringContaining('title="Income"'),
    expect.stringContaining('title="Lake"'),
  ]);
});
