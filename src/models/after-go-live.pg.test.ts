// @module-tag slow
import { readFile, writeFile } from 'node:fs/promises';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { csvOf } from '../../test/models/applicants.ts';
import { givenVersion } from '../../test/models/given-version.ts';
import { bookModel, loanBook } from '../../test/models/loan-book.ts';
import { openModelDesk } from '../../test/models/model-desk.ts';
import { type AlertWatch, openAlertWatch } from '../../test/services/builders/alert-watch.ts';
import { openMetrics } from '../platform/metrics.ts';
import { sum } from '../shared/sum.ts';
import { openModelMetrics } from './monitoring/metrics.ts';
import { readMonitoringResult } from './monitoring/monitor.ts';

const today = '2027-01-01';

let desk: Awaited<ReturnType<typeof openModelDesk>>;

const load = async (changeIn?: Parameters<typeof loanBook>[0]) => {
  const book = loanBook(changeIn);
  await desk.load('credito.livro', csvOf(book), '--replace');
  return book;
};

const goLive = async (changes = {}): Promise<void> => {
  const declaration = { ...bookModel, ...changes };
  await desk.define(declaration);
  await desk.model('train', declaration.name, '--as-of', '2026-06-01');
  await desk.model('promote', declaration.name, '1', '--reason', 'first', '--despite-objections');
};

const monitor = (name = 'livro', asOf = today) => desk.model('monitor', name, '--as-of', asOf);

const findings = ({ report }): string[] =>
  report.alerts.map(({ severity, name, subject }) => `${severity} ${name} ${subject}`);

/** Scores the applications of some months in a batch, and returns the share at or above a cut-off, and their mean risk. */
const scoreBatch = async (version: number, cutOff: number, [from, until]: string[]) => {
  const source = `SELECT * FROM credito.livro WHERE data_proposta >= '${from}' AND data_proposta < '${until}'`;
  await desk.model(
    'score',
    'livro',
    String(version),
    '--from',
    source,
    '--table',
    'credito.notas',
    '--replace',
  );

  const [{ approved, risk }] = await desk.sql(
    `SELECT avg((pontuacao >= ${cutOff})::INT) AS approved, avg(probabilidade) FILTER (pontuacao >= ${cutOff}) AS risk FROM credito.notas`,
  );
  return { approvalRate: expect.closeTo(approved, 6), defaultRate: expect.closeTo(risk, 3) };
};

beforeAll(async () => {
  desk = await openModelDesk({ portfolio: false });
  await load();
  await goLive();
});
afterAll(() => desk?.close());

