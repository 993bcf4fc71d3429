import { execFile } from 'node:child_process';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { expect, onTestFinished, test } from 'vitest';
import { csvOf } from '../../../test/models/applicants.ts';
import { openModelDesk } from '../../../test/models/model-desk.ts';
import { sampleColumns, sampleModel, weightedSample } from '../../../test/models/weighted-sample.ts';
import { pythonPrograms } from '../../../test/services/runner/python.ts';

/** Computes the weights of evidence of the manual bins, and fits and evaluates with `sample_weight`. */
const program = `
import json, sys, numpy as np
from sklearn.linear_model import LogisticRegression
from sklearn.metrics import roc_auc_score, roc_curve
rows = json.load(open(sys.argv[1]))
column = lambda name: np.array([row[name] for row in rows])
bad, weight, test, score = column('mau'), column('peso'), column('teste'), column('pontuacao')
train = ~test
bins = [np.digitize(column('atrasos'), [0, 2], right=True), np.digitize(column('renda'), [2000, 4000, 7000], right=True),
  np.array([{'clt': 1, 'servidor': 2}.get(job, 0) for job in column('vinculo')])]
def shares(codes, outcome):
  chosen = train & (bad == outcome)
  return np.bincount(codes[chosen], weight[chosen]) / weight[chosen].sum()
woe = [np.log(shares(codes, 0) / shares(codes, 1)) for codes in bins]
x = np.column_stack([values[codes] for values, codes in zip(woe, bins)])
fit = lambda x, chosen: LogisticRegression(C=100, solver='newton-cholesky', tol=1e-12).fit(x[chosen], bad[chosen], sample_weight=weight[chosen])
scaled = ((score - 600) / 20).reshape(-1, 1)
false, true, _ = roc_curve(bad[test], -score[test], sample_weight=weight[test])
print(json.dumps({'woe': [each.tolist() for each in woe], 'coefficients': fit(x, train).coef_[0].tolist(),
  'probabilities': fit(scaled, test).predict_proba(scaled)[:, 1].tolist(),
  'auc': roc_auc_score(bad[test], -score[test], sample_weight=weight[test]), 'ks': np.abs(true - false).max()}))
`;

const closeTo = (values: number[]) => values.map((value) => expect.closeTo(value, 6));

test("weighted bins, coefficients, probabilities, AUC and KS agree with scikit-learn's", {
  timeout: 600_000,
}, async () => {
  const python = join(await pythonPrograms('scikit-learn', '1.9.1'), 'python');
  const desk = await openModelDesk({ portfolio: false });
  onTestFinished(() => desk.close());
  await desk.load('c.amostra', csvOf(weightedSample((mau, at) => (mau ? 1 : 4.75) + (at % 5) / 4)));
  await desk.define({
    ...sampleModel('ponderado', `SELECT id AS proposta_id, ${sampleColumns}, peso FROM c.amostra`),
    weight: 'peso',
  });
  await desk.model('train', 'ponderado');
  await desk.model('score', 'ponderado', '1', '--from', 'c.amostra', '--table', 'c.notas');

  const rows =
    await desk.sql(`SELECT renda::INT AS renda, atrasos::INT AS atrasos, vinculo, mau::INT AS mau, peso::DOUBLE AS peso,
    pontuacao, probabilidade, md5_number_lower(proposta_id) % 100 < 30 AS teste FROM c.amostra JOIN c.notas ON proposta_id = id::VARCHAR`);
  const file = join(desk.home, 'rows.json');
  await writeFile(file, JSON.stringify(rows));
  const expected = JSON.parse((await promisify(execFile)(python, ['-c', program, file])).stdout);

  const { artefact, evaluation } = await desk.model('show', 'ponderado', '1');
  const { characteristics } = artefact.card;
  expect(characteristics.map(({ bins }) => bins.slice(0, -1).map(({ woe }) => woe))).toEqual(
    expected.woe.map(closeTo),
  );
  expect(characteristics.map(({ weight }) => weight)).toEqual(closeTo(expected.coefficients));
  expect(rows.map(({ probabilidade }) => probabilidade)).toEqual(closeTo(expected.probabilities));
  expect([evaluation.auc, evaluation.ks]).toEqual(closeTo([expected.auc, expected.ks]));
});
