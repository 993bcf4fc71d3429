// @module-tag slow
// One lender's model, with knock-out rules, from its first decisions to its retirement. Each test builds on the last.
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { csvOf } from '../../test/models/applicants.ts';
import { lenderApplicants } from '../../test/models/lender.ts';
import { openModelDesk } from '../../test/models/model-desk.ts';
import { openAlertWatch } from '../../test/services/builders/alert-watch.ts';
import { failingSubjects } from '../platform/jobs/latest-runs.ts';
import { loadModels } from './definition/registry.ts';
import { scheduledModels } from './jobs.ts';

let desk: Awaited<ReturnType<typeof openModelDesk>>;

const asOf = ['--as-of', '2025-01-20'];
const book = lenderApplicants({ seed: 2, months: 12, perMonth: 400 }).map((each, at) => ({
  proposta_id: each.id,
  data_proposta: each.appliedOn,
  nota: each.nota,
  canal: each.canal,
  idade: each.idade,
  negativado: at % 23 === 0,
  // The state of a defaulter was filled in later, until the form required it.
  uf: each.month > 8 || at % 20 < (each.defaultsOn ? 17 : 9) ? ['SP', 'BA'][at % 2] : null,
  renda: at % 7 === 0 ? null : 1_000 + (at % (each.defaultsOn && at % 11 < 5 ? 30 : 90)) * 50,
  data_inadimplencia: each.defaultsOn,
}));

const variable = (kind: string, more = {}) => ({ kind, reason: 'Dado', source: 'proposta', ...more });
const rule = (field: string, condition: object) => ({
  field,
  ...condition,
  reason: `Regra de ${field}.`,
  source: 'cadastro',
});
const model = {
  name: 'pf',
  about: 'x',
  area: 'CRD01',
  months: 3,
  applications: 'SELECT * EXCLUDE (data_inadimplencia) FROM c.livro',
  contracts: 'SELECT proposta_id, data_proposta AS data_contrato, data_inadimplencia FROM c.livro',
  variables: {
    nota: variable('number'),
    uf: variable('category'),
    renda: variable('number', { missing: 'Sem renda formal' }),
    idade: variable('number', { protected: true }),
  },
  segments: ['canal'],
  knockOuts: {
    idade: rule('idade', { below: 18, above: 75 }),
    restricao: rule('negativado', { in: [true], action: 'refer' }),
    praca: rule('uf', { in: ['Paraná'] }),
  },
  approve: { maxProbability: 0.2, explore: 0.2 },
};
const { praca: _, ...withoutPraca } = model.knockOuts;
const good = { nota: 880, uf: 'SP', renda: 5_000, idade: 40, negativado: false };

const score = async (table: string, from: string, version = '1') => {
  await desk.model('score', 'pf', version, '--from', from, '--table', table);
  return desk.sql(
    `SELECT proposta_id, decisao, regras, motivos_descricao FROM ${table} ORDER BY proposta_id`,
  );
};

let trained: { objectionIds: string[]; notices: string[] };
beforeAll(async () => {
  desk = await openModelDesk({ portfolio: false });
  await desk.load('c.livro', csvOf(book));
  await desk.define(model);
  trained = await desk.model('train', 'pf', ...asOf);
  await desk.model('promote', 'pf', '1', '--reason', 'x', '--despite-objections');
});
afterAll(() => desk?.close());

test('the gate objects to a variable that was filled in later, and not to a segment that is approved unequally', () => {
  expect(trained.objectionIds).toEqual(['closed-gap:uf']);
  expect(trained.notices.join()).toContain('knockOuts.praca.in names "Paraná", which no row has');
});

