import { isOnlyFromMandates, type PendingChange, versionsIn } from '../../mandates/mandates.ts';
import type { Call } from '../../partners/partners.ts';
import { gatherFacts } from '../assembly/facts.ts';
import { recordedEvidence } from '../assembly/partner-queries.ts';
import type { EvidenceItem, OrderFacts } from '../decide/facts.ts';
import type { OrderSnapshot, Proposal } from '../judge/snapshot.ts';
import { type OpenOrder, partiesOf } from '../model.ts';
import type { HistoryDeps } from './source-history.ts';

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

/** Reads an order's facts as each change would leave them. Partners' responses are reused from `facts`. */
export const gatherProposals = async (
  deps: HistoryDeps,
  changes: readonly PendingChange[],
  { order, facts, call }: { order: OpenOrder; facts: OrderFacts; call: Call },
): Promise<Proposal[]> => {
  const evidenceStore = recordedEvidence(facts.evidence.filter((item) => !isOnlyFromMandates(item)));

  const proposals: Proposal[] = [];
  for (const change of changes) {
    const partners =
      deps.partners.asOf?.(undefined, undefined, { proposed: change.companies }) ?? deps.partners;
    proposals.push({
      ...change,
      facts: await gatherFacts({ partners, evidenceStore, waitsForContacts: true }, order, call),
    });
  }
  return proposals;
};
