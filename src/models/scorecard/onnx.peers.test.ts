import { execFile } from 'node:child_process';
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { pythonPrograms } from '../../../test/services/runner/python.ts';
import { type OnnxRuntime, openOnnx } from './onnx.ts';
import { pointsOfOdds } from './scorecard.ts';

const run = promisify(execFile);

/**
 * A Python program that trains a logistic regression on numbers and text, and boosted trees on numbers with
 * missing values.
 */
const program = `
import json, sys, numpy as np
from sklearn.compose import ColumnTransformer
from sklearn.ensemble import HistGradientBoostingClassifier
from sklearn.linear_model import LogisticRegression
from sklearn.pipeline import make_pipeline
from sklearn.preprocessing import OneHotEncoder, StandardScaler
from skl2onnx import to_onnx
from skl2onnx.common.data_types import FloatTensorType, StringTensorType
import pandas as pd
folder = sys.argv[1]
chance = np.random.default_rng(1)
people = pd.DataFrame({'late': chance.integers(0, 6, 4000).astype(np.float32), 'used': chance.random(4000).astype(np.float32),
  'sector': chance.choice(['agro', 'comercio'], 4000)})
bad = (chance.random(4000) < 1 / (1 + np.exp(3 - people.late / 2 - people.used - (people.sector == 'agro')))).astype(int)
mixed = make_pipeline(ColumnTransformer([('n', StandardScaler(), ['late', 'used']), ('c', OneHotEncoder(), ['sector'])]), LogisticRegression())
mixed.fit(people, bad)
options = {id(mixed): {'zipmap': False}}
types = [('late', FloatTensorType([None, 1])), ('used', FloatTensorType([None, 1])), ('sector', StringTensorType([None, 1]))]
open(folder + '/mixed.onnx', 'wb').write(to_onnx(mixed, initial_types=types, options=options).SerializeToString())
numbers = people[['late', 'used']].to_numpy().copy()
numbers[::7, 1] = np.nan
trees = HistGradientBoostingClassifier(max_iter=30).fit(numbers, bad)
open(folder + '/trees.onnx', 'wb').write(to_onnx(trees, numbers[:1], options={id(trees): {'zipmap': False}}).SerializeToString())
open(folder + '/maps.onnx', 'wb').write(to_onnx(trees, numbers[:1]).SerializeToString())
print(json.dumps({'people': people[:200].to_dict('records'), 'mixed': mixed.predict_proba(people[:200])[:, 1].tolist(),
  'numbers': [[None if np.isnan(n) else float(n) for n in row] for row in numbers[:200]], 'trees': trees.predict_proba(numbers[:200])[:, 1].tolist()}))
`;

let folder: string;
let runtime: OnnxRuntime;
let learned: {
  people: { late: number; used: number; sector: string }[];
  mixed: number[];
  numbers: [number, number | null][];
  trees: number[];
};
beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'lastro-onnx-'));
  await run('npm', ['install', '--prefix', folder, '--no-audit', '--no-fund', 'onnxruntime-node@1.31.1'], {
    env: { ...process.env, ONNXRUNTIME_NODE_INSTALL: 'skip' },
  });
  runtime = (await import(join(folder, 'node_modules/onnxruntime-node/dist/index.js'))) as OnnxRuntime;
  const programs = await pythonPrograms('skl2onnx', '1.20.0');
  await run(join(programs, 'python'), ['-m', 'pip', 'install', '-q', 'pandas']);
  const { stdout } = await run(join(programs, 'python'), ['-c', program, folder]);
  learned = JSON.parse(stdout) as typeof learned;
}, 600_000);
afterAll(() => rm(folder, { recursive: true, force: true }));

const open = async (name: string, inputs: Parameters<typeof openOnnx>[0]['inputs']) =>
  openOnnx({ file: await readFile(join(folder, `${name}.onnx`), 'base64'), inputs }, runtime);

const late = { variable: 'late', kind: 'number' } as const;
const used = { variable: 'used', kind: 'number' } as const;
const points = (chance: number): number => pointsOfOdds(Math.log(chance / (1 - chance)));
const furthest = (found: readonly number[], chances: readonly number[]): number =>
  Math.max(...found.map((score, at) => Math.abs(score - points(chances[at] ?? 0))));

test("matches scikit-learn's scores for a pipeline with one input per column", async () => {
  const score = await open('mixed', [late, used, { variable: 'sector', kind: 'category' }]);
  // Rounding differences between float32 and float64 can shift a score by one point.
  expect(furthest(await score(learned.people), learned.mixed)).toBeLessThanOrEqual(1);
});

test("matches scikit-learn's scores for trees with a single input tensor and missing values", async () => {
  const score = await open('trees', [late, used]);
  const people = learned.numbers.map(([one, other]) => ({ late: one, used: other }));
  expect(furthest(await score(people), learned.trees)).toBeLessThanOrEqual(1);
});

test('rejects unsupported ONNX models with advice', async () => {
  await expect(open('maps', [late, used])).rejects.toThrow('zipmap');
  await expect(open('mixed', [late, used])).rejects.toThrow('one for each of the 2 variables');
});
