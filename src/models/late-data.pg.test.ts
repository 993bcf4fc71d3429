// @module-tag slow
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { applicants, csvOf } from '../../test/models/applicants.ts';
import { bookModel, loanBook } from '../../test/models/loan-book.ts';
import { openModelDesk } from '../../test/models/model-desk.ts';
import { openMetrics } from '../platform/metrics.ts';
import { openModelMetrics } from './monitoring/metrics.ts';

let desk: Awaited<ReturnType<typeof openModelDesk>>;
beforeAll(async () => {
  desk = await openModelDesk({ portfolio: false });
});
afterAll(() => desk?.close());

const goLive = async (name: string, ...options: string[]): Promise<void> => {
  await desk.model('train', name, ...options);
  await desk.model('promote', name, '1', '--reason', 'first', '--despite-objections');
};

const loans = applicants(2_000, { seed: 5 }).map(({ renda, atrasos, vinculo, mau }, at) => ({
  loan: `L${at}`,
  renda,
  atrasos,
  vinculo,
  mau: Number(mau),
}));

const propose = (name: string, ...options: string[]) =>
  desk.text('new', name, '--from', `c.${name}`, '--target', 'mau', ...options);

describe('the proposed id', () => {
  test("is the table's declared key", async () => {
    await desk.load('c.chave', csvOf(loans), '--key', 'loan');

    expect(await propose('chave')).toContain('proposta_id is loan ');
  });

  test('is a unique column that is named like one, whatever the declared key', async () => {
    await desk.load('c.ambas', csvOf(loans.map((loan, id) => ({ id, ...loan }))), '--key', 'loan');

    expect(await propose('ambas')).toContain('proposta_id is id ');
  });

  test('is computed from a declared key of several columns', async () => {
    await desk.load('c.dupla', csvOf(loans), '--key', 'loan,atrasos');

    expect(await propose('dupla')).toContain('proposta_id is computed from loan, atrasos (');
  });

  test('stays when a default arrives late, with its date and loss', async () => {
    const withLoss = (loan, at: number) => ({
      ...loan,
      perda: at % 20 === 0 ? 0 : 500 * loan.mau,
      baixa: loan.mau ? '2026-01-05' : null,
    });
    await desk.load('c.tardia', csvOf(loans.map(withLoss)));
    await propose('tardia');
    await goLive('tardia');

    const late = loans.slice(0, 40).map((loan) => ({ ...loan, mau: 1 }));
    const added = loans.slice(0, 50).map((loan, at) => ({ ...loan, loan: `N${at}` }));
    await desk.load('c.tardia', csvOf([...late, ...added].map(withLoss)), '--key', 'loan');

    expect((await desk.model('monitor', 'tardia')).report.figures).toMatchObject([{ applications: 50 }]);
  });

  test('comes with a warning if only the outcome tells rows apart', async () => {
    await desk.load('c.iguais', csvOf(loans.map(({ vinculo, mau }) => ({ vinculo, mau }))));

    expect(await propose('iguais')).toContain('will count as new: add an id column');
  });
});

describe('a feed that gets worse', () => {
  const feed = async (change: (at: number) => object | false): Promise<void> => {
    const rows = loans.map((loan, at) => ({ ...loan, loan: `N${at}`, ...change(at) }));
    await desk.load('c.fonte', csvOf(rows), '--key', 'loan');
    await desk.model('monitor', 'fonte');
  };

  const openFindings = async (): Promise<string[]> => {
    const metrics = openMetrics('test');
    openModelMetrics({ db: desk.db, metrics, log: desk.parts.log });
    const series = (await metrics.metrics()).matchAll(
      /"fonte",severity="(\w+)",finding="(\w+)".* (atrasos|pedidos)/g,
    );
    return [...series].map(([, severity, finding]) => `${severity} ${finding}`).sort();
  };

  beforeAll(async () => {
    await desk.load('c.fonte', csvOf(loans));
    await desk.text('new', 'fonte', '--from', 'c.fonte', '--target', 'mau', '--id', 'loan');
    await goLive('fonte');
  });

  test('a warning stays open when its finding becomes critical', async () => {
    await feed((at) => at % 6 === 0 && { atrasos: 4 });
    expect(await openFindings()).toEqual(['warning drift']);

    await feed((at) => at % 2 === 0 && { atrasos: 4 });
    expect(await openFindings()).toEqual(['critical drift', 'warning drift']);
  });

  test('a drift stays open when values go missing too', async () => {
    await feed((at) => at % 2 === 0 && { atrasos: null, ...(at % 10 === 0 && { renda: null }) });

    expect(await openFindings()).toEqual(['critical drift', 'critical quality', 'warning drift']);
  });

  test.each(['510', '540'])('the preview of cut-off %s approves whom scoring approves', async (cutOff) => {
    const { effect } = await desk.model('cut-off', 'fonte', cutOff, '--reason', 'committee');
    const source = "SELECT * FROM c.fonte WHERE loan LIKE 'N%'";
    await desk.model('score', 'fonte', '--from', source, '--table', 'c.notas');

    const [{ approved, risk }] = await desk.sql(
      `SELECT avg((decisao = 'aprovada')::INT) AS approved, avg(probabilidade) FILTER (decisao = 'aprovada') AS risk FROM c.notas`,
    );
    expect(effect.after.approvalRate).toBeCloseTo(approved, 6);
    expect(effect.after.defaultRate).toBeCloseTo(risk, 3);
  });

  test('all findings end once the feed is repaired', async () => {
    await feed(() => false);

    expect(await openFindings()).toEqual([]);
  });
});

describe('one late contract in each month', () => {
  const asOf = ['--as-of', '2027-01-01'];
  const book = loanBook().map((loan, at) =>
    at > 6 * 600 && at % 600 === 599
      ? { ...loan, data_contrato: '2026-12-30', data_inadimplencia: null }
      : loan,
  );
  const isOfMay = ({ data_proposta }): boolean => data_proposta.startsWith('2026-05');

  beforeAll(async () => {
    await desk.load('credito.livro', csvOf(book));
    await desk.define(bookModel);
    await goLive('livro', ...asOf);
  });

  test('training holds out three months', async () => {
    expect((await desk.model('show', 'livro', '1')).artefact.periods.trainedUntil).toBe('2026-02-01');
  });

  test("monitoring measures a month's matured contracts, and says how many they are", async () => {
    const may = book.filter((loan) => isOfMay(loan) && loan.data_contrato);
    const matured = may.length - 1;
    const share = (100 * may.filter((loan) => loan.data_inadimplencia).length) / matured;

    expect(await desk.text('monitor', 'livro', ...asOf)).toMatch(
      new RegExp(`2026-05: .* ${matured} of ${may.length} loans have matured.*defaults ${share.toFixed(1)}`),
    );
  });

  test('a fall of the AUC among those contracts is a warning', async () => {
    const reversed = book.map((loan) => (isOfMay(loan) ? { ...loan, bureau: 1_420 - loan.bureau } : loan));
    await desk.load('credito.livro', csvOf(reversed), '--replace');

    expect((await desk.model('monitor', 'livro', ...asOf)).report.alerts).toContainEqual(
      expect.objectContaining({ name: 'auc', severity: 'warning', month: '2026-05-01' }),
    );
  });
});
