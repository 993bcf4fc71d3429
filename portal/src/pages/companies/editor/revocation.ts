import type {
  CompanyMandate,
  MandateCompany,
  MandateInstrument,
  MandateRepresentative,
  MandateRule,
} from '../../../../../src/client/openapi.ts';
import { isoDay, startOfDay } from '../../../format.ts';

/** Builds the company records proposed by the *Revogar* (revoke) and *Substituir* (replace) actions. */

export type Target = { readonly list: 'instruments' | 'people'; readonly indexes: readonly number[] };

/** Revokes entries at an instant. One that is revoked earlier keeps its own time. */
export const revoked = (
  record: MandateCompany,
  { list, indexes }: Target,
  revokedAt: string,
): MandateCompany => ({
  ...record,
  [list]: record[list]?.map((entry, index) => {
    const isEarlier = entry.revokedAt !== undefined && Date.parse(entry.revokedAt) < Date.parse(revokedAt);
    return indexes.includes(index) && !isEarlier ? { ...entry, revokedAt } : entry;
  }),
});

type States = CompanyMandate['states'];
type View = Pick<CompanyMandate, 'record' | 'states'>;

/** Whether a representative's entry has ended by an instant. One that has not started yet has not. */
const isOverAt = ({ record, states }: View, index: number, at: string): boolean => {
  const { until, revokedAt } = states.people[index] ?? {};
  const entry = record.people?.[index];
  const lastDay = entry?.afterTerm ? entry.afterTermUntil : until;
  const ends = [revokedAt, lastDay && startOfDay(lastDay, 1)];
  return ends.some((end) => end && Date.parse(end) <= Date.parse(at));
};

/** Returns all the entries that give a person powers at an instant or later. `index` is any entry of that person. */
export const entriesToRevoke = (view: View, index: number, at: string): number[] => {
  const { people = [] } = view.record;
  const { cpf, cnpj } = people[index] ?? {};
  return people.flatMap((entry, position) =>
    entry.cpf === cpf && entry.cnpj === cnpj && !isOverAt(view, position, at) ? [position] : [],
  );
};

/** Revokes representatives' entries, and the powers of attorney that nobody else holds. */
export const personRevoked = (view: View, indexes: readonly number[], at: string): MandateCompany => {
  const { people = [], instruments = [], rules = [], approvals = [] } = view.record;
  const emptied = instruments.flatMap(({ id, kind }, position) => {
    const holders = people.flatMap(({ instrument }, index) => (instrument === id ? [index] : []));
    const isLeftEmpty =
      holders.some((index) => indexes.includes(index)) &&
      holders.every((index) => indexes.includes(index) || isOverAt(view, index, at));
    // Revoking a paper must not end what it says about others, such as a prohibition on the whole company.
    const bindsOthers =
      rules.some(
        (rule) => rule.instrument === id && (rule.forbid || rule.review) && rule.binds !== 'holders',
      ) || approvals.some(({ instrument }) => instrument === id);
    return kind === 'procuracao' && isLeftEmpty && !bindsOthers ? [position] : [];
  });

  const record = revoked(view.record, { list: 'people', indexes }, at);
  return emptied.length > 0 ? revoked(record, { list: 'instruments', indexes: emptied }, at) : record;
};

/**
 * Returns the other instruments, representatives, rules and approvals that a revocation also ends, by
 * comparing their states before and after it.
 */
export const endedWith = ({ record, states }: View, target: Target, after: States) => {
  const isEnded = (list: keyof States) => (_: unknown, index: number) =>
    (list !== target.list || !target.indexes.includes(index)) &&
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
  const {
    signers,
    require,
    template = '',
    holdersOnly: _holdersOnly,
    with: _with,
    needs: _needs,
    prevails: _prevails,
    ...scope
  } = rule;
  const isShare =
    /:"(all|majority)"/.test(JSON.stringify(signers ?? require ?? [])) ||
    /todos|maioria|exceto/.test(template);
  const text = 'A procuração anterior pedia todos ou a maioria. Confira com quem esta pessoa assina.';
  if (!isShare) return rule;

  return require
    ? { ...scope, review: true, forbid: true, binds: 'holders', text }
    : { ...scope, review: true, addsSigners: true, text };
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
  const { people = [], instruments = [] } = revoked(record, { list: 'people', indexes: [index] }, handover);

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
