// @module-tag slow
// @module-tag extended
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { csvOf } from '../../../test/models/applicants.ts';
import { openModelDesk } from '../../../test/models/model-desk.ts';
import { sampleColumns, sampleModel, weightedSample } from '../../../test/models/weighted-sample.ts';
import { openDuckDb } from '../../platform/duckdb/session.ts';
import { fineBands } from '../scorecard/fine-bands.ts';
import { readValidation } from './validation.ts';

const rows = weightedSample((mau, at) => (mau ? 1 : 3) + (at % 2));

/** Each row, repeated by its weight. A copy gets the first key that falls on the same side of the split. */
const isHeldOut = (key: string) => `(md5_number_lower(${key}) % 100 < 30)`;
const repeatedSql = `SELECT ${sampleColumns}, list_filter([concat_ws('-', id, copia, n) FOR n IN range(50)],
    lambda chave: ${isHeldOut('chave')} = ${isHeldOut('id::VARCHAR')})[1] AS proposta_id
  FROM c.amostra JOIN range(4) AS copias (copia) ON copia < peso`;
const weightedSql = (weight = 'peso') =>
  `SELECT id AS proposta_id, ${sampleColumns}, ${weight} AS w FROM c.amostra`;

let desk: Awaited<ReturnType<typeof openModelDesk>>;
const train = async (declaration) => {
  await desk.define(declaration);
  const { number } = await desk.model('train', declaration.name);
  return desk.model('show', declaration.name, String(number));
};
const trainWeighted = (name: string, weight?: string, options = {}) =>
  train({ ...sampleModel(name, weightedSql(weight), options), weight: 'w' });

let weighted: Awaited<ReturnType<typeof train>>;
let repeated: typeof weighted;
beforeAll(async () => {
  desk = await openModelDesk({ portfolio: false });
  await desk.load('c.amostra', csvOf(rows));
  weighted = await trainWeighted('ponderado');
  repeated = await train(sampleModel('repetido', repeatedSql));
});
afterAll(() => desk?.close());

/** Leaves out what measures chance, because repeated rows pass for more evidence than they are. */
const estimates = (value: unknown, ...more: string[]) =>
  JSON.parse(
    JSON.stringify(value, (key, each) => {
      if (/error|squares|^size$|limit$/i.test(key) || more.includes(key)) return undefined;
      return typeof each === 'number' ? Number(each.toPrecision(10)) : each;
    }),
  );

test('weights give the card, calibration and figures of the same rows repeated', async () => {
  expect(estimates(weighted.artefact, 'model', 'definition', 'calibration')).toEqual(
    estimates(repeated.artefact, 'model', 'definition', 'calibration'),
  );
  expect(estimates(weighted.artefact.calibration, 'people')).toEqual(
    estimates(repeated.artefact.calibration, 'people'),
  );

  const { people, bad, weightedDefaultRate, calibrationSample, ...figures } = weighted.evaluation;
  expect(calibrationSample.applications).toBe(weighted.artefact.calibration.people);
  expect(estimates(repeated.evaluation)).toMatchObject(estimates(figures));
  expect(weightedDefaultRate).toBeCloseTo(repeated.evaluation.bad / repeated.evaluation.people, 12);
  expect([people, bad]).toEqual([rows.length, rows.filter(({ mau }) => mau).length]);

  expect(estimates(await readValidation(desk.db, weighted))).toEqual(
    estimates(await readValidation(desk.db, repeated)),
  );
});

test('standard errors are those of the rows, however many applications they stand for', async () => {
  const larger = await trainWeighted('maior', 'peso * 100');

  expect(weighted.evaluation.aucError).toBeGreaterThan(1.2 * repeated.evaluation.aucError);
  expect(larger.evaluation.aucError).toBeCloseTo(weighted.evaluation.aucError, 4);
  expect(larger.evaluation.diagnostics.regression.errors.renda).toBeCloseTo(
    weighted.evaluation.diagnostics.regression.errors.renda,
    4,
  );
  expect((await trainWeighted('menor', 'peso / 8000')).artefact.card).toEqual(weighted.artefact.card);
});