test('`model new` explains the gaps that new applications have, and only those', async () => {
  await desk.text('new', 'novo', '--from', 'c.livro', '--target', 'data_inadimplencia', '--months', '3');

  const definition = await readFile(join(desk.folder, 'novo.ts'), 'utf8');
  expect(definition.match(/\w+: \{.*missing: '.*'/g)).toEqual([
    expect.stringMatching(/^renda: .*14% das propostas/),
  ]);
});

test('a rule refuses or refers with its own reason, and a refusal is never explored', async () => {
  const minors = await Array.fromAsync({ length: 20 }, (_, at) =>
    desk.apply('pf', { ...good, idade: 17 }, `m${at}`),
  );
  expect(minors.map(({ outcome }) => outcome)).toEqual(new Array(20).fill('refused'));
  expect(minors[0].explanation).toBe('O pedido foi recusado. Regra de idade.');
  expect(await desk.text('explain', 'm0')).toContain('rule idade refuses: idade is 17 (cadastro)');

  expect(await desk.apply('pf', { ...good, negativado: 'Sim' })).toMatchObject({
    outcome: 'pending',
    review: { request: 'Regra de negativado.' },
  });
  expect(await desk.apply('pf', { ...good, idade: undefined })).toMatchObject({
    outcome: 'pending',
    knockOuts: [{ rule: 'idade', isMissing: true, action: 'refer' }],
  });
  expect((await desk.apply('pf', { ...good, idade: 'dezoito' })).status).toBe(422);
});

test('HTTP and a batch agree on every mix of rules, spellings and gaps', async () => {
  const ages = [17, 18, '17,5', 75, 76, null];
  const flags = ['sim', 'NÃO', 'talvez', null, '0'];
  const states = ['SP', ' parana ', null, 'AM', 'ba', '', 'SP'];
  const rows = Array.from({ length: 105 }, (_, at) => ({
    proposta_id: `x${100 + at}`,
    nota: 500 + ((at * 37) % 400),
    renda: at % 4 ? 3_000 : null,
    idade: ages[at % 6],
    negativado: flags[at % 5],
    uf: states[at % 7],
  }));
  const literal = (value: unknown): string => (value === null ? 'NULL' : `'${value}'`);
  const values = rows.map((row) => `(${Object.values(row).map(literal).join()})`).join();
  const batch = await score('c.mistura', `SELECT * FROM (VALUES ${values}) t (${Object.keys(rows[0])})`);

  const overHttp = await Array.fromAsync(rows, async ({ proposta_id, ...variables }) => {
    const { outcome, explored, knockOuts, reasons } = await desk.apply('pf', variables, proposta_id);
    return {
      proposta_id,
      decisao: explored
        ? 'recusada'
        : { approved: 'aprovada', refused: 'recusada', pending: 'encaminhada' }[outcome],
      regras: knockOuts.map((each) => each.rule).join() || null,
      motivos_descricao: reasons.map((each) => (each.rule ? each.text : 'Dado')).join('; ') || null,
    };
  });
  expect(batch).toEqual(overHttp);
  expect(new Set(batch.map(({ decisao }) => decisao)).size).toBe(3);
});

test('monitoring and the reports show the rules and the segments, and a new version has no drift', async () => {
  const { report } = await desk.model('monitor', 'pf', ...asOf);
  const recent = book.slice(-1_200);
  expect(report.knockOuts[0]).toMatchObject({
    rule: 'idade',
    applies: expect.closeTo(recent.filter(({ idade }) => idade < 18 || idade > 75).length / recent.length, 6),
  });
  // Since `uf` became required, fewer applications are referred.
  expect(report.alerts.map(({ name }) => name)).toEqual(['approval_rate']);

  const file = join(desk.home, 'r.html');
  await desk.text('report', 'pf', '--output', file);
  expect(await readFile(file, 'utf8')).toMatch(
    /Recusa se idade é menor que 18 ou é maior que 75.*Segmentos.*canal/s,
  );

  const totals = await desk.sql(`SELECT sum(pessoas)::INT AS total FROM gold.monitor_modelos
    UNION ALL SELECT sum(pessoas)::INT FROM gold.monitor_grupos GROUP BY grupo`);
  expect(totals).toEqual(new Array(3).fill({ total: book.length }));
});

const recentRows = "SELECT * FROM c.livro WHERE data_proposta >= '2024-10-01'";
const countChanges = (before, after, isLoss: boolean): number =>
  before.filter(
    ({ decisao }, at) => (decisao === 'aprovada') === isLoss && (after[at].decisao === 'aprovada') !== isLoss,
  ).length;

test('a cut-off is chosen by its approval rate, and its swap set is what batches then decide', async () => {
  const before = await score('c.antes', recentRows);
  const { effect, cutOff } = await desk.model('cut-off', 'pf', '--approval', '25%', '--reason', 'x');
  const after = await score('c.depois', recentRows);

  expect(after.filter(({ decisao }) => decisao === 'aprovada').length / after.length).toBeCloseTo(
    effect.after.approvalRate,
    6,
  );
  expect(effect.after.approvalRate).toBeGreaterThanOrEqual(0.25);
  expect(
    (await desk.model('cut-off', 'pf', String(cutOff + 1), '--dry-run')).effect.after.approvalRate,
  ).toBeLessThan(0.25);
  expect(effect.swapSet.recent).toMatchObject({
    swappedOut: { applications: countChanges(before, after, true) },
    swappedIn: { applications: 0 },
  });
  expect(effect.swapSet.matured.swappedOut.defaults).toBeGreaterThan(0);
  await expect(desk.model('cut-off', 'pf', '--approval', '99%', '--dry-run')).rejects.toThrow(
    'No cut-off approves more than',
  );
});

test('the swap set of a promotion has the applicants whose batch decisions differ, with their defaults', async () => {
  await desk.define({
    ...model,
    knockOuts: withoutPraca,
    variables: { ...model.variables, canal: variable('category') },
  });
  await desk.model('train', 'pf', ...asOf);
  const { effect, objections } = await desk.model('promote', 'pf', '2', '--dry-run');
  const [before, after] = [await score('c.antes', recentRows), await score('c.depois', recentRows, '2')];

  const lost = before.filter(({ decisao }, at) => decisao === 'aprovada' && after[at].decisao !== 'aprovada');
  const defaulted = new Set(
    book
      .filter((each) => each.data_inadimplencia && each.data_inadimplencia <= asOf[1])
      .map((each) => each.proposta_id),
  );
  expect(effect.swapSet.recent).toMatchObject({
    swappedOut: { applications: lost.length, loans: lost.length },
    swappedIn: { applications: countChanges(before, after, false) },
  });
  // A default after the outcome window does not count.
  expect(effect.swapSet.recent.swappedOut.defaults).toBeLessThanOrEqual(
    lost.filter((each) => defaulted.has(each.proposta_id)).length,
  );
  expect(effect.swapSet.matured.swappedIn.loans).toBeGreaterThan(0);

  expect(objections.join()).toContain('[callers]');
  expect(effect.definition.fields.map(({ words }) => words)).toEqual([
    { field: 'Regra praca', before: 'Recusa se uf é Paraná: “Regra de uf.” (fonte: cadastro)', after: null },
    { field: 'Variável canal', before: null, after: 'tipo: categoria, motivo: Dado, fonte: proposta' },
  ]);
});

test("the objection ends once the callers' last requests have the new variable", async () => {
  const as = await desk.token('CRD01', 'models:decide');
  for (let at = 0; at < 100; at++) {
    await desk.call('POST', '/v1/models/pf/decisions', {
      as,
      body: { applicationId: 'c', variables: { ...good, canal: 'app' } },
    });
  }

  expect((await desk.model('promote', 'pf', '2', '--dry-run')).objections.join()).not.toContain('[callers]');
  await desk.model('promote', 'pf', '2', '--reason', 'x', '--despite-objections');
});

test('no refused application is approved by leaving out a value that the definition does not explain', async () => {
  const all = 'FROM c.livro WHERE uf IS NOT NULL';
  const complete = await score('c.completas', `SELECT * ${all}`, '2');
  const gains = async (column: string): Promise<number> =>
    countChanges(
      complete,
      await score('c.vazias', `SELECT * REPLACE (NULL::VARCHAR AS ${column}) ${all}`, '2'),
      false,
    );

  for (const column of ['nota', 'uf', 'canal', 'idade', 'negativado']) {
    expect(await gains(column), column).toBe(0);
  }
  expect(await gains('renda')).toBeGreaterThan(0);
});

test('refused requests raise an alert that names the model', async () => {
  const watch = await openAlertWatch({ db: desk.db, metrics: desk.parts.metrics });
  const isAboutRequests = expect.stringMatching(/modelo de crédito pf rejeitados/);
  expect(await watch.notifiedWithinAMinute()).not.toContainEqual(isAboutRequests);

  for (let at = 0; at < 20; at++) await desk.apply('pf', good);
  await desk.apply('nenhum', { nota: [] });
  expect(await watch.notifiedWithinAMinute()).toContainEqual(isAboutRequests);
  expect(await desk.parts.metrics.getSingleMetricAsString('lastro_model_requests')).not.toContain('nenhum');
  await watch.close();
});

test('a batch keeps the rows of earlier batches, and one into a foreign table raises no alert', async () => {
  const month = (name: string) => `SELECT * FROM c.livro WHERE strftime(data_proposta, '%m') = '${name}'`;
  await score('c.meses', month('11'));
  await score('c.meses', month('12'));
  expect(await score('c.meses', month('12'))).toHaveLength(800);

  const keyless = [
    'score',
    'pf',
    '--from',
    'SELECT * EXCLUDE (proposta_id) FROM c.livro LIMIT 5',
    '--table',
    'c.meses',
  ];
  await expect(desk.model(...keyless)).rejects.toThrow('pass --replace');
  await expect(score('c.livro', month('12'))).rejects.toThrow('cannot write to c.livro');
  expect(await failingSubjects(desk.db, 'model_score')).toEqual([]);

  await desk.model(...keyless, '--replace');
  expect(await desk.sql('SELECT count(*)::INT AS rows FROM c.meses')).toEqual([{ rows: 5 }]);
});

test('a champion is monitored without its file until it is retired, which keeps its records', async () => {
  const scheduled = async (folder?: string) => scheduledModels(desk.db, await loadModels(folder));
  expect(await scheduled()).toEqual(['pf']);

  await desk.model('retire', 'pf', '--reason', 'ended');
  expect(await scheduled(desk.folder)).not.toContain('pf');
  expect((await desk.apply('pf', good)).status).toBe(404);
  expect(await desk.text('monitor', 'pf')).toContain('retired');
  expect(await desk.text('retire', 'pf', '--reason', 'again')).toContain('already retired');
  expect((await desk.model('explain', 'm0')).items).toHaveLength(1);

  await desk.model('promote', 'pf', '1', '--reason', 'back', '--despite-objections');
  expect(await desk.apply('pf', good)).toMatchObject({ version: 1, outcome: 'approved' });
  expect(await desk.text('reproduce', 'pf', '1')).toContain('byte for byte');
});
