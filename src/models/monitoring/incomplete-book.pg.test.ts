// @module-tag slow
// A book of granted loans, whose files arrive late, stop, or are broken.
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { csvOf } from '../../../test/models/applicants.ts';
import { bookModel, loanBook } from '../../../test/models/loan-book.ts';
import { openModelDesk } from '../../../test/models/model-desk.ts';
import { findingOf } from '../../alerts/findings.ts';

const granted = loanBook().filter(({ aprovada }) => aprovada);
const asOf = ['--as-of', '2027-01-02'];

let desk: Awaited<ReturnType<typeof openModelDesk>>;
const load = (rows: object[], table = 'credito.livro') => desk.load(table, csvOf(rows), '--replace');
const monitor = () => desk.model('monitor', 'livro', ...asOf);
const change = (...args: string[]) => desk.text(...args, '--reason', 'x');

/** The book as it was known on a day, except that the applications go on. */
const withContractsUntil = (day: string) =>
  granted.map((row) => ({
    ...row,
    data_contrato: row.data_contrato <= day ? row.data_contrato : null,
    data_inadimplencia:
      row.data_inadimplencia && row.data_inadimplencia <= day ? row.data_inadimplencia : null,
  }));

beforeAll(async () => {
  desk = await openModelDesk({ portfolio: false });
  await load(granted);
  await desk.define(bookModel);
  await desk.model('train', 'livro', '--as-of', '2026-02-01');
  await change('promote', 'livro', '1', '--despite-objections');
});
afterAll(() => desk?.close());

test('contracts that are a month late are no finding', async () => {
  await load(withContractsUntil('2026-11-30'));

  const { report } = await monitor();
  expect(report.alerts.filter(({ severity }) => severity === 'critical')).toEqual([]);
});

/** The book with a servicing file of this day. Applications and contracts go on. */
const withDefaultsUntil = (day: string) =>
  granted.map((row) => ({
    ...row,
    data_inadimplencia:
      row.data_inadimplencia && row.data_inadimplencia <= day ? row.data_inadimplencia : null,
  }));

test('with a late servicing file, the later months have no outcome, and a warning names the day', async () => {
  await load(withDefaultsUntil('2026-03-28'));

  const { report, retrain } = await monitor();
  expect(report.alerts).toMatchObject([
    { name: 'late_outcomes', severity: 'warning', words: expect.stringContaining('até 28/03/2026') },
  ]);
  expect(report.figures.findLast(({ real }) => real).month).toBe('2025-09-01');
  expect(report.figures.at(-2).defaultsByAge).toEqual([]);
  expect(retrain).toBeNull();
});

test('a version that is trained on it learns from the same loans as one trained on that day', async () => {
  await desk.define({ ...bookModel, name: 'parado' });

  const late = await desk.model('train', 'parado', ...asOf);
  const then = await desk.model('train', 'parado', '--as-of', '2026-03-28');
  expect(late.evaluation).toMatchObject({
    people: then.evaluation.people,
    bad: then.evaluation.bad,
    auc: then.evaluation.auc,
  });
  expect(late.notices.join()).toContain('defaults are known only until 2026-03-28');
});

/** A book that ended in 2023, and whose last loans were shorter. */
const closedBook = (name: string) => {
  const day = "DATE '2022-01-01' + CAST(i % 730 AS INTEGER)";
  const age = 'CAST(30 + i * 7919 % (CASE WHEN i % 730 < 365 THEN 330 ELSE 90 END) AS INTEGER)';
  return {
    name,
    about: 'Carteira encerrada',
    area: 'CRD01',
    applications: `SELECT i AS proposta_id, ${day} AS data_proposta, 1000 + 100 * (i % 97) AS renda FROM range(12000) g (i)`,
    contracts: `SELECT i AS proposta_id, ${day} AS data_contrato,
      CASE WHEN i * 37 % 101 < 35 - i % 97 / 3.5 THEN data_contrato + ${age} END AS data_inadimplencia FROM range(12000) g (i)`,
    months: 12,
    variables: { renda: { kind: 'number', trend: 'falling', reason: 'Renda', source: 'cadastro' } },
    groups: [],
    barred: [],
    approve: { from: 500, explore: 0.02 },
  };
};

