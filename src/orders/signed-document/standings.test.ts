import { expect, it } from 'vitest';
import type { Signer } from '../authority/authority.ts';
import { standingsOf } from './standings.ts';
import type { StoredVerdict } from './store.ts';

const time = (clock: string): string => `2026-06-15T${clock}:00.000Z`;
const period = { createdAt: new Date(time('09:00')), deadline: new Date(time('12:00')) };
const stamped = { timeSource: 'timestamp' } as const;

// The order has not checked any signature yet, so a signature that is accepted for checking has the status
// `unconfirmed`.
it.each<[string, Partial<Signer>, string, string]>([
  ['claimed and received before the deadline', {}, '11:59', 'unconfirmed'],
  ['claimed before the deadline but received at it', {}, '12:00', 'after_deadline'],
  ['timestamped before the deadline and received after it', stamped, '13:00', 'unconfirmed'],
  [
    'claimed before the deadline but timestamped after it',
    { ...stamped, claimedAt: time('10:00'), signedAt: time('12:30') },
    '13:00',
    'after_deadline',
  ],
  ['claimed five minutes after its receipt', {}, '09:55', 'unconfirmed'],
  ['claimed six minutes after its receipt', {}, '09:54', 'in_future'],
])(
  'checks that a signature is neither late nor future-dated, using its arrival time unless it has a trusted timestamp: %s',
  (_, change, received, standing) => {
    const signer = {
      status: 'valid',
      holder: 'person',
      cpf: '52998224725',
      timeSource: 'claimed',
      signedAt: time('10:00'),
    };
    const check = { signatures: [{ ...signer, ...change }] };
    const verdict = { check, matches: true, receivedAt: new Date(time(received)) } as StoredVerdict;
    expect(standingsOf(verdict, period, [])).toEqual([standing]);
  },
);
