import type { Pool } from 'pg';
import { dayInBrazil } from '../../shared/brazil-time.ts';
import { endOfDay } from '../../shared/local-days.ts';
import { withEvidence } from '../doubts/evidence.ts';
import type { Versioned } from '../model/holdings.ts';
import { type ImpliedAct, impliedActsOf } from '../model/reading/implied-acts.ts';
import type { Company, Person } from '../model/schema.ts';
import { capacityOf } from '../source/people.ts';
import { readCatalog } from '../source/stored-partners.ts';
import { readCompanyAsKnown } from '../store/as-known.ts';
import { afterDelegatorDeaths, readPersonAt } from '../store/deaths.ts';
import { readInForce } from '../store/history.ts';
import { readHoldings, readOwnOrHeadOffice, readRecord, readVersionAt } from '../store/records.ts';
import { deathOnRecord } from './ends.ts';
import type { Reading } from './schema.ts';

/**
 * The instant at which a mandate is shown when a user asks for a day: the end of that day, or now if it is
 * today.
 */
export type Moment = {
  at: Date;
  isToday: boolean;
  reading: Reading;
  /** The version of the company that was asked for. It decides instead of `at`, which two versions may share. */
  version?: number;
};

export const momentOf = (now: Date, day: string | undefined, reading: Reading): Moment =>
  day === undefined || day === dayInBrazil(now)
    ? { at: now, isToday: true, reading }
    : { at: new Date(Date.parse(endOfDay(day)) - 1), isToday: false, reading };

export type AskedMoment = {
  day?: string | undefined;
  reading?: Reading | undefined;
  version?: number | undefined;
};

/** Returns the moment of a day, or that at which a version was stored. Returns null if there is no such version. */
export const findMoment = async (
  db: Pool,
  cnpj: string,
  { day, reading = 'stored', version }: AskedMoment,
  now: Date,
): Promise<Moment | null> => {
  if (version === undefined) return momentOf(now, day, reading);

  const { rows } = await db.query<{ at: Date }>(
    `SELECT vigente_desde AS at FROM versoes_mandato WHERE tipo = 'companies' AND chave = $1 AND versao = $2`,
    [cnpj, version],
  );
  return rows[0] ? { at: rows[0].at, isToday: false, reading: 'stored', version } : null;
};

/** The records that say who signs for a company at a moment. */
export type Records = {
  stored: Versioned;
  /**
   * The effective record: `stored`, marked closed if the company's head office is closed, and with a caveat
   * (in `reservations`) on each representative who lacks legal capacity. The dead are listed in `deceased`.
   */
  own: Versioned;
  holdings: ReadonlyMap<string, Versioned>;
  /** The installation's implied acts: an order for `act` also counts as an order for `also`. */
  implied: ImpliedAct[];
  /**
   * True if the record of the company, or of a company that represents it, was first stored after the
   * requested time.
   */
  isBeforeRecord: boolean;
};

/**
 * Returns why a person's signing powers are in doubt (death or legal incapacity), or undefined if they are
 * not.
 */
export const doubtOf = (person: Person | undefined, at: Date): string | undefined => {
  if (!person) return undefined;
  if (person.deceased) return deathOnRecord;
  const { capableFrom } = capacityOf(person);
  const isCapable = capableFrom === undefined || (capableFrom !== null && new Date(capableFrom) <= at);
  return isCapable ? undefined : 'O cadastro da pessoa não indica capacidade plena.';
};

const withDoubts = async (db: Pool, stored: Versioned, moment: Moment): Promise<Versioned> => {
  const { at, isToday, reading } = moment;
  const past = { asOf: at, ignoresCorrections: reading === 'stored' };
  const readPerson = async (cpf: string): Promise<Person | undefined> =>
    isToday ? (await readRecord(db, 'people', cpf))?.content : readPersonAt(db, cpf, past);

  const record = await afterDelegatorDeaths(db, await withEvidence(db, stored, { at }), isToday ? {} : past);
  const deceased: string[] = [];
  const people: Company['people'] = await Promise.all(
    (record.content.people ?? []).map(async (entry) => {
      const person = entry.cpf ? await readPerson(entry.cpf) : undefined;
      if (person?.deceased) {
        deceased.push(person.cpf);
        return entry;
      }

      const doubt = doubtOf(person, at);
      return doubt ? { ...entry, reservations: [...(entry.reservations ?? []), doubt] } : entry;
    }),
  );
  const headOffice = record.headOffice && (await withDoubts(db, record.headOffice, moment));
  return {
    version: record.version,
    content: { ...record.content, people },
    deceased,
    ...(record.evidence && { evidence: record.evidence }),
    ...(record.deathDays && { deathDays: record.deathDays }),
    ...(headOffice && { headOffice }),
  };
};

/**
 * Loads the records of the companies that represent this one (holdings). In every record, adds a caveat (in
 * `reservations`) to each representative who lacks legal capacity. The dead are listed in `deceased`.
 */
export const withHoldingsAndDoubts = async (
  db: Pool,
  own: Versioned,
  moment: Moment,
  read: (cnpj: string) => Promise<Versioned | null>,
): Promise<Pick<Records, 'own' | 'holdings' | 'implied'>> => {
  const holdings = new Map<string, Versioned>();
  for (const [key, holding] of await readHoldings(own, read))
    holdings.set(key, await withDoubts(db, holding, moment));
  const implied = impliedActsOf((await readCatalog(db)).powers);
  return { own: await withDoubts(db, own, moment), holdings, implied };
};

/**
 * Reads the records of a company and of the companies that represent it, as of `moment`. Returns null if the
 * company has no record for that moment.
 */
export const readRecordsAt = async (db: Pool, cnpj: string, moment: Moment): Promise<Records | null> => {
  let isBeforeRecord = false;
  const read = async (key: string): Promise<Versioned | null> => {
    if (moment.isToday) return readRecord(db, 'companies', key);
    if (moment.reading === 'stored')
      return readVersionAt(db, key, moment.at, key === cnpj ? moment.version : undefined);
    const known = await readCompanyAsKnown(db, key, moment.at);
    isBeforeRecord ||= known?.isBeforeRecord ?? false;
    return known;
  };
  const stored = await read(cnpj);
  if (!stored) return null;

  const isAsStored = moment.isToday || moment.reading === 'stored';
  const inForce = async (key: string): Promise<Versioned | null> => {
    const record = key === cnpj ? stored : await read(key);
    return isAsStored ? readInForce(db, record, moment.at) : record;
  };
  const own = (await readOwnOrHeadOffice(cnpj, inForce)) ?? stored;
  const signers = await withHoldingsAndDoubts(db, own, moment, inForce);
  return { stored, ...signers, isBeforeRecord };
};
