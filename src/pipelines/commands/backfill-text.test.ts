import { expect, it } from 'vitest';
import { definePipeline } from '../define.ts';
import type { LostKeys } from '../lost-keys.ts';
import { showBackfill } from './backfill-text.ts';

const pipeline = definePipeline({
  name: 'tx',
  about: 'Transactions',
  zone: 'America/Sao_Paulo',
  source: { kind: 'http', base: 'https://a.example', path: '/{from:date}/{to:date}' },
  windows: [{ every: 'day', from: '2026-12-01' }],
  silver: { columns: { id: { type: 'int' } }, key: ['id'] },
});

const shown = (found: Partial<LostKeys>): string => {
  const lost = { count: 0, keys: [], isRemoved: false, ...found };
  return showBackfill(pipeline, { pipeline: 'tx', windows: [], gold: [], lost }, { lookback: [] });
};

it("gives the command that checks the rows of wider requests, with dates in the pipeline's zone", () => {
  const unchecked = { count: 7, from: '2026-12-20T03:00:00.000Z', to: '2026-12-31T12:00:00.000Z' };

  expect(shown({ unchecked })).toContain(
    'lastro pipeline backfill tx --from 2026-12-20 --to 2026-12-31T12:00:00.000Z --remove-missing',
  );
});

it('says that it compared silver, if the outdated days needed no request', () => {
  expect(shown({})).toContain('silver agrees');
});