test.each([
  [undefined, 7_920],
  ['2025-01-01', 12_000],
  ["SELECT TIMESTAMPTZ '2024-01-01 01:00:00Z'", 6_160],
])(
  'in a closed book whose `defaultsKnownUntil` is %s, %d loans have matured',
  async (defaultsKnownUntil, people) => {
    await desk.define({ ...closedBook('curto'), defaultsKnownUntil });

    expect((await desk.model('train', 'curto', ...asOf)).evaluation.people).toBe(people);
  },
);

test('a `defaultsKnownUntil` that gives no date stops the training', async () => {
  await desk.define({ ...closedBook('curto'), defaultsKnownUntil: 'SELECT NULL::DATE' });

  await expect(desk.model('train', 'curto')).rejects.toThrow(
    'expected the query to return one date, found none',
  );
});

test('such a book is retrained when its champion is a year old, at most once a month', async () => {
  const decision = () => desk.model('monitor', 'encerrado', ...asOf);
  await desk.define(closedBook('encerrado'));
  await desk.model('train', 'encerrado', '--as-of', '2025-06-01');
  await change('promote', 'encerrado', '1', '--despite-objections');

  expect(await decision()).toMatchObject({ retrain: 'A versão tem um ano' });

  // The same definition and rows would give no new version.
  await desk.define({ ...closedBook('encerrado'), outOfTimeMonths: 4 });
  await desk.model('train', 'encerrado', ...asOf);
  expect(await decision()).toMatchObject({
    retrain: null,
    retraining: expect.stringContaining('not before'),
  });
});

test('a proposal counts only the loans that had matured when its table ends', async () => {
  const known = withContractsUntil('2025-12-28').filter(({ data_contrato }) => data_contrato);
  await load(
    known.map(({ mau: _, ...row }) => row),
    'credito.antigo',
  );
  const matured = known.filter(({ data_contrato }) => data_contrato <= '2025-06-28');
  const rate = matured.filter(({ mau }) => mau).length / matured.length;

  const options = ['--from', 'credito.antigo', '--target', 'data_inadimplencia', '--months', '6'];
  expect(await desk.text('new', 'antigo', ...options)).toContain(`default rate ${(100 * rate).toFixed(1)} %`);
});

test("without refusals, a fall in the model's own approval is a finding", async () => {
  await load(
    granted.map((row) => (row.data_proposta >= '2026-12' ? { ...row, bureau: row.bureau - 80 } : row)),
  );

  const { alerts, figures } = (await monitor()).report;
  expect(figures.at(-1)).toMatchObject({ approvalRate: 1, conversion: 1 });
  expect(alerts).toContainEqual(
    expect.objectContaining({
      name: 'approval_rate',
      direction: 'below',
      words: expect.stringContaining('pelo modelo'),
    }),
  );
  expect(alerts.map(({ subject }) => subject)).not.toContain('conversao');
});

test('the warning of a finding that has become critical still gives its figures', async () => {
  const finding = { severity: 'critical', escalated: true, title: 'Mudou', words: 'PSI 0,30' };
  await desk.db.query(`UPDATE model_reports SET report = jsonb_insert(report, '{alerts,0}', $1)`, [finding]);

  const labels = { model: 'livro', title: 'Mudou' };
  expect(await findingOf(desk.db, { name: 'CreditModelWarning', labels })).toBe('PSI 0,30');
});

test("the committee's report marks provisional results, and names the baseline of drift", async () => {
  await load(granted);
  await monitor();

  const file = join(desk.home, 'r.html');
  await desk.text('report', 'livro', '--monitoring', '--output', file);
  const page = await readFile(file, 'utf8');
  expect(page.match(/\d†/g)).toHaveLength(6);
  expect(page).toContain('todas as propostas de 11/2025 a 02/2026');
});

test('after a rollback, a preview uses the newest applications that the version scored, and says if there are newer ones', async () => {
  await desk.model('train', 'livro', '--as-of', '2026-10-31');
  await change('promote', 'livro', '2', '--despite-objections');
  await monitor();
  await change('rollback', 'livro');

  const preview = () => desk.text('cut-off', 'livro', '15%', '--dry-run');
  expect(await preview()).toMatch(/from 2026-08 to 2026-10:.*there are newer applications/s);
  await expect(desk.text('report', 'livro', '--monitoring')).rejects.toThrow('since it became the champion');

  await monitor();
  expect(await preview()).not.toContain('newer applications');
});
