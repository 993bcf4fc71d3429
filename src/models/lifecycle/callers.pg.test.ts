// @module-tag slow
import { afterAll, beforeAll, expect, test } from 'vitest';
import { csvOf, seeded } from '../../../test/models/applicants.ts';
import { openModelDesk } from '../../../test/models/model-desk.ts';
import { findingOf } from '../../alerts/findings.ts';

let desk: Awaited<ReturnType<typeof openModelDesk>>;

const variable = (kind) => ({ kind, reason: 'Dado', source: 'proposta' });
const model = {
  name: 'canal',
  about: 'Exemplo',
  area: 'CRD01',
  months: 2,
  promote: 'gate',
  applications:
    'SELECT proposta_id, data_proposta, nota, canal, prazo, mau = 1 AS inadimplente FROM t.propostas',
  variables: { nota: variable('number'), canal: variable('category') },
  approve: { maxProbability: 0.2 },
};

// `canal` predicts nothing in the first nine months, and much afterwards.
beforeAll(async () => {
  const draw = seeded(3);
  const rows = Array.from({ length: 12_000 }, (_, id) => {
    const [month, nota, prazo] = [id % 20, Math.round(300 + 600 * draw()), Math.round(draw())];
    const isApp = draw() < 0.5 && month >= 9;
    const risk = 1 / (1 + Math.exp(2.4 + (nota - 600) / 200 - 1.5 * Number(isApp) - prazo));
    const day = new Date(Date.UTC(2025, month, 10)).toISOString().slice(0, 10);
    return {
      proposta_id: id,
      data_proposta: day,
      nota,
      prazo,
      canal: isApp ? 'app' : 'loja',
      mau: Number(draw() < risk),
    };
  });

  desk = await openModelDesk({ portfolio: false });
  await desk.load('t.propostas', csvOf(rows));
  await desk.define(model);
  await desk.model('train', 'canal', '--as-of', '2025-11-30');
});
afterAll(() => desk?.close());

const get = async (path) =>
  desk.call('GET', `/v1/models/canal${path}`, { as: await desk.token('CRD01', 'models:read') });
const callersOf = async (version) => (await get(`/versions/${version}/effect`)).body.callers;

test('a decision records the names of the other declared variables, and neither values nor undeclared names', async () => {
  await desk.apply('canal', { nota: 700 }, 'p1');
  await desk.apply('canal', { nota: 700, canal: 'app' }, 'p2');
  await desk.apply('canal', { nota: 700, canal: null, 'Ana Souza': 1 }, 'p2');

  const { rows } = await desk.db.query(
    'SELECT outros_campos AS sent FROM decisoes_credito ORDER BY data_decisao',
  );
  expect(rows.map(({ sent }) => sent)).toEqual([
    { variables: [], hasCustomer: false },
    { variables: ['canal'], hasCustomer: false },
    { variables: ['canal'], hasCustomer: false, undeclaredUpTo: 1 },
  ]);
});

test('`model explain` takes an applicationId, and names an id that it cannot find', async () => {
  expect((await desk.model('explain', 'p2')).items).toMatchObject([
    { applicationId: 'p2' },
    { applicationId: 'p2' },
  ]);
  await expect(desk.text('explain', 'p9')).rejects.toThrow(
    'No decision has the id or the applicationId "p9"',
  );
});

test('a version that would refuse recent requests awaits a person, and every preview says so', async () => {
  const trained = await desk.text('train', 'canal', '--as-of', '2026-11-01');
  expect(trained).toMatch(/\[callers\].*wait for its callers/s);
  expect((await get('')).body).toMatchObject({ champion: { number: 1 }, challenger: { number: 2 } });

  const [comparison] = /on rows that neither was trained on: .*/.exec(trained);
  expect(await desk.text('show', 'canal', '2')).toContain(comparison);
  const preview = await desk.text('promote', 'canal', '2', '--dry-run');
  expect(preview).toContain(comparison);
  expect(preview).toMatch(
    /callers must now send: canal\n {2}warning: 1 of 3 recent requests \(33.3 %\) would be refused/,
  );

  const alert = { name: 'CreditModelAwaits', labels: { model: 'canal', version: '2' } };
  expect(await findingOf(desk.db, alert)).toMatch(
    /^AUC de .* da versão 1.*\n.*enviem também: canal.\n.*1 de 3 pedidos recentes/,
  );
});

test('decisions of an earlier release count as unknown, and stop no automatic promotion', async () => {
  await desk.db.query("UPDATE decisoes_credito SET outros_campos = NULL WHERE proposta_id = 'p1'");
  expect(await callersOf(2)).toMatchObject({ variables: ['canal'], requests: 3, refused: 0, unknown: 1 });

  await desk.define({ ...model, about: 'Outro' });
  expect((await desk.model('train', 'canal', '--as-of', '2026-11-01')).role).toBe('champion');
});

test('a request is judged for a newly declared variable, unless it sent names that were not declared then', async () => {
  await desk.define({ ...model, variables: { prazo: variable('number'), nota: variable('number') } });
  await desk.model('train', 'canal', '--as-of', '2026-11-01');
  await desk.apply('canal', { nota: 700, canal: 'app', prazo: 1 });

  expect(await callersOf(4)).toMatchObject({ variables: ['prazo'], requests: 4, refused: 1, unknown: 2 });
});

test('a rollback warns of the variables that callers have stopped sending', async () => {
  await desk.model('promote', 'canal', '4', '--reason', 'x', '--despite-objections');
  await desk.apply('canal', { nota: 700, prazo: 1 });

  expect((await get('')).body.formerChampion).toBe(3);
  expect(await desk.text('rollback', 'canal', '--reason', 'x')).toMatch(
    /callers must now send: canal\n {2}warning: 1 of 5/,
  );
  expect((await desk.apply('canal', { nota: 700, prazo: 1 })).status).toBe(422);
});
