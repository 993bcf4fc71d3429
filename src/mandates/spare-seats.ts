/** Programs expect a CPF in each entry of a current record, so an erased person's seat stays there only if it matters. */
import { isDeepStrictEqual } from 'node:util';
import { companyIssues } from './model/check-company.ts';
import { compile } from './model/compile.ts';
import { countsWholeRole } from './model/papers/holders.ts';
import type { Company } from './model/schema.ts';

/** What a record tells the quorum engine about everybody but the seat. */
const meaningForOthers = (company: Company, seat: string): object => {
  const { groups, rules, restrictions } = compile(company);
  const members = groups.flatMap(({ members, ...group }) =>
    members.filter(({ person }) => person !== seat).map((member) => ({ group, member })),
  );
  return { members, rules, restrictions };
};

/**
 * Returns a record without a seat's entries; undefined if that could change who else signs on some day. It reads only
 * this record, so do not use it on a head office or branch that shares its rules with another.
 */
export const withoutSpareSeat = (company: Company, seat: string): Company | undefined => {
  const rest = { ...company, people: company.people?.filter(({ cpf }) => cpf !== seat) };
  const isCited = JSON.stringify(rest).includes(`"${seat}"`);
  const hasShares = company.people?.some(({ cpf, weight }) => cpf === seat && weight !== undefined);
  const mayBeCounted = hasShares || company.rules?.some(countsWholeRole);
  if (isCited || mayBeCounted) return undefined;

  const areValid = [company, rest].every((record) => companyIssues(record).length === 0);
  return areValid && isDeepStrictEqual(meaningForOthers(company, seat), meaningForOthers(rest, seat))
    ? rest
    : undefined;
};
