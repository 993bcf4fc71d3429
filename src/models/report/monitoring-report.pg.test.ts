// @module-tag slow
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { csvOf } from '../../../test/models/applicants.ts';
import { loanBook } from '../../../test/models/loan-book.ts';
import { openModelDesk } from '../../../test/models/model-desk.ts';

let desk: Awaited<ReturnType<typeof openModelDesk>>;

beforeAll(async () => {
  const granted = loanBook((month) => ({ risk: month === 10 || month > 13 ? 2 : 1 })).filter(
    (row) => row.aprovada,
  );
  desk = await openModelDesk({ portfolio: false });
  await desk.load('credito.livro', csvOf(granted.map(({ mau: _, ...row }) => row)));
});
afterAll(() => desk?.close());

const page = async (area = 'CRD01') => {
  const headers = { authorization: `Bearer ${await desk.token(area, 'models:read')}` };
  return fetch(`${desk.url}/v1/models/livro/monitoring-report`, { headers });
};

test('`model new` writes a definition with `contracts` for a target that has the days of default', async () => {
  await desk.text(
    'new',
    'livro',
    '--from',
    'credito.livro',
    '--target',
    'data_inadimplencia',
    '--months',
    '6',
  );

  expect(await readFile(join(desk.folder, 'livro.ts'), 'utf8')).toMatch(/^ {2}contracts: `SELECT/m);
  await expect(
    desk.text('new', 'curto', '--from', 'credito.livro', '--target', 'data_inadimplencia', '--months', '2'),
  ).rejects.toThrow('change --months');
});

test('an unusual month sets no level, the validation report says so, and the version reproduces', async () => {
  const { evaluation, objections, versionId } = await desk.model('train', 'livro', '--as-of', '2026-07-01');

  expect(evaluation.calibrationSample.unusualMonth.month).toBe('2025-11-01');
  expect(evaluation.recent.expected / evaluation.recent.real).toSatisfy(
    (ratio) => ratio > 0.85 && ratio < 1.15,
  );
  expect(objections).toEqual([]);
  expect((await desk.model('reproduce', 'livro', '1')).found).toBe(versionId);

  const { file } = await desk.model('report', 'livro', '--output', join(desk.home, 'validation.html'));
  expect(await readFile(file, 'utf8')).toMatch(/algoritmo 8/);
  expect(await readFile(file, 'utf8')).toContain('O backtest vetou esse mês');
});

test('the monitoring report needs a champion that was monitored', async () => {
  await expect(desk.text('report', 'livro', '--monitoring')).rejects.toThrow('has no champion');
  await desk.model('promote', 'livro', '1', '--reason', 'Comitê <b>de julho</b>');

  await expect(desk.text('report', 'livro', '--monitoring')).rejects.toThrow('lastro model monitor livro');
  expect((await page()).status).toBe(404);
});

test("on granted loans, monitoring also gives the model's own approval", async () => {
  expect(await desk.text('monitor', 'livro', '--as-of', '2026-12-31')).toMatch(
    /100.0 % approved.*the model approves \d\d\.\d %/,
  );
});

test('the monitoring report shows the stored figures, as a file and to its own area', async () => {
  await desk.db.query(
    `UPDATE model_reports SET report = jsonb_set(report, '{figures,12,real,auc}', '0.123')`,
  );
  const { file, asOf } = await desk.model(
    'report',
    'livro',
    '--monitoring',
    '--output',
    join(desk.home, 'month.html'),
  );
  const written = await readFile(file, 'utf8');

  expect(asOf).toBe('2026-12-31');
  for (const text of [
    '0,123',
    'Crítico',
    'Inadimplência precoce',
    'Mês 6',
    'Sem valor antes',
    'Comitê &#60;b&#62;de julho',
  ]) {
    expect(written).toContain(text);
  }

  const sections = (text) => text.slice(text.indexOf('<section>'));
  expect(sections(await (await page()).text())).toBe(sections(written));
  expect((await page('CRD02')).status).toBe(404);
});
