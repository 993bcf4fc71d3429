import {
  type Call,
  type PartnerName,
  type PartnerResult,
  PartnerUnavailable,
  PartnerUnconfigured,
  type RecordedResult,
  RecordUnconfirmed,
} from '../../partners/partners.ts';
import type { EvidenceItem } from '../decide/facts.ts';

/** Stores partner responses before they are used, and finds the earlier ones that a decision may use again. */
export type EvidenceStore = {
  find: (partner: PartnerName, query: string) => RecordedResult | undefined;
  keep: (items: readonly EvidenceItem[]) => Promise<void>;
};

/** A no-op evidence store, for decisions that persist nothing (`simulate`). */
const noEvidence: EvidenceStore = { find: () => undefined, keep: async () => {} };

/**
 * Creates a read-only evidence store. Partners are called only for queries that have no recorded response in
 * it.
 */
export const recordedEvidence = (evidence: readonly EvidenceItem[]): EvidenceStore => {
  // The newest response to each query wins, because `loadOrder` returns them in chronological order.
  const known = new Map(evidence.map((item) => [`${item.partner} ${item.query}`, item]));
  return { ...noEvidence, find: (partner, query) => known.get(`${partner} ${query}`) };
};

export type Asking = ReturnType<typeof asking>;

/**
 * Tracks the partner queries of one decision. Each is served from the evidence if recorded, and otherwise by
 * the partner.
 */
export const asking = (call: Call, evidenceStore: EvidenceStore = noEvidence) => {
  const used: EvidenceItem[] = [];
  const fresh: EvidenceItem[] = [];
  const missing = new Set<PartnerName>();
  const errors = new Map<PartnerName, PartnerUnavailable>();
  const unconfigured = new Set<PartnerName>();
  const unconfirmed = new Set<PartnerName>();
  const results = new Map<string, Promise<PartnerResult<unknown>>>();

  return {
    used,
    missing,
    errors,
    unconfigured,
    unconfirmed,
    /**
     * Returns null if the partner gave no usable response. A response for which `isEvidence` is false is not
     * stored.
     */
    ask: async <T>(
      partner: PartnerName,
      query: string,
      question: (call: Call) => Promise<PartnerResult<T>>,
      isEvidence: (value: T) => boolean = () => true,
    ): Promise<T | null> => {
      const recorded = evidenceStore.find(partner, query);
      const key = `${partner} ${query}`;
      try {
        // Several acts of one party may need the same response.
        const shared = results.get(key) as Promise<PartnerResult<T>> | undefined;
        if (shared) return (await shared).value;

        const result = question(recorded ? { ...call, recorded } : call);
        results.set(key, result);
        const answer = await result;
        if (answer.isPartial) missing.add(partner);
        if (!isEvidence(answer.value)) return answer.value;
        const item: EvidenceItem = {
          partner,
          query,
          raw: answer.raw,
          sha256: answer.sha256,
          receivedAt: answer.receivedAt,
          address: answer.address,
        };
        used.push(item);
        if (recorded?.sha256 !== answer.sha256) fresh.push(item);
        return answer.value;
      } catch (error) {
        if (!(error instanceof PartnerUnavailable)) throw error;
        missing.add(partner);
        errors.set(partner, error);
        if (error instanceof PartnerUnconfigured) unconfigured.add(partner);
        if (error instanceof RecordUnconfirmed) unconfirmed.add(partner);
        return null;
      }
    },
    keepNew: async (): Promise<void> => {
      const items = fresh.splice(0);
      if (items.length > 0) await evidenceStore.keep(items);
    },
  };
};
