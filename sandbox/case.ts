import { power } from './demo-company.ts';

export type SandboxRequest = Record<string, unknown>;

/** A case's expected outcome. If present, `signers` lists exactly the CPFs of the people asked to sign. */
export type Expectation =
  | { verdict: 'quorum' | 'no_quorum'; failureReason?: string; signers?: string[] }
  | { status: 422 };

export type SandboxCase = { name: string; request: SandboxRequest; expect: Expectation };

/** A case that stays `processing` until someone resolves it or the area's time limit expires. */
export type UndeterminedCase = {
  name: string;
  request: SandboxRequest;
  reason: 'needs_review' | 'waiting_partner';
};

export type Party = { type: 'company' | 'person'; document: string };

export const quorum: Expectation = { verdict: 'quorum' };
export const refused = (failureReason: string): Expectation => ({ verdict: 'no_quorum', failureReason });
export const invalid: Expectation = { status: 422 };

/** The default amount, which triggers no demo company's band or limit. */
const usual = 12_500_000;

export const requestOf = (requester: Party, change: SandboxRequest = {}): SandboxRequest => ({
  areaId: 'CRD01',
  platform: 'bankline',
  signatureMethod: 'digital',
  power,
  amountCents: usual,
  requester,
  ...change,
});
