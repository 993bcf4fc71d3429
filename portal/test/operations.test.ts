import { expect, it } from 'vitest';
import { orderQueues } from '../../src/orders/jobs.ts';
import { reportQueues } from '../../src/reports/jobs.ts';
import { alertSummary, queueName } from '../src/pages/operations/operation-words.ts';

it.each([
  [
    'Tarefas de pipeline_dead que pararam: 2',
    { queue: 'pipeline_dead' },
    'Tarefas de “Pipelines” que pararam: 2',
  ],
  ['O parceiro powers não responde', { partner: 'powers' }, 'O parceiro de poderes não responde'],
  [
    'A última execução de model_train em giro_pj falhou',
    { kind: 'model_train' },
    'A última execução de “Treino de modelos” em giro_pj falhou',
  ],
])('replaces internal identifiers with display names in the alert summary: %s', (summary, labels, shown) => {
  expect(alertSummary({ summary, labels })).toBe(shown);
});

it('has a display name for every order and report queue', () => {
  expect([...orderQueues, ...reportQueues].filter(({ name }) => queueName(name) === name)).toEqual([]);
});
