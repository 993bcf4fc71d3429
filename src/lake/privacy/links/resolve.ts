/** Finds a person's codes by following `via` links: from the CPF to a customer number, then to contract numbers. */

import type { Db } from '../../../platform/postgres/pool.ts';
import {
  type Ownership,
  type PersonCode,
  readErasedCodes,
  readOpenCodes,
} from '../../../platform/privacy/person-codes.ts';
import { suppressionIdsOf } from '../../../platform/privacy/suppressions.ts';
import type { ScanPlan } from '../../iceberg/scan/scan.ts';
import { queryPlans, type SearchDeps } from '../../scan-groups.ts';
import type { LakeDeps } from '../erasure/contract.ts';
import {
  hasOtherPersonSql,
  hasValueSql,
  isAmongSql,
  isAnyPersonSql,
  type SoughtPerson,
} from '../erasure/matching.ts';
import { codesInResponses } from './bronze-codes.ts';
import { inLinkOrder, type LinkGraph, ownersOf, possibleTargets } from './graph.ts';
import { type FormerCodeSearch, formerCodeSearch, linkedCandidates } from './hashed-codes.ts';
import { planPresent, planPresentAndPast, targetCodeSql } from './scans.ts';

export type CodeDeps = SearchDeps & { readonly pool: Db };

/**
 * The most codes that one person may have in a key column that no `via` refers to. Above this limit the values are
 * probably transaction ids, not customer numbers, and the column is ignored.
 */
const maxUndeclaredCodes = 100;

/**
 * Recovers the codes that earlier erasures stored as hashes, by hashing the values of each column that
 * refers to the column `target`.
 * @param readsResponses also parses the responses in bronze, which is too slow for a load
 */
export const recoverCodes = async (
  deps: CodeDeps,
  graph: LinkGraph,
  target: string,
  suppressionIds: readonly string[],
  { readsResponses = false } = {},
): Promise<Map<string, Ownership>> => {
  const { lake, pool } = deps;
  const erased =
    lake.erasures &&
    suppressionIds.length > 0 &&
    (await readErasedCodes(lake.erasures, target, suppressionIds));
  if (!erased || erased.buckets.size === 0) return new Map();

  const candidates = [
    await readOpenCodes(pool, suppressionIds),
    await linkedCandidates(deps, graph, target, erased.buckets),
    readsResponses ? await codesInResponses(deps, graph, target, (code) => erased.find(code).length > 0) : [],
  ];

  return new Map(
    candidates.flat().flatMap(({ code }) =>
      erased
        .find(code)
        .slice(0, 1)
        .map(({ ownership }) => [code, ownership] as const),
    ),
  );
};

/** Whether any row assigns a code to the person (`isTheirs`), and whether any assigns it to somebody else. */
type Claims = { readonly isTheirs: boolean; readonly isOthers: boolean };

/**
 * Decides who owns a code, from the table's current rows. If none has the code, it uses the ownership that an earlier
 * erasure stored, or else the table's past rows.
 */
const ownershipOf = (present: Claims, wasOthers: boolean, remembered: Ownership | undefined): Ownership => {
  if (present.isTheirs) return present.isOthers ? 'shared' : 'own';
  if (present.isOthers) return remembered === 'shared' ? 'shared' : 'reassigned';
  return remembered ?? (wasOthers ? 'shared' : 'own');
};

/**
 * Returns a copy of the person with shared codes relabelled `own`, because searches match only `own` codes. This lets a
 * search follow a joint account's number to a loan on that account.
 */
const withSharedCodes = ({ cpf, codes }: SoughtPerson): SoughtPerson => ({
  cpf,
  codes: codes?.map((each) => (each.ownership === 'shared' ? { ...each, ownership: 'own' } : each)),
});

const resolveTarget = async (
  deps: LakeDeps,
  graph: LinkGraph,
  target: string,
  person: SoughtPerson & { suppressionIds: readonly string[] },
  findFormer: FormerCodeSearch,
): Promise<PersonCode[]> => {
  const owners = ownersOf(graph, target);
  const isDeclared = graph.targets.has(target);
  const holder = isDeclared ? withSharedCodes(person) : person;
  const present = await planPresent(deps.lake, graph, target);
  const all = isDeclared ? await planPresentAndPast(deps.lake, graph, target) : present;

  const found = await queryPlans<{ __code: string }>(
    deps,
    all,
    (rows, fields) =>
      `SELECT DISTINCT ${targetCodeSql(target, fields)} AS __code FROM ${rows}
     WHERE ${isAnyPersonSql(owners, fields, holder)} AND ${hasValueSql('__code')}`,
  );
  const remembered = await recoverCodes(deps, graph, target, isDeclared ? person.suppressionIds : [], {
    readsResponses: true,
  });
  const inRows = found.map((row) => row.__code);
  const former = await findFormer(target, person.codes ?? [], inRows);
  const codes = [...new Set([...inRows, ...former.codes, ...remembered.keys()])].sort();
  if (codes.length === 0 || (!isDeclared && codes.length > maxUndeclaredCodes)) return [];

  const claimsIn = async (plans: readonly ScanPlan[]): Promise<(code: string) => Claims> => {
    const claims = await queryPlans<Claims & { __code: string }>(
      deps,
      plans,
      (rows, fields) =>
        `SELECT DISTINCT ${targetCodeSql(target, fields)} AS __code, ${isAnyPersonSql(owners, fields, holder)} AS "isTheirs",
         ${hasOtherPersonSql(owners, fields, person)} AS "isOthers"
       FROM ${rows} WHERE ${isAmongSql('__code', codes)}`,
    );
    const byCode = Map.groupBy(claims, (row) => row.__code);
    const isClaimed = (code: string, by: keyof Claims): boolean =>
      byCode.get(code)?.some((row) => row[by]) ?? false;
    return (code) => ({ isTheirs: isClaimed(code, 'isTheirs'), isOthers: isClaimed(code, 'isOthers') });
  };
  const now = await claimsIn(present);
  const ever = codes.every((code) => now(code).isTheirs) ? now : await claimsIn(all);

  return codes.map((code) => ({
    target,
    code,
    ownership: ownershipOf(now(code), ever(code).isOthers || former.wasOthers(code), remembered.get(code)),
  }));
};

/**
 * Returns a person's codes, such as customer numbers. Includes keys that no `via` refers to yet, so that a link
 * declared after the erasure still finds the person's rows.
 * @param knownIds the ids of the person's suppressions; by default, looked up by CPF
 */
export const resolveCodes = async (
  deps: LakeDeps,
  graph: LinkGraph,
  cpf: string,
  knownIds?: readonly string[],
): Promise<PersonCode[]> => {
  const suppressionIds = knownIds ?? (await suppressionIdsOf(deps.lake.erasures, cpf));

  const findFormer = formerCodeSearch(deps, graph, cpf, suppressionIds);
  let codes: PersonCode[] = [];
  for (const target of inLinkOrder(graph, possibleTargets(graph)))
    codes = codes.concat(
      await resolveTarget(deps, graph, target, { cpf, codes, suppressionIds }, findFormer),
    );
  return codes;
};
