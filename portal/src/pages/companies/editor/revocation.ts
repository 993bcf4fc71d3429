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

/** What belongs to the office, and so is offered for the successor: the role, the term's end and its restrictions. */
export const successorOf = ({ record, states }: View, index: number, today: string) => {
  const entry: Partial<MandateRepresentative> = record.people?.[index] ?? {};
  const { role, upTo, limits, reservations, weight, delegatedBy, instrument, afterTerm, afterTermUntil } =
    entry;
  const until = states.people[index]?.until;
  const term = until &&
    until >= today && { until, ...(until === entry.until && { afterTerm, afterTermUntil }) };
  return { role, from: today, ...term, upTo, limits, reservations, weight, delegatedBy, instrument };
};

/** Revokes a grant when its successor's term begins, or now if that is today. */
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
  const at = (from !== isoDay(now) && startOfDay(from)) || now.toISOString();
  const { people = [], instruments = [] } = revoked(record, { list: 'people', index }, at);
  return {
    ...record,
    people: [...people, { ...successor, from, ...(instrument && { instrument: instrument.id }) }],
    ...(instrument && { instruments: [...instruments, instrument] }),
  };
};
