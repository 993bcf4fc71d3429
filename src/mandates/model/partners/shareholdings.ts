import { isPartner } from '../../../shared/wording/roles.ts';
import type { Seated } from '../groups.ts';
import { isNeverInForce, membershipOf } from '../members.ts';
import type { Company } from '../schema.ts';
import { type Office, officesOf } from '../terms.ts';
import { type Capital, statedCapitalOf } from './capital.ts';
import { withoutHandovers } from './vacancies.ts';

export type Shareholding = Office & { member: Seated };

/** Returns the terms of a company's partners in any role: those with a `weight` as its capital, and those without. */
export const shareholdingsOf = (
  company: Company,
): { capital: Omit<Capital, 'others'> & { others: Shareholding[] }; unweighted: Shareholding[] } => {
  const offices = (company.people ?? [])
    .filter((entry) => isPartner(entry) && !isNeverInForce(company, entry))
    .map((entry): Seated => ({ ...membershipOf(company, entry, { prefix: '', reservations: [] }), entry }))
    .flatMap((member) => officesOf([member]));
  const held = withoutHandovers(offices) as Shareholding[];

  const others = held.filter(({ member }) => member.weight);
  const weighted = new Set(others.map(({ member }) => member.person));
  return {
    capital: { pool: [], others, totals: statedCapitalOf(company) },
    unweighted: held.filter(({ member }) => member.weight === undefined && !weighted.has(member.person)),
  };
};
