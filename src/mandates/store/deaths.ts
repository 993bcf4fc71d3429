import type { Db } from '../../platform/postgres/pool.ts';
import { endingSubDelegations, isAfterDeath } from '../model/deaths.ts';
import type { Versioned } from '../model/holdings.ts';
import { earliest } from '../model/instruments.ts';
import type { Company, Person } from '../model/schema.ts';
import { type Hindsight, readVersionsSince } from './history.ts';
import { readRecords } from './records.ts';

/** A past instant at which records are read. Without `asOf`, they are read as they are now. */
export type PastInstant = {
  asOf?: Date | undefined;
  /** An earlier instant by which dates are judged, such as the day of a signature on paper. */
  powersAsOf?: Date | undefined;
  /** Reads the versions stored at `asOf`, without the dates that later versions give. */
  ignoresCorrections?: boolean | undefined;
  hindsight?: Hindsight | undefined;
};

/** Returns the record that is to be read as a person's current one, although it is not stored yet. */
export const proposedPerson = ({ hindsight }: PastInstant, cpf: string): Person | undefined =>
  hindsight?.proposed?.get(cpf)?.person;

/** Returns a person's record at an instant. A dated death counts from its day, whenever it was recorded. */
export const readPersonAt = async (
  db: Db,
  cpf: string,
  { asOf, powersAsOf, ignoresCorrections, hindsight }: PastInstant & { asOf: Date },
): Promise<Person | undefined> => {
  const versions = await readVersionsSince(
    db,
    { kind: 'people', key: cpf, at: asOf },
    { proposed: hindsight?.proposed },
  );
  const [first] = versions;
  if (!first) return undefined;

  const stored = first.isLater && first.version === 1 ? undefined : first.content;
  const latest = ignoresCorrections ? stored : versions.at(-1)?.content;
  const diedOn = earliest(stored?.diedOn, latest?.diedOn);
  if (isAfterDeath(diedOn, powersAsOf ?? asOf)) {
    return { cpf, name: first.content.name, ...stored, deceased: true, diedOn };
  }

  const wasStillAlive = powersAsOf !== undefined && diedOn !== undefined;
  return stored && wasStillAlive ? { ...stored, deceased: false, diedOn: undefined } : stored;
};

const readPeople = async (
  db: Db,
  cpfs: readonly string[],
  when: PastInstant,
): Promise<(Person | undefined)[]> => {
  const { asOf } = when;
  if (asOf) return Promise.all(cpfs.map((cpf) => readPersonAt(db, cpf, { ...when, asOf })));

  const records = await readRecords(
    db,
    cpfs.map((key) => ({ kind: 'people', key })),
  );
  return cpfs.map(
    (cpf, index) => proposedPerson(when, cpf) ?? (records[index]?.content as Person | undefined),
  );
};

/** Ends a record's sub-delegations whose delegators have died. It reads nothing for a record without any. */
export const afterDelegatorDeaths = async (
  db: Db,
  record: Versioned,
  when: PastInstant = {},
): Promise<Versioned> => {
  const delegators = new Set(record.content.people?.flatMap(({ delegatedBy }) => delegatedBy?.cpf ?? []));
  if (delegators.size === 0) return record;

  const people = await readPeople(db, [...delegators], when);
  const deathDays = Object.fromEntries(
    people.flatMap((person) => (person?.diedOn ? [[person.cpf, person.diedOn]] : [])),
  );
  return { ...record, deathDays, content: endingSubDelegations(record.content, deathDays) };
};

/** Returns the CPFs of these companies' people whose own record states a death. */
export const readDeceased = async (
  db: Db,
  companies: readonly (Company | undefined)[],
): Promise<string[]> => {
  const listed = companies.flatMap((company) => company?.people ?? []).flatMap(({ cpf }) => cpf ?? []);
  const { rows } = await db.query<{ cpf: string }>(
    'SELECT documento AS cpf FROM pessoas_mandato WHERE documento = ANY ($1) AND falecida',
    [listed],
  );
  return rows.map(({ cpf }) => cpf);
};

type Records = { own: Versioned; holdings: ReadonlyMap<string, Versioned> };

/**
 * Sets `own.deceased` to the people of the company, its holdings and their head offices who are recorded as dead, and
 * ends their sub-delegations.
 */
export const withDeaths = async (db: Db, { own, holdings }: Records): Promise<Records> => {
  const companies = [own, ...holdings.values()].flatMap(({ content, headOffice }) => [
    content,
    headOffice?.content,
  ]);
  const deceased = await readDeceased(db, companies);
  if (deceased.length === 0) return { own: { ...own, deceased }, holdings };

  const ended = async ({ headOffice, ...record }: Versioned): Promise<Versioned> => ({
    ...(await afterDelegatorDeaths(db, record)),
    ...(headOffice && { headOffice: await ended(headOffice) }),
  });
  const endedHoldings = new Map<string, Versioned>();
  for (const [cnpj, holding] of holdings) endedHoldings.set(cnpj, await ended(holding));

  return { own: { ...(await ended(own)), deceased }, holdings: endedHoldings };
};
