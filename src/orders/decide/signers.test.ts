import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Registry } from 'prom-client';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { type Sandbox, startSandbox } from '../../../sandbox/sandbox.ts';
import { decideByBruteForce2 } from '../../../test/quorum/brute-force-2.ts';
import { type OpenPartners, openPartners } from '../../partners/partners.ts';
import type { QuorumInput } from '../../quorum/contract.ts';
import { decide } from '../../quorum/quorum.ts';
import { decideInput } from '../../quorum/threads/decision-responses.ts';
import { gatherFacts } from '../assembly/facts.ts';
import { noticesOf } from '../assembly/notification.ts';
import type { OrderDecision, OrderTerms } from '../model.ts';
import { type OrderRequest, orderRequestSchema } from '../request/request.ts';
import { decideOrder } from './decision.ts';
import { signersOf } from './signers.ts';

let home: string;
let sandbox: Sandbox;
let partners: OpenPartners;

beforeAll(async () => {
  home = await mkdtemp(join(tmpdir(), 'lastro-signers-'));
  sandbox = await startSandbox({ port: 0, home, companies: 20 });
  const log = { info: () => {}, warn: () => {} };
  partners = openPartners({ baseUrl: sandbox.url, timeoutMs: 60_000, metrics: new Registry(), log });
});
afterAll(async () => {
  await partners.close();
  await sandbox.close();
  await rm(home, { recursive: true });
});

const terms: OrderTerms = {
  product: 'credit',
  evidenceMaxAgeSeconds: 0,
  evidenceRetentionDays: 1,
  draftRetentionDays: 1,
  notifyParticipants: true,
  refusalEmail: null,
  consultsPowers: true,
  requiresRegistry: true,
  guarantee: 'fianca',
};

const decided = async (company: string, change: Partial<OrderRequest> = {}): Promise<OrderDecision> => {
  const request = orderRequestSchema.parse({
    areaId: 'CRD01',
    platform: 'bankline',
    signatureMethod: 'digital',
    power: 'sign_credit_contract',
    amountCents: 30_000_000,
    requester: { type: 'company', document: company },
    ...change,
  });
  const facts = await gatherFacts({ partners }, { request, terms }, { requestId: 'test' });
  const at = new Date();
  return decideOrder(
    { decisions, client: 'test', signal: new AbortController().signal },
    {
      orderKey: 'ord_1',
      request,
      terms,
      facts,
      settlements: [],
      uses: [],
      at,
      idOf: (document) => `p${document}x`,
    },
  );
};

/**
 * Returns everyone in a valid combination. Small inputs use the brute-force engine as an independent check.
 */
const inCombinations = (input: QuorumInput): Set<string> => {
  const output = input.people.length <= 6 ? decideByBruteForce2(input) : decide({ ...input, limit: 1_000 });
  return new Set(output.coalitions.minimal.flat());
};

type Companies = { cnpj: string }[];

/** Runs the engine in the current thread. */
const decisions = { decide: async (_: string, input: QuorumInput) => decideInput(input) };

describe('signer selection', () => {
  it('asks exactly the people in valid combinations to sign, for every sandbox company', async () => {
    const companies = (await (await fetch(`${sandbox.url}/sandbox/companies`)).json()) as Companies;
    expect(companies.length).toBeGreaterThan(50);
    let withOthers = 0;
    for (const { cnpj } of companies) {
      const decision = await decided(cnpj);
      const [party] = decision.parties;
      if (!party) throw new Error('no party');
      const asked = new Set(
        noticesOf({ areaId: 'CRD01', terms }, decision, decision.failureReason).map(({ to }) => to),
      );
      const expected =
        decision.verdict === 'quorum' ? inCombinations(JSON.parse(party.input) as QuorumInput) : new Set();
      expect(asked, cnpj).toEqual(expected);
      if (party.participants.some(({ enabled, signer }) => enabled && !signer)) withOthers++;
    }
    // The sandbox must include companies where someone may sign but is in no valid combination. Otherwise an
    // implementation that asks everyone who may sign would also pass.
    expect(withOthers).toBeGreaterThan(5);
  }, 300_000);

  const threeOf = (people: number): QuorumInput => {
    const ids = Array.from({ length: people }, (_, index) => `p${String(index).padStart(2, '0')}`);
    const requires = [{ group: 'A', min: 3 }];
    return {
      at: '2026-01-01T00:00:00Z',
      act: { power: 'sign', amountCents: null, channel: 'bankline' },
      requiresChannelAccess: false,
      groups: [{ id: 'A', members: ids.map((person) => ({ person })) }],
      rules: [
        { id: 'r', version: 1, coverage: 'complete', power: 'sign', alternatives: [{ id: 'a', requires }] },
      ],
      people: ids.map((id) => ({ id })),
    };
  };

  const asked = (input: QuorumInput, chosen: string[] | null) =>
    signersOf(async (other) => ({ output: decide(other) }), input, decide(input), chosen && new Set(chosen));

  it('asks all signers even if there are more combinations than a decision lists', async () => {
    const input = threeOf(20);
    expect(decide(input).coalitions.total).toBe(1_140);
    expect((await asked(input, null)).size).toBe(20);
  });

  it('asks only the chosen signers if they form a valid combination, and nobody if they do not', async () => {
    const chosen = ['p17', 'p18', 'p19'];
    expect([...(await asked(threeOf(20), chosen))]).toEqual(chosen);
    expect((await asked(threeOf(20), chosen.slice(1))).size).toBe(0);
  });
});
