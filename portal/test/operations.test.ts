import { expect, it } from 'vitest';
import { orderQueues } from '../../src/orders/queues.ts';
import { reportQueues } from '../../src/reports/queues.ts';
import { isCatchingUp } from '../src/pages/flows/flow-words.ts';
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

it('a late pipeline is catching up only while its runs go on and nothing else is wrong', () => {
  const freshness = { ageHours: 1457 * 24, targetHours: 48, isLate: true, staleTables: [] };
  const flow = { freshness, lastRun: { state: 'done', startedAt: '2026-12-01T10:00:00Z' } as const };
  const soon = Date.parse('2026-12-01T10:05:00Z');

  expect(isCatchingUp({ ...flow, problems: ['stale'] }, soon)).toBe(true);
  expect(isCatchingUp({ ...flow, problems: ['stale', 'checks'] }, soon)).toBe(false);
  expect(isCatchingUp({ ...flow, problems: ['stale'] }, Date.parse('2026-12-01T12:00:00Z'))).toBe(false);
});
