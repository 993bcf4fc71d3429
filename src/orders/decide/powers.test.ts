import { expect, it } from 'vitest';
import type { QuorumInput, Rule } from '../../quorum/contract.ts';
import { decide } from '../../quorum/quorum.ts';
import { isExcludedByDate, powersOf } from './powers.ts';

it.each([
  ['with a start date excludes a signer by date', { from: '2026-06-01T03:00:00Z' }, true],
  ['without dates does not show when the signer lost the power', {}, false],
])(
  'a prohibition shows when a signer lost the power only if it has a start date: a rule %s',
  (_, dates, isDated) => {
    const rule = { version: 1, power: 'sign', coverage: 'complete' } as const;
    const rules: Rule[] = [
      { ...rule, id: 'alone', alternatives: [{ id: 'a', mandatory: ['ana'] }] },
      { ...rule, id: 'never', effect: 'forbid', ...dates },
    ];
    const input: QuorumInput = {
      version: 2,
      at: '2026-06-15T12:00:00Z',
      act: { power: 'sign', amountCents: 1, channel: 'bankline' },
      requiresChannelAccess: false,
      people: [{ id: 'ana' }],
      groups: [],
      rules,
    };
    const reading = { input, output: decide(input) };
    expect([powersOf(reading, 'ana'), isExcludedByDate(reading, 'ana')]).toEqual([null, isDated]);
  },
);
