import { expect, it } from 'vitest';
import { PartnerUnavailable, PartnerUnconfigured } from '../../partners/partners.ts';
import { gatherFacts } from './facts.ts';

type Given = Parameters<typeof gatherFacts>;

it.each([
  ['is down', PartnerUnavailable, ['people']],
  ['is not configured', PartnerUnconfigured, []],
])(
  "an order waits for its signers' contact details if the people partner is down, but not if none is configured: the partner %s",
  async (_, Failure, missing) => {
    const representatives = [{ document: '90000030163', name: 'Rita', reservations: [] }];
    const partners = {
      powers: async () => ({ value: { name: 'Aurora', representatives, groups: [], rules: [] } }),
      people: () => Promise.reject(new Failure('people', 'rejected', 'no answer')),
    };
    const order = {
      request: { requester: { type: 'company', document: '11222333000181' }, guarantors: [] },
      terms: { consultsPowers: true },
    };
    const deps = { partners, waitsForContacts: true } as unknown as Given[0];
    expect((await gatherFacts(deps, order as unknown as Given[1], { requestId: 'r' })).missing).toEqual(
      missing,
    );
  },
);
