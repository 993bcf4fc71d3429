import { type Hindsight, isAfterDeath, isOnlyFromMandates, versionsIn } from '../../mandates/mandates.ts';
import type { Call, Partners, PersonContact } from '../../partners/partners.ts';
import type { Db } from '../../platform/postgres/pool.ts';
import { gatherFacts } from '../assembly/facts.ts';
import { type EvidenceStore, recordedEvidence } from '../assembly/partner-queries.ts';
import type { EvidenceItem, OrderFacts } from '../decide/facts.ts';
import type { Sources } from '../decide/sufficiency.ts';
import type { OpenOrder } from '../model.ts';

type Source = Pick<Partners, 'powers' | 'people' | 'civilRecords' | 'registry' | 'companies'>;

/** `asOf` reads stored mandates at a past instant with later corrections, and `asStoredAt` without them. */
export type HistoryDeps = {
  db: Db;
  partners: Source & {
    asOf?: (at: Date | undefined, powersAt?: Date, hindsight?: Hindsight) => Source;
    asStoredAt?: (at: Date, hindsight?: Hindsight) => Source;
  };
};

/**
 * The current data on an order's parties, and the earlier partner and stored-mandate responses kept as
 * evidence.
 */
export type SourceHistory = {
  order: OpenOrder;
  current: OrderFacts;
  /** Every stored response, oldest first. */
  evidence: readonly EvidenceItem[];
  call: Call;
  /** Versions to read as if they were stored. */
  proposed?: Hindsight['proposed'];
};

/** Returns the partners' recorded responses that still hold if the `proposed` versions are stored. */
export const reusedResponses = (
  evidence: readonly EvidenceItem[],
  proposed: Hindsight['proposed'],
): EvidenceStore => {
  // A response about people merges the partner's data with their stored records, so it would hide a proposed one.
  const changesPeople = [...(proposed?.values() ?? [])].some(({ person }) => person);
  const reusable = changesPeople ? evidence.filter(({ partner }) => partner !== 'people') : evidence;
  return recordedEvidence(reusable.filter((item) => !isOnlyFromMandates(item)));
};

const keyOf = ({ partner, query }: EvidenceItem): string => `${partner} ${query}`;

const isUnchanged = ({ current, evidence }: SourceHistory): boolean => {
  const hashes = new Map(current.evidence.map((item) => [keyOf(item), item.sha256]));
  return (
    evidence.every((item) => hashes.get(keyOf(item)) === item.sha256) &&
    new Set(evidence.map(keyOf)).size === hashes.size
  );
};

/**
 * Returns, for each query that a partner answered, its responses just before and just after a signature, its
 * current response, and the last response that lists the signer.
 */
const responsesAround = (
  { current, evidence }: SourceHistory,
  at: Date,
  signer: string,
): Sources<EvidenceItem>[] =>
  [...Map.groupBy([...evidence, ...current.evidence], keyOf).values()].flatMap((items) => {
    const latest = items.at(-1) as EvidenceItem;
    const earlier = items.findLast(({ receivedAt }) => new Date(receivedAt) <= at) ?? items[0] ?? latest;
    const since = items.filter(({ receivedAt }) => new Date(receivedAt) > at);
    const listed = since.findLast(({ raw }) => raw.includes(signer)) ?? latest;
    return isOnlyFromMandates(earlier)
      ? []
      : [{ earlier, later: since[0] ?? latest, current: latest, listed }];
  });

/** Applies the dated deaths that are known now to past facts, in which a partner may have listed the person as alive. */
const withDatedDeaths = (past: OrderFacts, current: OrderFacts, at: Date): OrderFacts => {
  const corrected = <Person extends PersonContact>([cpf, person]: [string, Person]): [string, Person] => {
    const diedOn = current.contacts.get(cpf)?.diedOn;
    return [
      cpf,
      isAfterDeath(diedOn, at) ? { ...person, alive: false, isDeathStored: true, diedOn } : person,
    ];
  };

  return {
    ...past,
    contacts: new Map([...past.contacts].map(corrected)),
    records: past.records && new Map([...past.records].map(corrected)),
  };
};

/**
 * Returns a function that gives, for a signer's CPF, the data on an order's parties at a past instant. Stored
 * mandates are read as of that instant. A partner keeps no history, so one set of data is built from each of
 * its responses in `Sources`.
 * @param powersAt an instant before the order's decision, as of which stored powers are read instead
 */
export const factsAt = (
  { partners }: HistoryDeps,
  history: SourceHistory,
  at: Date,
  powersAt?: Date,
): ((signer: string) => Promise<Sources<OrderFacts>>) => {
  const { order, current, evidence, call, proposed } = history;
  if (!powersAt && !proposed && isUnchanged(history))
    return async () => ({ earlier: current, later: current, current, listed: current });

  const seenVersions = versionsIn(evidence.filter(({ receivedAt }) => new Date(receivedAt) > at));
  const source = partners.asOf?.(at, powersAt, { seenVersions, proposed }) ?? partners;
  const gathered = new Map<string, OrderFacts>();
  return async (signer) => {
    const responses = responsesAround(history, at, signer);
    const gather = async (which: keyof Sources<unknown>): Promise<OrderFacts> => {
      const items = responses.map((one) => one[which]);
      const key = items.map(({ sha256 }) => sha256).join();
      const deps = { partners: source, evidenceStore: recordedEvidence(items), waitsForContacts: true };
      const facts =
        gathered.get(key) ?? withDatedDeaths(await gatherFacts(deps, order, call), current, powersAt ?? at);
      gathered.set(key, facts);
      return facts;
    };
    return {
      earlier: await gather('earlier'),
      later: await gather('later'),
      current: await gather('current'),
      listed: await gather('listed'),
    };
  };
};
