import type { Db } from '../../platform/postgres/pool.ts';
import { recordsOf } from '../file/write.ts';
import type { Company } from '../model/schema.ts';
import type { Warning } from '../model/warning.ts';
import { companyWarnings } from '../model/warnings.ts';

type Warned = { cnpj: string; name: string; codes: Warning['code'][] };

/**
 * Returns the active companies whose stored mandates raise warnings, and the number of companies examined.
 */
export const findWarnings = async (db: Db, now: Date): Promise<{ checked: number; companies: Warned[] }> => {
  const companies: Warned[] = [];
  let checked = 0;
  for await (const text of recordsOf(db, 'companies', { company: undefined, before: now })) {
    const company: Company = JSON.parse(text);
    if (company.active === false) continue;
    checked += 1;
    const codes: Warned['codes'] = [...new Set(companyWarnings(company, now).map(({ code }) => code))];
    if (codes.length > 0) companies.push({ cnpj: company.cnpj, name: company.name, codes });
  }
  return { checked, companies };
};
