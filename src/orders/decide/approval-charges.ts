import type { QuorumInput } from '../../quorum/contract.ts';
import { checkSigners } from '../../quorum/quorum.ts';
import type { OrderDecision } from '../model.ts';
import { type ApprovalUse, type Claimant, usesOfAct } from './approval-ceilings.ts';
import type { OrderFacts, PartyFacts } from './facts.ts';
import type { SignedAct } from './limit-charges.ts';
import { approvalsUsed } from './review/approvals.ts';

const usesOf = (order: Claimant, party: PartyFacts, input: QuorumInput): ApprovalUse[] =>
  usesOfAct(order, { party, input, applied: approvalsUsed(input) });

/** Returns what a decision with a quorum reserves of approvals' ceilings, since it is not known yet who will sign. */
export const approvalUsesOfDecision = (
  order: Claimant,
  facts: OrderFacts,
  { parties }: OrderDecision,
): ApprovalUse[] =>
  parties.flatMap(({ party, input }) =>
    usesOf(order, facts.parties[party.index] as PartyFacts, JSON.parse(input) as QuorumInput),
  );

/** Returns what a signed order takes from approvals' ceilings: nothing for a party whose signers need no approval. */
export const approvalUsesOfSignatures = (order: Claimant, acts: readonly SignedAct[]): ApprovalUse[] =>
  [...Map.groupBy(acts, ({ facts }) => facts.party.index).values()].flatMap((own) => {
    const { reading, facts } = own.at(-1) as SignedAct;
    const { input } = reading;

    const unapproved = input.facts?.map((fact) => (fact.holds ? { ...fact, holds: null } : fact));
    const signers = [...new Set(own.map(({ person }) => person))];
    return checkSigners({ ...input, facts: unapproved }, signers) ? [] : usesOf(order, facts, input);
  });
