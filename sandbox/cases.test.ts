import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { cnpj, cpf } from 'cpf-cnpj-validator';
import { Registry } from 'prom-client';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { withUse } from '../src/orders/decide/period-limits.ts';
import { type OpenPartners, openPartners, PartnerUnavailable } from '../src/partners/partners.ts';
import type { QuorumOutput } from '../src/quorum/contract.ts';
import { decide } from '../src/quorum/quorum.ts';
import type { SandboxRequest } from './case.ts';
import { sandboxCases, undeterminedCases } from './cases.ts';
import { demoCompanies } from './demo-companies.ts';
import { type Sandbox, startSandbox } from './sandbox.ts';

let home: string;
let sandbox: Sandbox;
let partners: OpenPartners;
const call = { requestId: 'test' };

beforeAll(async () => {
  home = await mkdtemp(join(tmpdir(), 'lastro-sandbox-'));
  sandbox = await startSandbox({ port: 0, home, companies: 0 });
  const log = { info: () => {}, warn: () => {} };
  partners = openPartners({ baseUrl: sandbox.url, timeoutMs: 60_000, metrics: new Registry(), log });
});
afterAll(async () => {
  await partners.close();
  await sandbox.close();
  await rm(home, { recursive: true });
});

type Request = {
  power: string;
  platform: string;
  amountCents: number;
  requestedBy?: string;
  requester: { type: string; document: string };
  guarantors?: { type: string; document: string }[];
};

/**
 * Computes one company's quorum decision directly from the partners' responses, without creating an order.
 */
const decideCompany = async (company: string, request: Request): Promise<QuorumOutput> => {
  const { power, platform } = request;
  const powers = (await partners.powers({ company, power }, call)).value;
  const documents = powers.representatives.map(({ document }) => document);
  const operators = (await partners.registry({ company, documents }, call)).value;
  const act = { power, amountCents: request.amountCents, channel: platform, product: 'credit' };
  return decide({
    version: 2,
    at: new Date().toISOString(),
    act,
    ...(request.requestedBy ? { requester: request.requestedBy } : {}),
    requiresChannelAccess: platform === 'bankline',
    unavailable: powers.unavailable,
    groups: powers.groups,
    rules: powers.rules,
    people: powers.representatives.map(({ document, reservations }, index) => ({
      id: document,
      reservations: reservations.map((reservation) =>
        withUse(reservation, { company, person: document }, []),
      ),
      operator: {
        active: operators[index]?.active ?? false,
        accountAccess: operators[index]?.accountAccess ?? false,
      },
    })),
  });
};

const reasonOf = ({ people, reasons }: QuorumOutput): string => {
  const reserved = (reasonsOf: { code: string }[]): boolean =>
    reasonsOf.some(({ code }) => ['value_limit', 'period_limit', 'validity', 'suspended'].includes(code));
  if (people.length === 0) return 'no_representatives';
  const free = people.filter((person) => !reserved(person.reasons));
  if (free.length === 0) return 'all_reserved';
  if (free.every(({ status }) => status === 'blocked')) return 'no_channel_access';
  return reasons.find((reason) => reason === 'forbidden' || reason === 'no_rule') ?? 'no_grouping';
};

const decideAll = (request: Request): Promise<QuorumOutput[]> =>
  Promise.all(
    [request.requester, ...(request.guarantors ?? [])]
      .filter(({ type }) => type === 'company')
      .map(({ document }) => decideCompany(document, request)),
  );

/**
 * Returns whether a sample order is decided by looking up a company's signing powers.
 * src/orders/branches.pg.test.ts covers the other sample orders.
 */
const consulted = (request: SandboxRequest): boolean =>
  request.signing === undefined &&
  request.signers === undefined &&
  (request as Request).requester.type === 'company';

describe('sandbox cases', () => {
  const decided = sandboxCases().flatMap(({ name, request, expect: end }) =>
    'verdict' in end && consulted(request) ? [{ name, request: request as Request, end }] : [],
  );

  it.each(decided)(
    'the quorum engine gives the sample order $name its expected verdict and failure reason: $end.verdict $end.failureReason',
    async ({ request, end }) => {
      const outputs = await decideAll(request);
      const refused = outputs.filter(({ verdict }) => verdict !== 'quorum');
      expect(refused.map(({ verdict }) => verdict)).toEqual(refused.map(() => 'no_quorum'));
      expect(refused.length === 0 ? 'quorum' : 'no_quorum').toBe(end.verdict);
      expect(refused.map(reasonOf)).toEqual(end.failureReason === undefined ? [] : [end.failureReason]);
    },
  );

  const open = undeterminedCases().filter(({ request }) => consulted(request));

  it.each(open)(
    'the sample order $name stays undecided with the reason $reason',
    async ({ request, reason }) => {
      const outcome = await decideAll(request as Request).catch((error: unknown) => error);
      if (outcome instanceof PartnerUnavailable) return expect(reason).toBe('waiting_partner');
      const [output] = outcome as QuorumOutput[];
      expect(output?.verdict).toBe('undetermined');
      const missingSource = output?.reasons.includes('source_unavailable');
      expect(reason).toBe(missingSource ? 'waiting_partner' : 'needs_review');
    },
  );

  it('the sample orders cover both verdicts, every failure reason and rejected requests', () => {
    const ends = new Set(
      sandboxCases().map(({ expect: end }) =>
        'status' in end ? String(end.status) : (end.failureReason ?? end.verdict),
      ),
    );
    expect([...ends].toSorted()).toEqual([
      '422',
      'all_reserved',
      'forbidden',
      'no_channel_access',
      'no_grouping',
      'no_representatives',
      'no_rule',
      'person_deceased',
      'person_incapable',
      'person_unknown',
      'quorum',
      'signers_not_enough',
    ]);
  });

  it('gives every sample order a unique name and the bank department CRD01', () => {
    const cases = sandboxCases();
    expect(new Set(cases.map(({ name }) => name)).size).toBe(cases.length);
    expect(new Set(cases.map(({ request }) => request.areaId))).toEqual(new Set(['CRD01']));
  });

  it('uses every demo company in at least one sample order', () => {
    const used = JSON.stringify([sandboxCases(), undeterminedCases()]);
    const unused = [...demoCompanies().values()].filter(({ company }) => !used.includes(company.cnpj));
    expect(unused.map(({ key }) => key)).toEqual([]);
  });
});

describe('demo companies', () => {
  it('gives every demo company and person a valid, unique CNPJ or CPF', () => {
    const all = [...demoCompanies().values()];
    const cnpjs = all.map(({ company }) => company.cnpj);
    const cpfs = all.flatMap(({ people }) => people.map((person) => person.cpf));
    expect(cnpjs.filter((document) => !cnpj.isValid(document))).toEqual([]);
    expect(cpfs.filter((document) => !cpf.isValid(document))).toEqual([]);
    expect(new Set(cnpjs).size).toBe(all.length);
    expect(new Set(cpfs).size).toBe(cpfs.length);
    expect(cnpjs).toContain('12ABC34501DE35');
  });
});
