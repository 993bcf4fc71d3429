import type { Db } from '../../platform/postgres/pool.ts';
import { recordsOf } from '../file/write.ts';
import { ownDoubtsOf } from '../model/doubts/find-doubts.ts';
import type { DoubtCode } from '../model/finding-classes.ts';
import { withBuiltIn } from '../model/reference-data.ts';
import type { Company } from '../model/schema.ts';
import { readStoredCatalog, readVersionAt } from '../store/records.ts';
import { readParty } from './evidence.ts';
import { openDoubts, type Party, type Setting } from './open-doubts.ts';
import { type OpenReading, openReadings } from './open-readings.ts';
import type { OpenDoubt } from './schema.ts';

export const readStoredParty = (db: Db, cnpj: string, at: Date): Promise<Party | null> =>
  readParty(
    db,
    cnpj,
    (key) => readVersionAt(db, key, null),
    () => ({ at }),
  );

export const readStoredReadings = async (db: Db, cnpj: string, setting: Setting): Promise<OpenReading[]> => {
  const party = await readStoredParty(db, cnpj, setting.now);
  return party ? openReadings(party, setting) : [];
};

const byHistory: readonly DoubtCode[] = ['partner_removed', 'term_extended', 'term_still_in_force'];

/** Whether a company has a doubt that only its earlier versions show, so that it would end with them. */
export const hasDoubtByHistory = async (db: Db, cnpj: string, now: Date): Promise<boolean> => {
  const party = await readStoredParty(db, cnpj, now);
  const doubts = party ? ownDoubtsOf(party.own) : [];
  return doubts.some(({ code, span }) => byHistory.includes(code) && span.end > now.getTime());
};

export type CompanyDoubts = { cnpj: string; name: string; doubts: OpenDoubt[] };

/** Yields each stored company that has doubts. It stores nothing. */
export async function* storedDoubts(db: Db, signal: AbortSignal): AsyncGenerator<CompanyDoubts> {
  const now = new Date();
  const setting = { powers: withBuiltIn(await readStoredCatalog(db)).powers, now, caller: 'check-upgrade' };

  for await (const text of recordsOf(db, 'companies', { before: now })) {
    signal.throwIfAborted();
    const { cnpj, name }: Company = JSON.parse(text);
    const party = await readStoredParty(db, cnpj, now);
    const doubts = party ? await openDoubts(party, setting) : [];
    if (doubts.length > 0) yield { cnpj, name, doubts };
  }
}

export const companyDoubtsText = ({ cnpj, name, doubts }: CompanyDoubts): string =>
  [`${name} (${cnpj})`, ...doubts.map(({ field, message }) => `  doubt: ${field}: ${message}`)].join('\n');
