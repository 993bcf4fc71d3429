import { expect, it } from 'vitest';
import { progressText } from './commands/summary-text.ts';
import { openSteps } from './progress.ts';

it('load progress shows whole numbers that only rise within a step, and no percentage for a multi-statement step', () => {
  const lines: string[] = [];
  const { step, onPercent } = openSteps((name, progress) => lines.push(progressText(name, progress, false)));
  for (const done of [1_000, 2_000, 500, 3_000]) step('inspecting', { done, unit: 'rows' });
  onPercent(80);
  step('writing', 'statement');
  for (const percent of [20.7, 16, 50.2, 24]) onPercent(percent);
  step('committing');
  for (const percent of [99, 2]) onPercent(percent);
  expect(lines).toEqual([
    'inspecting: 1,000 rows',
    'inspecting: 2,000 rows',
    'inspecting: 3,000 rows',
    'writing',
    'writing 20%',
    'writing 50%',
    'committing',
  ]);
});
