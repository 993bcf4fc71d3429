// @module-tag slow
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { givenVersion } from '../../test/models/given-version.ts';
import { openModelDesk } from '../../test/models/model-desk.ts';
import { portfolioModel, syntheticPortfolio } from '../../test/models/synthetic-portfolio.ts';

const asOf = '2026-04-01';

let desk: Awaited<ReturnType<typeof openModelDesk>>;
let trained: Awaited<ReturnType<typeof desk.model>>;
beforeAll(async () => {
  desk = await openModelDesk({ portfolio: false });
  const fiftyEachMonth = syntheticPortfolio()
    .split('\n')
    .filter((_, at) => at % 20 === 0);
  await desk.load('credito.carteira', `${fiftyEachMonth.join('\n')}\n`);
  await desk.define(
    portfolioModel(
      'pequeno',
      { nota: { kind: 'number', bins: [500, 600, 700] } },
      { outOfTimeMonths: 1, defaultsKnownUntil: 'SELECT current_date' },
    ),
  );
  trained = await desk.model('train', 'pequeno', '--as-of', asOf);
  await desk.model('promote', 'pequeno', '1', '--reason', 'first', '--despite-objections');
});
afterAll(() => desk?.close());

const isHeldOut = 'md5_number_lower(id::VARCHAR) % 100 < 30';

test('a small lender is calibrated on every month, and told how uncertain that is', async () => {
  const [counts] = await desk.sql(
    `SELECT count(*) AS applications, sum(mau)::INT AS defaults FROM credito.carteira WHERE ${isHeldOut} AND dia < '2025-12-01'`,
  );
  const { evaluation, probabilityInterval, maxProbability, notices } = trained;

  expect(evaluation.calibrationSample).toMatchObject({ ...counts, months: 23 });
  expect(probabilityInterval.low).toBeLessThan(maxProbability);
  expect(probabilityInterval.high).toBeGreaterThan(maxProbability);
  expect(notices).toEqual([
    expect.stringContaining(`with ${counts.defaults} defaults, where 80 are advisable`),
  ]);
  expect(await desk.text('show', 'pequeno', '1')).toMatch(
    /too few to rely on: these newest months have 50 loans.*defaults, over 23 months.*95 % confidence interval/s,
  );

  const file = join(desk.home, 'r.html');
  await desk.model('report', 'pequeno', '--out', file);
  expect(await readFile(file, 'utf8')).toMatch(
    /intervalo de confiança.*de 23 meses.*são incertas.*Não há gráfico.*só os contratos maturados fora do treino/s,
  );
});

test('a version of an earlier release gets the notice too', async () => {
  await givenVersion(desk.db);

  expect(await desk.text('show', 'giro', '1')).toMatch(/notice: .*about 45 defaults.*train it again/);
});

test('monitoring says which rows its figures use', async () => {
  const [{ rows, percent }] = await desk.sql(
    `SELECT count(*) FILTER (${isHeldOut}) AS rows, 100 * avg(mau) AS percent FROM credito.carteira WHERE strftime(dia, '%Y-%m') = '2025-11'`,
  );

  expect(await desk.text('monitor', 'pequeno', '--as-of', asOf)).toMatch(
    new RegExp(
      `2025-11: 50 applications.*\\n +precision .* %, recall .* use ${rows} loans outside.*\\n +of all 50 loans, ${percent.toFixed(1)} %`,
    ),
  );
});

test('a refusal without a costly variable names those furthest from their best bin, singly and in a batch', async () => {
  const approved = await desk.apply('pequeno', { nota: 650 }, 'before');
  expect(approved).toMatchObject({ decision: 'approved', reasons: [] });

  await desk.model('cut-off', 'pequeno', String(approved.score + 1), '--reason', 'stricter');
  expect(await desk.apply('pequeno', { nota: 650 }, 'after')).toMatchObject({
    decision: 'refused',
    reasons: [{ variable: 'nota', text: 'O valor de “Dado nota” é baixo (650).' }],
  });

  await desk.model('score', 'pequeno', '1', '--from', 'credito.carteira', '--table', 'credito.notas');
  expect(await desk.sql('SELECT DISTINCT decisao, motivos FROM credito.notas ORDER BY 1')).toEqual([
    { decisao: 'aprovada', motivos: null },
    { decisao: 'recusada', motivos: 'nota' },
  ]);
});
