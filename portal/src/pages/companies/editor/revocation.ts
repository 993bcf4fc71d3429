import type {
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

/** An instrument and those that it is delegated from. */
export const chainOf = (
  { instruments = [] }: MandateCompany,
  id: string | undefined,
): MandateInstrument[] => {
  const found = instruments.find((one) => one.id === id);
  const others = instruments.filter((one) => one !== found);
  return found ? [found, ...chainOf({ cnpj: '', name: '', instruments: others }, found.delegatedFrom)] : [];
};

const plain = (role: string): string =>
  role.normalize('NFD').replace(/\p{M}/gu, '').toLowerCase().replace(/\s+/g, ' ');

/** The grant that a sub-delegation belongs to: the last that began by its own first day, or else the earliest. */
const sourceOf = (
  record: MandateCompany,
  entry: MandateRepresentative,
): MandateRepresentative | undefined => {
  const { delegatedBy } = entry;
  if (!delegatedBy) return undefined;
  const startOf = (one: MandateRepresentative): string =>
    [one, ...chainOf(record, one.instrument)]
      .map(({ from = '' }) => from)
      .toSorted()
      .at(-1) ?? '';
  const grants = (record.people ?? [])
    .filter((one) => one !== entry && one.cpf === delegatedBy.cpf)
    .filter(({ role }) => plain(role) === plain(delegatedBy.role ?? role))
    .toSorted((one, other) => startOf(one).localeCompare(startOf(other)));
  return grants.findLast((one) => startOf(one) <= startOf(entry)) ?? grants[0];
};

/** Everything that ends together with an instrument or a grant, apart from itself. */
export const endedWith = (record: MandateCompany, { list, index }: Target) => {
  const { instruments = [], people = [], rules = [], approvals = [] } = record;
  const target = record[list]?.[index];
  const isUnder = (id: string | undefined): boolean => chainOf(record, id).some((one) => one === target);
  const ended = new Set(people.filter((one) => one === target || isUnder(one.instrument)));
  const sources = new Map(people.map((one) => [one, sourceOf(record, one)]));
  // Iterating a set also visits what is added meanwhile, so sub-delegations are followed to any depth.
  for (const grant of ended) for (const [one, source] of sources) if (source === grant) ended.add(one);
  return {
    instruments: instruments.filter(({ delegatedFrom }) => isUnder(delegatedFrom)),
    people: [...ended].filter((one) => one !== target),
    rules: rules.filter(({ instrument }) => isUnder(instrument)),
    approvals: approvals.filter(({ instrument }) => isUnder(instrument)),
  };
};

/** What belongs to the office, and so is offered for the successor: the role, the term's end and its limits. */
export const successorOf = (record: MandateCompany, entry: MandateRepresentative, today: string) => {
  const { role, upTo, limits, reservations, delegatedBy, instrument, afterTerm, afterTermUntil } = entry;
  const [until] = [entry, ...chainOf(record, instrument)].flatMap((one) => one.until ?? []).toSorted();
  const term =
    until && until >= today ? { until, ...(until === entry.until && { afterTerm, afterTermUntil }) } : {};
  return {
    role,
    from: today,
    ...term,
    upTo,
    limits,
    reservations,
    delegatedBy,
    instrument,
    weight: entry.weight,
  };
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
