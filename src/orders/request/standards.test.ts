import { describe, expect, it } from 'vitest';
import { cnpjNumber, cpfNumber } from '../../../test/services/builders/document-numbers.ts';
import type { AreaParameters, ReferenceData } from '../../partners/partners.ts';
import { checkDeclaredSigning } from './declared-signing.ts';
import type { PartialRequest } from './request.ts';
import { checkStandards } from './standards.ts';

const [ana, bia, stranger] = [cpfNumber(1), cpfNumber(2), cnpjNumber(2)];
const person = { type: 'person', document: ana } as const;

/** A bank department (area) whose orders declare their own signers. */
const area = {
  active: true,
  platforms: [] as string[],
  signatureMethods: [] as string[],
  requesterTypes: ['company'],
  powers: [{ power: 'sign', consultsPowers: false }],
  amount: { required: false, minCents: null, maxCents: null },
  maxRepresentatives: 2,
} as AreaParameters;
const domains: ReferenceData = {
  platforms: [],
  signatureMethods: [],
  powers: [{ key: 'sign', name: 'Assinar' }],
};

const signing = {
  groups: [],
  rules: [
    {
      id: 'r',
      version: 1,
      power: 'sign',
      coverage: 'complete',
      alternatives: [{ id: 'a', mandatory: [ana] }],
    },
  ],
};
const representative = (document: string) => ({ document, name: 'Nome', email: 'nome@example.com' });
const request: PartialRequest = {
  power: 'sign',
  amountCents: null,
  requester: { type: 'company', document: cnpjNumber(1) },
  representatives: [representative(bia), representative(ana)],
  signing: [signing],
};

describe("an area's rules for orders (standards)", () => {
  const refusals = (change: PartialRequest, parameters: Partial<AreaParameters> = {}): string[] =>
    checkStandards({ ...request, ...change }, { ...area, ...parameters }, domains).map(
      ({ pointer }) => pointer,
    );

  it("an area's rules accept an order that declares its amount as unspecified, and an individual's order that declares no signers", () => {
    expect(refusals({ openAmount: true })).toEqual([]);
    const own = { power: 'sign', requester: person };
    expect(checkStandards(own, { ...area, requesterTypes: ['person'] }, domains)).toEqual([]);
  });

  it('an order for an unknown bank department (area) is refused', () => {
    expect(checkStandards(request, null, domains)).toMatchObject([{ pointer: '/areaId' }]);
  });

  it.each<[string, PartialRequest, Partial<AreaParameters>, string]>([
    ['an open amount beside a stated one', { openAmount: true, amountCents: 1 }, {}, '/openAmount'],
    [
      'an open amount under a maximum',
      { openAmount: true },
      { amount: { ...area.amount, maxCents: 1 } },
      '/openAmount',
    ],
    ['a type of requester that the area does not serve', { requester: person }, {}, '/requester/type'],
    ['too many representatives', {}, { maxRepresentatives: 1 }, '/representatives'],
    [
      'a representative of a company outside the order',
      { representatives: [{ ...representative(ana), party: stranger }] },
      {},
      '/representatives/0/party',
    ],
    [
      'rules of a company outside the order',
      { signing: [{ ...signing, party: stranger }] },
      {},
      '/signing/0/party',
    ],
    ['two sets of rules for one company', { signing: [signing, signing] }, {}, '/signing/1'],
  ])(
    "refuses an order that is inconsistent or outside its area's limits, and points to the field: %s",
    (_, change, parameters, pointer) => {
      expect(refusals(change, parameters)).toEqual([pointer]);
    },
  );
});

describe('declared rules', () => {
  const withPeople = (...people: { id: string; reservations?: Record<string, unknown>[] }[]) => ({
    signing: [{ ...signing, people }],
  });
  const suspended = [{ kind: 'suspended' }];

  it.each<[string, PartialRequest, string]>([
    [
      'a reservation of somebody who is no representative',
      withPeople({ id: cpfNumber(3), reservations: suspended }),
      '/people/0/id',
    ],
    [
      'a reservation in a second entry for one person',
      withPeople({ id: ana }, { id: ana, reservations: suspended }),
      '/people/1/id',
    ],
    [
      'a misspelt reservation',
      withPeople({ id: ana, reservations: [{ kind: 'suspend' }] }),
      '/people/0/reservations/0/kind',
    ],
  ])(
    'refuses signing rules declared in an order if they are invalid or do not fit the order, and points to the field: %s',
    async (_, change, pointer) => {
      expect(await checkDeclaredSigning({ ...request, ...change })).toMatchObject([
        { pointer: `/signing/0${pointer}` },
      ]);
    },
  );
});
