import { dayInBrazil } from '../../shared/brazil-time.ts';
import { companyIssues } from '../model/check-company.ts';
import { type Dated, earliest, isCharter, startOf, termOf } from '../model/instruments.ts';
import { isSameGrant } from '../model/members.ts';
import type { Company, Instrument, Representative } from '../model/schema.ts';
import { isReissued } from './instrument-ids.ts';
import { withoutOverlaps } from './known-at.ts';

// A contrato social or estatuto can be stored in place of the old one before it starts. Until then the old one holds,
// although only an earlier version of the record has its people and rules.

const chartersOf = ({ instruments = [] }: Company): Instrument[] => instruments.filter(isCharter);

/** Whether a record has a contrato social or estatuto that starts after an instant. */
export const awaitsContract = (company: Company, at: Date): boolean =>
  chartersOf(company).some((contract) => (startOf(contract) ?? '') > dayInBrazil(at));

const listingOf = (company: Company, contract: Instrument): Instrument | undefined =>
  company.instruments?.find((other) => other.id === contract.id && !isReissued(contract, other));

const cites = (company: Company, contract: Instrument): boolean =>
  listingOf(company, contract) !== undefined &&
  [...(company.people ?? []), ...(company.rules ?? [])].some(({ instrument }) => instrument === contract.id);

const freeId = (company: Company, id: string): string =>
  company.instruments?.some((other) => other.id === id) ? freeId(company, `${id}-anterior`) : id;

/** Adds the revocation and suspension that the current record states for the same person and role. */
const restrictedBy = ({ people = [] }: Company, entry: Representative): Representative => {
  const same = [entry, ...people.filter((other) => isSameGrant(entry, other))];
  const revocations = same.flatMap(({ revokedAt = '' }) => (revokedAt > (entry.from ?? '') ? revokedAt : []));
  const powers = same.flatMap(({ suspended }) => (Array.isArray(suspended) ? suspended : []));

  return {
    ...entry,
    revokedAt: earliest(entry.revokedAt, ...revocations),
    suspended: same.some(({ suspended }) => suspended === true) || (powers.length > 0 ? powers : undefined),
  };
};

/** Appends a contract's entries from the last version that had them. They end the day before its successors start. */
const restored = (
  record: Company,
  { version, contract, successors }: { version: Company; contract: Instrument; successors: Instrument[] },
): Company => {
  const { replaces: _, replacesRules: __, ...paper } = contract;
  const isListed = listingOf(record, contract) !== undefined;
  const id = isListed ? contract.id : freeId(record, contract.id);
  const instruments = [...(record.instruments ?? []), ...(isListed ? [] : [{ ...paper, id }])].map((one) =>
    successors.includes(one) ? { ...one, replaces: [...new Set([...(one.replaces ?? []), id])] } : one,
  );

  const entriesOf = <Entry extends Dated>(entries: readonly Entry[] = []): Entry[] =>
    entries
      .filter(({ instrument }) => instrument === contract.id)
      .map((entry) => ({ ...entry, ...termOf(version, entry), instrument: id }))
      .filter(({ from = '', until = '9' }) => from <= until);
  const { people = [], rules = [], approvals = [] } = record;
  const outgoing = entriesOf(version.people).map((entry) => restrictedBy(record, entry));
  const ruleIds = new Set(rules.map((rule) => rule.id));

  return {
    ...record,
    instruments,
    people: withoutOverlaps({ instruments }, [...people, ...outgoing]),
    rules: [
      ...rules,
      ...entriesOf(version.rules).map((rule) => (ruleIds.has(rule.id) ? { ...rule, id: undefined } : rule)),
    ],
    facts: { ...version.facts, ...record.facts },
    approvals: [...approvals, ...entriesOf(version.approvals)],
  };
};

/**
 * Returns a record with the overwritten contracts that still hold at an instant. Its own entries keep their positions.
 * It is returned unchanged if those contracts refer to somebody whom it no longer lists.
 * @param earlier the versions before it, oldest first
 */
export const withOutgoingContracts = (current: Company, earlier: readonly Company[], at: Date): Company => {
  let [record, next] = [current, current];

  for (const version of earlier.toReversed()) {
    const isNewer = (one: Instrument, contract: Instrument): boolean =>
      (startOf(one) ?? '') > (startOf(contract) ?? '') &&
      !chartersOf(version).some((known) => known.id === one.id && !isReissued(known, one));

    for (const contract of chartersOf(version)) {
      const isDropped = cites(version, contract) && !cites(next, contract) && !cites(record, contract);
      const isOverwritten = isDropped && chartersOf(next).some((one) => isNewer(one, contract));
      const successors = chartersOf(record).filter((one) => isNewer(one, contract));
      const stillHolds = (earliest(...successors.map(startOf)) ?? '') > dayInBrazil(at);
      if (isOverwritten && stillHolds) record = restored(record, { version, contract, successors });
    }
    next = version;
  }

  if (record === current || companyIssues(record).length > 0) return current;
  // Like a stored record, it has no undefined fields.
  return JSON.parse(JSON.stringify(record));
};
