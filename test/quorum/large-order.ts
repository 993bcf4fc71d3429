import { cpfOf } from '../../sandbox/documents.ts';
import { newRandom } from './random.ts';

/**
 * Generates an order that declares its signers: about 100 KiB by default, and just under 1 MiB with 200 rules
 * of 24 alternatives. The sandbox's areas accept declared signers for the power `sign_receipt_term`.
 */
export const largeOrder = (seed: number, rules = 40, alternatives = 10) => {
  const random = newRandom(seed);
  const people = Array.from({ length: 20 }, (_, index) => cpfOf(100_000_000 + seed * 100 + index));
  const groups = Array.from({ length: 10 }, (_, index) => ({
    id: `g${index}`,
    members: random.some(people, 0.6).map((person) => ({ person })),
  }));
  const alternative = (index: number) => ({
    id: `a${index}`,
    requires: random
      .shuffle(groups)
      .slice(0, 8)
      .map(({ id }) => ({ group: id, min: 1 + random.below(4) })),
  });
  return {
    areaId: 'CRD01',
    platform: 'web_portal',
    signatureMethod: 'digital',
    power: 'sign_receipt_term',
    amountCents: 12_500_000,
    requester: { type: 'company', document: '12ABC34501DE35' },
    representatives: people.map((document) => ({ document, name: 'Pessoa' })),
    signing: [
      {
        groups,
        rules: Array.from({ length: rules }, (_, index) => ({
          id: `r${index}`,
          version: 1,
          coverage: 'complete',
          power: 'sign_receipt_term',
          alternatives: Array.from({ length: alternatives }, (_, at) => alternative(at)),
        })),
      },
    ],
  };
};
