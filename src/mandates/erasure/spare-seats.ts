/** Programs expect a CPF in each entry of a current record, so an erased person's seat stays there only if it matters. */
import { isDeepStrictEqual } from 'node:util';
import type { Rule } from '../../quorum/contract.ts';
import { namesIn } from '../../quorum/quorum.ts';
import { companyIssues } from '../model/check-company.ts';
import { type Compiled, compile } from '../model/compile.ts';
import { countsWholeRole } from '../model/papers/holders.ts';
import type { Company } from '../model/schema.ts';

/**
 * Returns the signing powers of everybody except an erased person, whose placeholder id in the record is `seat`.
 * Comparing this result with and without that person's entries shows whether deleting them affects anybody else.
 */
const meaningForOthers = ({ groups, rules, restrictions }: Compiled, seat: string): object => {
  const members = groups.flatMap(({ members, ...group }) =>
    members.filter(({ person }) => person !== seat).map((member) => ({ group, member })),
  );

  // A permission under a power of attorney needs one of its holders, so it admits nobody else if the seat held it alone.
  const held = new Set(members.flatMap(({ group }) => group.under ?? []));
  const isSeatsOwn = ({ under, coverage, alternatives }: Rule): boolean =>
    under !== undefined && !held.has(under) && coverage === 'complete' && alternatives !== undefined;
  return { members, rules: rules.filter((rule) => !isSeatsOwn(rule)), restrictions };
};

/** Whether a rule with `all`, `majority` or a share names one of the seat's roles. */
const isCounted = ({ groups, stated, explicit, rolesOf }: Compiled, seat: string): boolean => {
  const withRoles = (ids: readonly string[]): string[] => [...ids, ...ids.flatMap((id) => rolesOf(id))];
  const seated = groups.filter(({ members }) => members.some(({ person }) => person === seat));
  const own = withRoles(seated.flatMap(({ id, partOf = [] }) => [id, ...partOf]));

  const counting = [...stated, ...explicit].filter(({ written }) => countsWholeRole(written));
  const named = namesIn(
    counting.map(({ rule }) => rule),
    ['group'],
  );
  return withRoles(named).some((id) => own.includes(id));
};

/**
 * Returns a record without a seat's entries; undefined if that could change who else signs on some day. It reads only
 * this record, so do not use it on a head office or branch that shares its rules with another.
 */
export const withoutSpareSeat = (company: Company, seat: string): Company | undefined => {
  const rest = { ...company, people: company.people?.filter(({ cpf }) => cpf !== seat) };
  const isCited = JSON.stringify(rest).includes(`"${seat}"`);
  const hasShares = company.people?.some(({ cpf, weight }) => cpf === seat && weight !== undefined);
  const areValid = [company, rest].every((record) => companyIssues(record).length === 0);
  if (isCited || hasShares || !areValid) return undefined;

  const [before, after] = [compile(company), compile(rest)];
  const meansTheSame = isDeepStrictEqual(meaningForOthers(before, seat), meaningForOthers(after, seat));
  return meansTheSame && !isCounted(before, seat) ? rest : undefined;
};
