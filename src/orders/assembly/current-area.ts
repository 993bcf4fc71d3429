import {
  type AreaParameters,
  type Call,
  type PartnerResult,
  type Partners,
  PartnerUnavailable,
  RecordUnconfirmed,
} from '../../partners/partners.ts';
import { unlessAborted } from '../../platform/concurrency.ts';
import { needsCurrentAnswers, type OpenOrder, type OrderDecision } from '../model.ts';
import { isWithinLimits } from '../request/standards.ts';

// An order is accepted on its area's cached parameters, and may then wait for days. The attempt that decides it
// therefore reads the area again.

type Source = Pick<Partners, 'parameters'>;
type AreaResponse = PartnerResult<AreaParameters | null>;

export type CurrentArea = AreaResponse | PartnerUnavailable;

/** One attempt to decide an order. `startedAt` is on the clock of `performance.now()`. */
type Attempt = { order: OpenOrder; now: Date; startedAt: number; call: Call };

const latestReads = new WeakMap<
  Source,
  Map<string, { startedAt: number; response: Promise<AreaResponse> }>
>();

/** Reads an area past the cache. Attempts share a read, and its failure, only if it began after they did. */
const readUncached = (
  partners: Source,
  { order: { areaId }, startedAt, call }: Attempt,
): Promise<AreaResponse> => {
  const reads = latestReads.get(partners) ?? new Map();
  latestReads.set(partners, reads);

  let read = reads.get(areaId);
  if (!read || read.startedAt <= startedAt) {
    // One attempt's signal must not cancel the read of the others.
    const { signal: _, ...shared } = call;
    read = {
      startedAt: performance.now(),
      response: partners.parameters(areaId, { ...shared, skipsCache: true }),
    };
    reads.set(areaId, read);
  }

  return unlessAborted(read.response, call.signal);
};

/** Whether a response is young enough both by the order's terms and by the area's present parameters. */
const isYoungEnough = (
  { receivedAt }: { receivedAt: string },
  area: AreaParameters,
  { order, now }: Pick<Attempt, 'order' | 'now'>,
): boolean => {
  const maxAgeSeconds = Math.min(order.terms.evidenceMaxAgeSeconds, area.evidenceMaxAgeSeconds);
  return maxAgeSeconds > 0 && now.getTime() - Date.parse(receivedAt) <= maxAgeSeconds * 1_000;
};

const allowsOlderFacts = (order: OpenOrder): boolean =>
  order.terms.evidenceMaxAgeSeconds > 0 && !needsCurrentAnswers(order);

/** Returns the order's area, no older than its `evidenceMaxAgeSeconds`, or the reason why it cannot be read. */
export const readCurrentArea = async (partners: Source, attempt: Attempt): Promise<CurrentArea> => {
  const { order, call } = attempt;

  try {
    if (allowsOlderFacts(order)) {
      const cached = await partners.parameters(order.areaId, call);
      if (cached.value && isYoungEnough(cached, cached.value, attempt)) return cached;
    }
    return await readUncached(partners, attempt);
  } catch (error) {
    if (error instanceof PartnerUnavailable) return error;
    throw error;
  }
};

/** Returns the responses of earlier attempts that the area allows this attempt to use. */
export const reusableEvidence = async <Item extends { receivedAt: string }>(
  evidence: readonly Item[],
  reading: Promise<CurrentArea>,
  attempt: Attempt,
): Promise<Item[]> => {
  if (evidence.length === 0 || !allowsOlderFacts(attempt.order)) return [];

  const response = await reading;
  const area = response instanceof PartnerUnavailable ? null : response.value;
  return area ? evidence.filter((item) => isYoungEnough(item, area, attempt)) : [];
};

/** Returns the refusal of an order that its area would no longer accept, or null. No party is judged. */
export const refusalByArea = (order: OpenOrder, { value: area }: AreaResponse): OrderDecision | null => {
  if (area?.active && isWithinLimits(order, area)) return null;

  const failureReason = area?.active ? 'outside_area_limits' : 'area_closed';
  return { verdict: 'no_quorum', failureReason, parties: [], wait: null };
};

/** Withholds a quorum while the area cannot be read. Any other decision grants nothing, so it stands. */
export const unlessAreaUnknown = (decision: OrderDecision, area: CurrentArea): OrderDecision => {
  if (!(area instanceof PartnerUnavailable) || decision.verdict !== 'quorum') return decision;

  const { partner, rejectedOperation } = area;
  const wait = {
    reason: 'waiting_partner' as const,
    partner,
    ...(area instanceof RecordUnconfirmed && { cause: 'unconfirmed_mandate' as const }),
    ...(rejectedOperation && { rejectedOperation }),
  };
  return { verdict: 'undetermined', failureReason: null, parties: [], wait };
};
