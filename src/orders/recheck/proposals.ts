import { type PendingChange, versionsIn } from '../../mandates/mandates.ts';
import type { Call } from '../../partners/partners.ts';
import { gatherFacts } from '../assembly/facts.ts';
import type { EvidenceItem, OrderFacts } from '../decide/facts.ts';
import type { GatheredOrder, OrderSnapshot, Proposal } from '../judge/snapshot.ts';
import { partiesOf } from '../model.ts';
import { factsAt, type HistoryDeps, reusedResponses } from './source-history.ts';

/** Returns the names of the mandate records on which the powers of an order's signers depend. */
export const recordsBehind = (
  { order, decisions, signatures }: OrderSnapshot,
  evidence: readonly EvidenceItem[],
): string[] => {
  const parties = partiesOf(order.request).filter(({ type }) => type === 'company');
  const companies = [...parties.map(({ document }) => document), ...Object.keys(versionsIn(evidence))];
  const people = [
    ...decisions.flatMap(({ documents }) => documents),
    ...signatures.map(({ document }) => document),
  ];

  return [
    ...new Set([...companies.map((cnpj) => `companies ${cnpj}`), ...people.map((cpf) => `people ${cpf}`)]),
  ];
};

/** Reads an order's facts as each change would leave them, now and at each signature. Partners' responses are reused. */
export const gatherProposals = async (
  deps: HistoryDeps,
  changes: readonly PendingChange[],
  { order, facts, evidence, signatures, call }: GatheredOrder & { call: Call },
): Promise<Proposal[]> => {
  const proposals: Proposal[] = [];
  for (const change of changes) {
    const proposed = change.companies;
    const partners = deps.partners.asOf?.(undefined, undefined, { proposed }) ?? deps.partners;
    const evidenceStore = reusedResponses(facts.evidence, proposed);
    const current = await gatherFacts({ partners, evidenceStore, waitsForContacts: true }, order, call);

    const history = { order, current, evidence, call, proposed };
    const atSignatures: OrderFacts[] = [];
    for (const { document, at, receipt } of signatures) {
      const factsFor = factsAt(deps, history, receipt?.at ?? at);
      atSignatures.push((await factsFor(document)).later);
    }
    proposals.push({ ...change, facts: current, atSignatures });
  }
  return proposals;
};
