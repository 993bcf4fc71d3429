import type {
  CompanyMandate,
  MandateCompany,
  MandateInstrument,
  MandateRepresentative,
  MandateRule,
} from '../../../../../src/client/openapi.ts';
import { isoDay, startOfDay } from '../../../format.ts';

/** Builds the company records proposed by the *Revogar* (revoke) and *Substituir* (replace) actions. */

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

/**
 * Returns the other instruments, representatives, rules and approvals that a revocation also ends, by
 * comparing their states before and after it.
 */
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
 * Returns the defaults for a successor: the predecessor's role, end of term and restrictions. The instrument
 * is left out, because it names the predecessor.
 */
export const successorOf = ({ record, states }: View, index: number, today: string) => {
  const entry: Partial<MandateRepresentative> = record.people?.[index] ?? {};
  const { role, upTo, limits, reservations, weight, delegatedBy, afterTerm, afterTermUntil } = entry;
  // The successor inherits a suspension from specific acts, which restricts the office, but not a full
  // suspension, which is personal.
  const suspended = Array.isArray(entry.suspended) ? entry.suspended : undefined;
  const until = states.people[index]?.until;
  const term = until &&
    until >= today && { until, ...(until === entry.until && { afterTerm, afterTermUntil }) };
  return {
    role,
    title: entry.title,
    from: today,
    ...term,
    upTo,
    limits,
    suspended,
    reservations,
    weight,
    delegatedBy,
  };
};

/**
 * Returns the defaults for the instrument that appoints a successor. If the predecessor held a power of
 * attorney or a sub-delegation, it has the same kind, acts, ceiling and parent instrument. Otherwise
 * it is meeting minutes (`ata`).
 */
export const appointmentOf = (
  { people, instruments }: MandateCompany,
  index: number,
): Pick<MandateInstrument, 'kind' | 'delegatedFrom' | 'powers' | 'upTo'> => {
  const { kind, delegatedFrom, powers, upTo } =
    instruments?.find(({ id }) => id === people?.[index]?.instrument) ?? {};
  if (kind !== 'procuracao' && kind !== 'substabelecimento') return { kind: 'ata' };
  return { kind, delegatedFrom, powers, upTo };
};

/** Copies an instrument's rules to the one that succeeds it, whose holders would otherwise be bound by none. */
export const carriedRules = (
  { rules = [] }: MandateCompany,
  from: string | undefined,
  to: string,
): MandateRule[] =>
  rules
    .filter(({ instrument }) => instrument === from)
    .map(({ id: _id, document: _document, ...rule }) => ({ ...rule, instrument: to }));

/** In a paper that names only the successor, "all" or "majority" of the attorneys would let them sign alone. */
const forSuccessor = (rule: MandateRule): MandateRule => {
  const { signers, template = '', with: _with, needs: _needs, prevails: _prevails, ...scope } = rule;
  const isShare =
    /:"(all|majority)"/.test(JSON.stringify(signers ?? [])) || /todos|maioria|exceto/.test(template);
  const text = 'A procuração anterior pedia todos ou a maioria. Confira com quem esta pessoa assina.';
  return isShare ? { ...scope, review: true, addsSigners: true, text } : rule;
};

type Bounds = Pick<MandateInstrument, 'powers' | 'upTo'>;

/** Keeps a carried rule within the earlier paper's acts and ceiling, if the new instrument does not state its own. */
const withinEarlier = (rule: MandateRule, earlier: Bounds, next: Bounds): MandateRule => {
  if (!rule.signers || rule.for || rule.power !== '*' || rule.exceptPowers) return rule;

  const power = !next.powers && earlier.powers?.length ? earlier.powers : rule.power;
  const upTo = rule.upTo ?? (next.upTo ? undefined : earlier.upTo);
  return { ...rule, power, ...(upTo && { upTo }) };
};

/**
 * Adds a successor and revokes the predecessor's powers when the new term begins, or now if it begins today.
 * If the predecessor already has an earlier revocation time, that time is kept.
 */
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

  const earlier = appointmentOf(record, index);
  const carried =
    instrument && earlier.kind !== 'ata'
      ? carriedRules(record, people[index]?.instrument, instrument.id).map((rule) =>
          withinEarlier(rule, earlier, instrument),
        )
      : [];
  return {
    ...record,
    ...(carried.length > 0 && { rules: [...(record.rules ?? []), ...carried.map(forSuccessor)] }),
    people: [...people, { ...successor, from, ...(instrument && { instrument: instrument.id }) }],
    ...(instrument && { instruments: [...instruments, instrument] }),
  };
};
