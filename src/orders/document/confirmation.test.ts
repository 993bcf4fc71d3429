import { expect, it } from 'vitest';
import { confirmationFacts } from './confirmation.ts';

type Confirmation = Parameters<typeof confirmationFacts>[0];

const unsignable: Confirmation = {
  orderKey: 'ord_1',
  verdict: 'quorum',
  keyId: 'k1',
  decidedAt: '2026-06-15T12:00:00Z',
  stableUntil: null,
  signingState: 'awaiting_signatures',
  superseded: false,
  hold: null,
  contradicted: false,
  signable: false,
};

it.each<[string, Partial<Confirmation>, RegExp]>([
  ['signed', { signingState: 'signed' }, /^Assinada$/],
  ['signed and contradicted', { signingState: 'signed', contradicted: true }, /as assinaturas não bastavam/],
  ['on hold', { verdict: 'undetermined', hold: 'needs_review' }, /não pode ser assinada agora/],
  ['without a quorum', { verdict: 'no_quorum', signingState: null }, /não pode ser assinada$/],
  ['decided again', { superseded: true }, /^Decisão substituída: não assine/],
  ['outdated', {}, /^Decisão vencida: não assine/],
])(
  'the first line of the public verification page says that an order is signed or must not be signed, for an order that is %s',
  (_, change, text) => {
    expect(confirmationFacts({ ...unsignable, ...change })[0]?.[1]).toMatch(text);
  },
);