test('automatic bins start from the bands of the same rows repeated', async () => {
  await using session = await openDuckDb();
  const { connection } = session;
  await connection.run(`CREATE TABLE t AS SELECT (i * 7919 % 1009)::DOUBLE AS x, i % 7 = 0 AS _mau,
    (1 + (x > 600)::INT * 3)::DECIMAL(24, 3) AS _amostra, _amostra AS _peso FROM range(2000) AS r (i)`);
  const bandsOf = (sample) => fineBands({ connection, ...sample }, [{ name: 'x', kind: 'number' }], 4);

  expect(await bandsOf({ relation: 't', isWeighted: true })).toEqual(
    await bandsOf({ relation: '(SELECT x, _mau, 1 AS _peso FROM t JOIN range(4) AS r (i) ON i < _peso)' }),
  );
});

test('a version with fractional weights and automatic bins reproduces to the byte', async () => {
  const { evaluation } = await trainWeighted('fracao', 'peso * (1 + id % 97 / 700)', { bins: false });

  expect(evaluation.auc).toBeCloseTo(weighted.evaluation.auc, 1);
  expect(await desk.text('reproduce', 'fracao', '1')).toContain('byte for byte');
});

test.each(['0', '-1', "'x'"])('the weight %s is refused', async (weight) => {
  await expect(trainWeighted('errado', weight)).rejects.toThrow(
    'expected the weight w to be a number above 0',
  );
});

test('model new takes a weight, and suggests it otherwise', async () => {
  const propose = (name: string, ...more: string[]) =>
    desk.text('new', name, '--from', 'c.amostra', '--target', 'mau', ...more);
  const rate = `weighted default rate ${(100 * weighted.evaluation.weightedDefaultRate).toFixed(1)} %`;

  expect(await propose('sem')).toContain('--weight peso');
  expect(await propose('com', '--weight', 'Peso')).toContain(rate);
  expect(await desk.text('train', 'com')).toContain(rate);
});

test('the refusal of a weight names the column that model new was given', async () => {
  await desk.load('c.negativo', csvOf(weightedSample((_, at) => (at === 0 ? -1 : 2))));
  await desk.text('new', 'negativo', '--from', 'c.negativo', '--target', 'mau', '--weight', 'peso');

  await expect(desk.model('train', 'negativo')).rejects.toThrow('expected the weight peso to be');
});

test('a cut-off shows the predicted and the observed default rate of those whom it approves', async () => {
  const { score, observedDefaultRate } = weighted.evaluation.cutOffs[2];
  await desk.model('score', 'ponderado', '1', '--from', 'c.amostra', '--table', 'c.notas');
  const [{ rate }] = await desk.sql(`SELECT sum(peso * mau) / sum(peso) AS rate FROM c.amostra
    JOIN c.notas ON proposta_id = id::VARCHAR WHERE pontuacao >= ${score} AND ${isHeldOut('proposta_id')}`);

  expect(observedDefaultRate).toBeCloseTo(rate, 12);
  expect(await desk.text('show', 'ponderado', '1')).toContain(
    `predicted to default, ${(100 * rate).toFixed(1)} % observed`,
  );

  const { file } = await desk.model('report', 'ponderado', '--output', join(desk.home, 'r.html'));
  expect(await readFile(file, 'utf8')).toMatch(
    /Peso amostral.*Inadimplência prevista.*Inadimplência observada/s,
  );
});

test('monitoring gives the figures of the same rows repeated', async () => {
  const newer = weightedSample((_, at) => 1 + (at % 4), 600).map((row) => ({
    ...row,
    id: row.id + 5_000,
    renda: row.renda - 400,
  }));
  await desk.load('c.amostra', csvOf(newer));
  const monitored = async (name: string) => {
    await desk.model('promote', name, '1', '--reason', 'x', '--despite-objections');
    const { figures, drift, groups } = (await desk.model('monitor', name)).report;
    const counts = await desk.sql(
      `SELECT * EXCLUDE (modelo) FROM gold.monitor_modelos WHERE modelo = '${name}' ORDER BY ALL`,
    );
    return estimates({ figures, drift, groups, counts });
  };

  const found = await monitored('ponderado');
  expect(found.figures).toMatchObject([{ applications: 1_500, rows: { applications: 600 } }]);
  expect(estimates(found, 'rows')).toEqual(estimates(await monitored('repetido'), 'rows'));
});
