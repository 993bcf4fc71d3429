import type { Pool } from 'pg';
import { dayInBrazil } from '../../shared/brazil-time.ts';
import { endOfDay } from '../../shared/local-days.ts';
import type { Versioned } from '../model/holdings.ts';
import type { Company, Person } from '../model/schema.ts';
import { capacityOf } from '../source/people.ts';
import { readCompanyAsKnown } from '../store/as-known.ts';
import { readHoldings, readOwnOrHeadOffice, readRecord, readVersionAt } from '../store/records.ts';
import type { Reading } from './schema.ts';

/** The instant that a view of a day shows: the end of that day, or now if it is today. */
export type Moment = { at: Date; isToday: boolean; reading: Reading };

export const momentOf = (now: Date, day: string | undefined, reading: Reading): Moment =>
  day === undefined || day === dayInBrazil(now)
    ? { at: now, isToday: true, reading }
    : { at: new Date(Date.parse(endOfDay(day)) - 1), isToday: false, reading };

/** The records that say who signs for a company at a moment. */
export type Records = {
  stored: Versioned;
  /**
   * The effective record: `stored`, marked closed if its head office is, and with a reservation for each
   * person who is dead or lacks capacity.
   */
  own: Versioned;
  holdings: ReadonlyMap<string, Versioned>;
  /** One of the records was first stored after the moment. */
  isBeforeRecord: boolean;
};

/**
 * Returns the reason that a person's grants are in doubt (death or incapacity), or undefined if there is
 * none.
 */
export const doubtOf = (person: Person | undefined, at: Date): string | undefined => {
  if (!person) return undefined;
  if (person.deceased) return 'Consta falecimento no cadastro da pessoa.';
  const { capableFrom } = capacityOf(person);
  const isCapable = capableFrom === undefined || (capableFrom !== null && new Date(capableFrom) <= at);
  return isCapable ? undefined : 'O cadastro da pessoa não indica capacidade plena.';
};

const withDoubts = async (db: Pool, record: Versioned, { at, isToday }: Moment): Promise<Versioned> => {
  const people: Company['people'] = await Promise.all(
    (record.content.people ?? []).map(async (entry) => {
      const person = entry.cpf ? await readRecord(db, 'people', entry.cpf, isToday ? undefined : at) : null;
      const doubt = doubtOf(person?.content, at);
      return doubt ? { ...entry, reservations: [...(entry.reservations ?? []), doubt] } : entry;
    }),
  );
  return { version: record.version, content: { ...record.content, people } };
};

/**
 * Loads a record's holdings, and adds a reservation in all of the records for each person who is dead or
 * lacks capacity.
 */
export const withHoldingsAndDoubts = async (
  db: Pool,
  own: Versioned,
  moment: Moment,
  read: (cnpj: string) => Promise<Versioned | null>,
): Promise<Pick<Records, 'own' | 'holdings'>> => {
  const holdings = new Map<string, Versioned>();
  for (const [key, holding] of await readHoldings(own, read))
    holdings.set(key, await withDoubts(db, holding, moment));
  return { own: await withDoubts(db, own, moment), holdings };
};

/** Reads a company and the companies that represent it. Null if it has no record in that reading. */
export const readRecordsAt = async (db: Pool, cnpj: string, moment: Moment): Promise<Records | null> => {
  let isBeforeRecord = false;
  const read = async (key: string): Promise<Versioned | null> => {
    if (moment.isToday) return readRecord(db, 'companies', key);
    if (moment.reading === 'stored') return readVersionAt(db, key, moment.at);
    const known = await readCompanyAsKnown(db, key, moment.at);
    isBeforeRecord ||= known?.isBeforeRecord ?? false;
    return known;
  };
  const stored = await read(cnpj);
  if (!stored) return null;
  const own = (await readOwnOrHeadOffice(cnpj, async (key) => (key === cnpj ? stored : read(key)))) ?? stored;
  const signers = await withHoldingsAndDoubts(db, own, moment, read);
  return { stored, ...signers, isBeforeRecord };
};