describe('a steady book', () => {
  test('the cut-off table gives the approval among all applications', async () => {
    const { score, approvalRate } = (await desk.model('show', 'livro', '1')).evaluation.cutOffs[1];

    expect(approvalRate).toEqual((await scoreBatch(1, score, ['2025-06-01', '2025-12-01'])).approvalRate);
  });

  test('the cut-off table of an earlier release says that it counts loans', async () => {
    await givenVersion(desk.db);

    expect(await desk.text('show', 'giro', '1')).toContain('approval counts only granted loans');
  });

  test('`model new` proposes a contracts query that gives conversion and profit once it is uncommented', async () => {
    const said = await desk.text(
      'new',
      'novo',
      '--from',
      'credito.livro',
      '--target',
      'mau',
      '--date',
      'data_proposta',
    );
    expect(said).toContain('to monitor conversion, profit and defaults by age');

    const file = `${desk.folder}/novo.ts`;
    await writeFile(file, (await readFile(file, 'utf8')).replace(/\/\/ (contracts: .*\n) *\/\//, '$1'));
    await desk.model('train', 'novo', '--as-of', today);
    await desk.model('promote', 'novo', '1', '--reason', 'first', '--despite-objections');

    const result = sum(
      loanBook()
        .slice(0, 600)
        .map(({ resultado }) => resultado ?? 0),
    );
    expect((await monitor('novo')).report.figures[0]).toMatchObject({ conversion: 1, result });
  });

  test('young months in which only the defaults have a label yet raise nothing', async () => {
    const label = `CASE WHEN data_inadimplencia <= '${today}' THEN true WHEN data_contrato <= '2026-07-01' THEN false END`;
    const applications = bookModel.applications.replace('aprovada', `aprovada, ${label} AS inadimplente`);
    await goLive({ name: 'rotulado', applications, contracts: undefined });

    expect(findings(await monitor('rotulado'))).not.toContain('critical early_defaults pontuacao');
  });

  test("in a table without refusals, a move of the model's own approval is a warning", async () => {
    const applications = `SELECT proposta_id, data_proposta, mau = 1 AS inadimplente,
      bureau + if(data_proposta >= '2026-12-01', 200, 0) AS bureau FROM credito.livro WHERE aprovada`;
    await goLive({
      name: 'concedidos',
      applications,
      contracts: undefined,
      approve: { maxProbability: 0.12 },
    });

    expect(findings(await monitor('concedidos', '2026-12-01'))).not.toContain(
      'warning approval_rate aprovacao',
    );
    expect(findings(await monitor('concedidos'))).toContain('warning approval_rate aprovacao');
  });

  test('monitoring continues after a variable that was left out has changed type', async () => {
    const applications = `${bookModel.applications.replace('bureau', 'bureau, taxa')}, credito.taxas`;
    const variables = { ...bookModel.variables, taxa: { kind: 'category', reason: 'Taxa', source: 'conta' } };
    await desk.load('credito.taxas', 'taxa,n\n92.9,1\n', '--type', 'taxa=string');
    await goLive({ name: 'alterado', applications, variables });
    const before = await monitor('alterado');

    await desk.alter('credito.taxas', '--type', 'taxa=double');

    expect((await monitor('alterado')).report.figures).toEqual(before.report.figures);
  });

  test('late signing raises nothing, and leaves the month unfinished', async () => {
    await load(() => ({ signsLate: true }));
    const { report } = await monitor();

    expect(report.alerts).toEqual([]);
    expect(report.figures.slice(-2)).toMatchObject([{ unfinished: false }, { unfinished: true }]);
    expect(report.figures.at(-1).conversion).toBeLessThan(0.85);
  });
});

describe('a book that gets worse', () => {
  test('defaults of young loans are critical, with their number, and train nothing', async () => {
    const book = await load((month) => month === 18 && { risk: 4 });
    const july = book.filter((each) => each.data_contrato?.startsWith('2026-07'));
    const defaults = july.filter(({ mau }) => mau).length;
    const found = await monitor();

    expect(findings(found)).toEqual(['critical early_defaults pontuacao']);
    expect(found.report.alerts[0].words).toContain(`(safra de 07/2026): ${defaults} contratos inadimplentes`);
    expect(found.report.figures[18].defaultsByAge).toEqual([
      0,
      0,
      0,
      defaults / july.length,
      defaults / july.length,
    ]);
    expect(found.report.figures[18].defaultsSoFar).toBe(defaults / july.length);
    expect(found.retrain).toBeNull();
  });

  test('defaults after the measured day are not counted', async () => {
    expect(findings(await monitor('livro', '2026-09-30'))).toEqual([]);
  });

  test("looking at an earlier day leaves the stored report, and writes that day's score counts", async () => {
    const counts = () => desk.sql('SELECT count(*) FROM gold.monitor_modelos');
    const report = await readMonitoringResult(desk.db, 'livro');
    const laterCounts = await counts();

    expect((await monitor('livro', '2026-03-01')).report.asOf).toBe('2026-03-01');
    expect(await readMonitoringResult(desk.db, 'livro')).toEqual(report);
    expect(await counts()).not.toEqual(laterCounts);
  });

  test('a lasting excess that no month shows alone is critical, and its version awaits a person', async () => {
    await load((month) => month >= 12 && month < 18 && { risk: 1.33 });
    const applications = `${bookModel.applications} WHERE aprovada`;
    await goLive({ name: 'automatico', applications, promote: 'gate' });
    const { report, retrain } = await monitor('automatico');

    expect(report.alerts).toMatchObject([
      { name: 'default_rate', severity: 'critical', pooledSince: '2026-01-01' },
    ]);
    expect(await desk.model('train', 'automatico', '--as-of', today, '--reason', retrain)).toMatchObject({
      objections: [],
      role: 'challenger',
    });

    await desk.model('promote', 'automatico', '2', '--reason', 'committee');
  });

  test('a fall in approval and a fall in profit are warnings', async () => {
    await load((month) => ({ refused: month === 23 ? 0.4 : 0, margin: month === 17 ? 1_000 : 2_000 }));

    expect(findings(await monitor())).toEqual([
      'warning approval_rate aprovacao',
      'warning portfolio resultado',
    ]);
  });
});

describe('notifications', () => {
  let watch: AlertWatch;
  const sent = async () =>
    (await watch.notifiedWithinAMinute(600_000)).filter((each) => each.includes('livro'));

  beforeAll(async () => {
    const metrics = openMetrics('test');
    openModelMetrics({ db: desk.db, metrics, log: desk.parts.log });
    await desk.db.query('DELETE FROM model_reports');
    watch = await openAlertWatch({ db: desk.db, metrics });
  });
  afterAll(() => watch.close());

  test("a warning is sent once, with its figures and the model's page", async () => {
    await load((month) => month === 23 && { unsigned: 0.4 });
    await monitor();

    expect(await sent()).toEqual(['dora [Aviso] Modelo de crédito livro: A conversão mudou']);
    expect(watch.texts.join()).toMatch(
      /Conversão de [56]\d,\d%; o usual é 100,0%.*\nVer o modelo: https:\/\/desk.example\/portal\/modelos\/livro/,
    );

    await monitor();
    expect(await sent()).toEqual([]);
  });

  test('a finding that ends is resolved, and a critical one is sent with its figures', async () => {
    await load((month) => month >= 12 && month < 18 && { risk: 2, margin: 3_200 });
    await monitor();

    expect((await sent()).sort()).toEqual([
      'dora [Crítico] O modelo de crédito livro precisa de atenção. A inadimplência não é a esperada',
      'dora [Resolvido] Modelo de crédito livro: A conversão mudou',
    ]);
    expect(watch.texts.join()).toMatch(/Inadimplência real 2\d,\d%, esperada 1\d,\d%/);
  });

  test('a critical alert that release 0.9 opened is not sent again, but a further finding is', async () => {
    await desk.db.query(`UPDATE model_reports SET report = report #- '{alerts,0,title}'`);
    await desk.db.query(
      `UPDATE alerts SET labels = labels - 'title' - 'finding' WHERE name = 'CreditModelOff'`,
    );
    await monitor();
    expect(await sent()).toEqual([]);

    await load((month) => month >= 12 && { risk: 2, margin: 3_200 });
    await monitor();
    expect(await sent()).toEqual([expect.stringMatching(/Crítico.*contratos recentes subiu$/)]);
  });

  test('a retrained version is announced', async () => {
    await desk.define({ ...bookModel, promote: 'two_people' });
    await desk.model('train', 'livro', '--as-of', today);

    expect(await sent()).toEqual(['dora [Aviso] A versão 2 do modelo de crédito livro aguarda aprovação']);
  });

  test("a silence on all of release 0.9's labels covers each critical finding", async () => {
    const match = { name: 'CreditModelOff', type: 'business', severity: 'critical', model: 'livro' };
    await desk.db.query(
      `INSERT INTO alert_silences (silence_id, match, reason, silenced_by, starts_at, ends_at)
       VALUES ('sil_1', $1, 'known', 'dora', now(), now() + INTERVAL '1 day')`,
      [match],
    );
    await desk.db.query(`UPDATE model_reports SET report = jsonb_insert(report, '{alerts,0}', $1)`, [
      { name: 'auc', severity: 'critical', title: 'A AUC caiu', words: '' },
    ]);
    expect(await sent()).toEqual([]);

    await desk.db.query('DELETE FROM alert_silences');
    expect(await sent()).toEqual([expect.stringMatching(/Crítico.*A AUC caiu$/)]);
    await desk.db.query(`UPDATE model_reports SET report = report #- '{alerts,0}'`);
  });
});

describe('the effect of a change', () => {
  const recent = ['2026-10-01', today];
  const preview = async () => (await desk.model('promote', 'livro', '2', '--dry-run')).effect;
  const get = async (path: string, area = 'CRD01') =>
    desk.call('GET', `/v1/models/livro${path}`, { as: await desk.token(area, 'models:read') });

  test('a promotion shows what both versions decide on the same recent applications', async () => {
    const { applications, before, after } = await preview();

    expect(applications).toBe(1_800);
    expect(before).toMatchObject(await scoreBatch(1, before.cutOff, recent));
    expect(after).toMatchObject(await scoreBatch(2, after.cutOff, recent));
    expect(after.approvalRate).toBeLessThan(before.approvalRate - 0.2);
  });

  test('a new cut-off shows its approval, and a dry run changes nothing', async () => {
    const { cutOff, effect } = await desk.model('cut-off', 'livro', '10%', '--dry-run');

    expect(effect.after).toMatchObject(await scoreBatch(1, effect.after.cutOff, recent));
    expect((await get(`/versions/1/effect?cutOff=${effect.after.cutOff}`)).body).toEqual(effect);
    expect(cutOff).toBe(effect.before.cutOff);
    expect((await get('')).body).toMatchObject({ cutOff, champion: { number: 1 }, pending: [] });
  });

  test('the second person sees the same effect', async () => {
    const said = await desk.text('promote', 'livro', '2', '--reason', 'committee', '--despite-objections');

    expect((await get('')).body.pending[0].effect).toEqual(await preview());
    expect(await desk.text('show', 'livro')).toContain(/approval .* → .*/.exec(said)[0]);
  });

  test('another area cannot read it', async () => {
    expect((await get('/versions/2/effect', 'CRD02')).status).toBe(404);
  });

  test('versions that an earlier release compared use the newest whole months that both counted', async () => {
    await desk.db.query(`UPDATE model_comparisons SET result = result - 'recent'`);

    expect(await preview()).toMatchObject({ applications: 1_800, from: '2026-03-01', to: '2026-05-01' });
  });
});
