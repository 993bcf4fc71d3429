import type { Db } from '../../platform/postgres/pool.ts';
import { recordsOf } from '../file/write.ts';
import { hasNewReading } from '../model/papers/new-reading.ts';
import type { Company } from '../model/schema.ts';
import type { Warning } from '../model/warning.ts';
import { companyWarnings } from '../model/warnings.ts';
import { readRecordAges } from '../store/upgrade.ts';

type Warned = { cnpj: string; name: string; codes: (Warning['code'] | 'new_reading')[] };

/**
 * Returns the active companies whose stored mandates raise warnings, and the number of companies examined.
 */
export const findWarnings = async (db: Db, now: Date): Promise<{ checked: number; companies: Warned[] }> => {
  const companies: Warned[] = [];
  const ages = await readRecordAges(db, null, now);
  let checked = 0;
  for await (const text of recordsOf(db, 'companies', { company: undefined, before: now })) {
    const company: Company = JSON.parse(text);
    if (company.active === false) continue;
    checked += 1;
    const codes: Warned['codes'] = [...new Set(companyWarnings(company, now).map(({ code }) => code))];
    if (ages.get(company.cnpj)?.notice && hasNewReading(company, now)) codes.push('new_reading');
    if (codes.length > 0) companies.push({ cnpj: company.cnpj, name: company.name, codes });
  }
  return { checked, companies };
};
