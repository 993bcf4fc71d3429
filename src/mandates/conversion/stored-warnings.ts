import type { Db } from '../../platform/postgres/pool.ts';
import { readStoredReadings } from '../doubts/stored-doubts.ts';
import { fieldOf } from '../file/read.ts';
import { recordsOf } from '../file/write.ts';
import { areaWarnings } from '../model/area-warnings.ts';
import type { DoubtCode, NoteCode } from '../model/finding-classes.ts';
import { withBuiltIn } from '../model/reference-data.ts';
import type { Area, Company } from '../model/schema.ts';
import { companyWarnings } from '../model/warnings.ts';
import { readStoredCatalog } from '../store/records.ts';

type Warned = { cnpj: string; name: string; codes: (DoubtCode | NoteCode)[] };

/**
 * Returns the active companies whose stored mandates raise warnings, and the number of companies examined.
 */
export const findWarnings = async (db: Db, now: Date): Promise<{ checked: number; companies: Warned[] }> => {
  const companies: Warned[] = [];
  const setting = { powers: withBuiltIn(await readStoredCatalog(db)).powers, now, caller: 'doctor' };
  let checked = 0;
  for await (const text of recordsOf(db, 'companies', { company: undefined, before: now })) {
    const company: Company = JSON.parse(text);
    if (company.active === false) continue;
    checked += 1;
    const found = [
      ...(await readStoredReadings(db, company.cnpj, setting)),
      ...companyWarnings(company, now),
    ];
    const codes = [...new Set(found.map(({ code }) => code))];
    if (codes.length > 0) companies.push({ cnpj: company.cnpj, name: company.name, codes });
  }
  return { checked, companies };
};

/** Returns a line for each warning about the settings of an active area. */
export const areaWarningLines = async (db: Db, now: Date): Promise<string[]> => {
  const texts = await Array.fromAsync(recordsOf(db, 'areas', { before: now }));

  return texts
    .map((text): Area => JSON.parse(text))
    .filter(({ active }) => active !== false)
    .flatMap((area) =>
      areaWarnings(area).map(({ path, message }) => `area ${area.id}: ${fieldOf(path)}: ${message}`),
    );
};
