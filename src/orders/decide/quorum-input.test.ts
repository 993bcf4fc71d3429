import { createHash } from 'node:crypto';
import { expect, it } from 'vitest';
import type { PersonContact } from '../../partners/partners.ts';
import type { QuorumInput } from '../../quorum/contract.ts';
import { decide, parseInput } from '../../quorum/quorum.ts';
import { canonicalJson } from '../../shared/canonical-json.ts';
import type { OrderTerms } from '../model.ts';
import type { OrderRequest } from '../request/request.ts';
import { companyInput } from './quorum-input.ts';
import type { BoundResolution } from './review/resolution.ts';

/** Builds the engine input for a company whose only representative signs alone. */
const inputOf = (contacts: readonly PersonContact[], settlements: BoundResolution[] = []): QuorumInput =>
  companyInput(
    {
      orderKey: 'ord_1',
      request: { power: 'sign', amountCents: 1, platform: 'bankline', requestedBy: 'self' } as OrderRequest,
      terms: { product: null, consultsPowers: true, requiresRegistry: false } as OrderTerms,
      party: { type: 'company', document: 'company', index: 0, role: 'requester' },
      at: new Date('2026-06-15T12:00:00Z'),
      settlements,
      uses: [],
      idOf: (document) => document,
    },
    {
      representatives: [{ document: 'self', name: 'Ana', reservations: [] }],
      groups: [],
      rules: [
        {
          id: 'alone',
          version: 1,
          power: 'sign',
          coverage: 'complete',
          alternatives: [{ id: 'one', mandatory: ['self'] }],
        },
      ],
      unavailable: [],
    },
    null,
    new Map(contacts.map((contact) => [contact.document, contact])),
  );

const verdictOf = (input: QuorumInput): unknown => {
  const parsed = parseInput(input);
  return parsed.ok && decide(parsed.input).verdict;
};

const contactOf = (alive: boolean | null): PersonContact => ({
  document: 'self',
  name: 'Ana',
  email: null,
  phone: null,
  alive,
});

it.each([
  [true, 'quorum'],
  [null, 'quorum'],
  [false, 'undetermined'],
])(
  'a sole representative gives a quorum unless recorded as dead, which leaves the order undetermined (alive: %s, verdict: %s)',
  (alive, verdict) => {
    expect(verdictOf(inputOf([contactOf(alive)]))).toBe(verdict);
  },
);

it('a representative whose death a reviewer confirmed still gives no quorum when the people partner returns no record of them', () => {
  const [reservation] = inputOf([contactOf(false)]).people[0]?.reservations ?? [];
  const about = createHash('sha256').update(canonicalJson(reservation)).digest('hex');
  const settled = { kind: 'reservation', party: 0, person: 'self', reservation: 0, about } as const;
  expect(verdictOf(inputOf([], [{ ...settled, outcome: 'applies' }]))).toBe('no_quorum');
  expect(verdictOf(inputOf([], [{ ...settled, outcome: 'does_not_apply' }]))).toBe('quorum');
  expect(verdictOf(inputOf([contactOf(true)], [{ ...settled, outcome: 'applies' }]))).toBe('quorum');
});
