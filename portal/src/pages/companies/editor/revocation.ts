import type {
  CompanyMandate,
  MandateCompany,
  MandateInstrument,
  MandateRepresentative,
} from '../../../../../src/client/openapi.ts';
import { isoDay, startOfDay } from '../../../format.ts';

/** The records that *Revogar* and *Substituir* propose. */

export type Target = { readonly list: 'instruments' | 'people'; readonly index: number };

export const revoked = (
  record: MandateCompany,
  { list, index }: Target,
  revokedAt: string,
): MandateCompany => ({
  ...record,
  [list]: record[list]?.map((entry, at) => (at === index ? { ...entry, revokedAt } : entry)),
});

type States = CompanyMandate['states'];
type View = Pick<CompanyMandate, 'record' | 'states'>;

/** Everything else that a revocation ends, by comparing the entries' states without and with it. */
export const endedWith = ({ record, states }: View, target: Target, after: States) => {
  const isEnded = (list: keyof States) => (_: unknown, index: number) =>
    (list !== target.list || index !== target.index) &&
    states[list][index]?.revokedAt !== after[list][index]?.revokedAt;
  return {
    instruments: (record.instruments ?? []).filter(isEnded('instruments')),
    people: (record.people ?? []).filter(isEnded('people')),
    rules: (record.rules ?? []).filter(isEnded('rules')),
    approvals: (record.approvals ?? []).filter(isEnded('approvals')),
  };
};

/**
 * What belongs to the office, and so is offered for the successor: the role, the term's end and its restrictions. An
 * instrument that has ended is not offered, because a grant under it would never be in force.
 */
export const successorOf = ({ record, states }: View, index: number, today: string) => {
  const entry: Partial<MandateRepresentative> = record.people?.[index] ?? {};
  const { role, upTo, limits, reservations, weight, delegatedBy, afterTerm, afterTermUntil } = entry;
  const cited = states.instruments[record.instruments?.findIndex(({ id }) => id === entry.instrument) ?? -1];
  const instrument = cited?.state === 'expired' || cited?.state === 'revoked' ? undefined : entry.instrument;
  // A list of acts narrows the office. A suspension from all acts concerns the person.
  const suspended = Array.isArray(entry.suspended) ? entry.suspended : undefined;
  const until = states.people[index]?.until;
  const term = until &&
    until >= today && { until, ...(until === entry.until && { afterTerm, afterTermUntil }) };
  return {
    role,
    from: today,
    ...term,
    upTo,
    limits,
    suspended,
    reservations,
    weight,
    delegatedBy,
    instrument,
  };
};

/** Revokes a grant when its successor's term begins, or now if that is today. An earlier revocation stays. */
export const replaced = (
  record: MandateCompany,
  index: number,
  {
    successor,
    instrument,
    now,
  }: { successor: MandateRepresentative; instrument?: MandateInstrument; now: Date },
): MandateCompany => {
  const from = successor.from ?? isoDay(now);
  const handover = (from !== isoDay(now) && startOfDay(from)) || now.toISOString();
  const scheduled = record.people?.[index]?.revokedAt;
  const at = scheduled && Date.parse(scheduled) < Date.parse(handover) ? scheduled : handover;
  const { people = [], instruments = [] } = revoked(record, { list: 'people', index }, at);
  return {
    ...record,
    people: [...people, { ...successor, from, ...(instrument && { instrument: instrument.id }) }],
    ...(instrument && { instruments: [...instruments, instrument] }),
  };
};
