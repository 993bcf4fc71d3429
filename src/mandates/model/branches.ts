import { daysOf, earliest, termOf } from './instruments.ts';
import { citesPowerOfAttorney } from './papers/attorneys.ts';
import { type Company, documentOf, type Instrument, type Representative, ruleIdOf } from './schema.ts';

/** Marks an entry that a branch takes from its head office, with the version of that record. */
type Inherited = { ofHeadOffice?: number };

export const headOfficeVersionOf = (entry: object): number | undefined => (entry as Inherited).ofHeadOffice;
export const isOfHeadOffice = (entry: object): boolean => headOfficeVersionOf(entry) !== undefined;

const prefix = 'matriz:';

/** Whether another entry is in force on some day of a grant's term. */
const isConcurrent = ({ from = '', until = '9' }: Representative, other: Representative): boolean => {
  const days = daysOf({ ...other, until: other.afterTerm ? other.afterTermUntil : other.until });
  return [from, days.from ?? ''].every((start) => start <= until && start <= (days.until ?? '9'));
};

/** Whether an entry has anything that `alsoBoundBy` would add to the same person's entry in another record. */
export const bindsCopies = (company: Company, entry: Representative): boolean =>
  Boolean(termOf(company, entry).revokedAt || entry.suspended || entry.upTo || entry.limits?.length);

/** Adds to a grant the revocations, suspensions and ceilings that the same person has in the other record. */
const alsoBoundBy = (entry: Representative, others: readonly Representative[]): Representative => {
  const binding = others.filter((other) => isConcurrent(entry, other));
  const suspensions = [entry, ...binding].map(({ suspended }) => suspended);
  const powers = suspensions.flatMap((suspended) => (Array.isArray(suspended) ? suspended : []));

  return {
    ...entry,
    revokedAt: earliest(...[entry, ...binding].map(({ revokedAt }) => revokedAt)),
    limits: [
      ...(entry.limits ?? []),
      ...binding.flatMap(({ upTo, limits = [] }) =>
        upTo ? [{ per: 'act' as const, upTo }, ...limits] : limits,
      ),
    ],
    suspended: suspensions.includes(true) || (powers.length > 0 && powers),
  };
};

/**
 * Returns a branch's record followed by its head office's entries: the head office's restrictions bind the branch, and
 * its signers sign for it. The branch's entries keep their positions, and so their ids.
 */
export const withHeadOffice = (branch: Company, head: Company, version: number): Company => {
  const renamed = (id: string | undefined): string | undefined => id && `${prefix}${id}`;
  // The dates are settled first, since what an instrument replaces is named by ids of its own record.
  const inherited = <Entry extends Parameters<typeof termOf>[1]>(entry: Entry): Entry & Inherited => ({
    ...entry,
    ...termOf(head, entry),
    instrument: renamed(entry.instrument),
    ofHeadOffice: version,
  });
  const instruments = (head.instruments ?? []).map(
    ({ replaces: _, replacesRules: __, ...instrument }): Instrument => ({
      ...instrument,
      until: termOf(head, { instrument: instrument.id }).until,
      id: `${prefix}${instrument.id}`,
      delegatedFrom: renamed(instrument.delegatedFrom),
    }),
  );

  const dated = (company: Company) =>
    Map.groupBy(
      (company.people ?? []).map((entry) => ({ ...entry, ...termOf(company, entry) })),
      documentOf,
    );
  const [atBranch, atHead] = [dated(branch), dated(head)];
  // The head office's entries bind the branch's copy of the same grant, and no other grant of that person.
  const originalsOf = (entry: Representative): Representative[] =>
    (atHead.get(documentOf(entry)) ?? []).filter((other) =>
      citesPowerOfAttorney(head, other) || citesPowerOfAttorney(branch, entry)
        ? other.instrument === entry.instrument
        : other.role === entry.role,
    );

  return {
    ...branch,
    instruments: [...(branch.instruments ?? []), ...instruments],
    people: [
      ...(branch.people ?? []).map((entry) =>
        alsoBoundBy({ ...entry, ...termOf(branch, entry) }, originalsOf(entry)),
      ),
      ...(head.people ?? []).map((entry) =>
        alsoBoundBy(inherited(entry), atBranch.get(documentOf(entry)) ?? []),
      ),
    ],
    rules: [
      ...(branch.rules ?? []),
      ...(head.rules ?? []).map((rule, index) => ({
        ...inherited(rule),
        id: renamed(ruleIdOf(rule, index)),
      })),
    ],
    facts: { ...head.facts, ...branch.facts },
    approvals: [...(branch.approvals ?? []), ...(head.approvals ?? []).map(inherited)],
  };
};
