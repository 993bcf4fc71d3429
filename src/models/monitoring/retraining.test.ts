import { expect, it } from 'vitest';
import type { ModelAlert } from './report.ts';
import { decideRetraining } from './retraining.ts';

const alert = (name: ModelAlert['name']): ModelAlert => ({
  name,
  severity: 'critical',
  month: '2026-09-01',
  words: 'AUC caiu',
});
const champion = {
  model: 'giro',
  isImported: false,
  versions: [],
  trainedAsOf: '2026-03-01',
  asOf: '2026-12-15',
};

it.each([
  ["after a worker's next daily monitoring", [alert('auc')], {}, 'AUC caiu'],
  [
    'not before 2027-01-01, because version 2',
    [alert('auc')],
    { versions: [{ number: 2, asOf: '2026-12-01' }] },
    null,
  ],
  ['blocked, because values have gone missing', [alert('auc'), alert('quality')], {}, null],
  [
    'if that finds the same',
    [alert('auc'), alert('drift'), { ...alert('quality'), severity: 'warning' }],
    {},
    'AUC caiu',
  ],
  [
    'next daily monitoring',
    [alert('auc')],
    { knownUntil: '2026-12-10', versions: [{ number: 2, asOf: '2026-12-01', knownUntil: '2026-07-01' }] },
    'AUC caiu',
  ],
  ['because the model is imported', [alert('auc')], { isImported: true }, null],
  ['from 2027-03-01, when this version is a year old', [alert('drift')], {}, null],
])('says when a model is retrained: %s', (words, alerts, changes, retrain) => {
  expect(decideRetraining(alerts, { ...champion, ...changes })).toEqual({
    retrain,
    retraining: expect.stringContaining(words),
  });
});
