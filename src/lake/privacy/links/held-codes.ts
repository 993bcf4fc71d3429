import { type Hold, type RowHolds, rowHolds } from '../../../platform/privacy/holds.ts';
import { type OpenCode, readOpenCodes, storeOpenCodes } from '../../../platform/privacy/person-codes.ts';
import { suppressionIdsOf } from '../../../platform/privacy/suppressions.ts';
import { queryPlans } from '../../scan-groups.ts';
import type { LakeDeps } from '../erasure/contract.ts';
import { hasValueSql } from '../erasure/matching.ts';
import { subjectHoldSql } from '../erasure/rules.ts';
import { inLinkOrder, type LinkGraph, ownersOf, readLinkGraph, requireReadableTargets } from './graph.ts';
import { formerCodeSearch } from './hashed-codes.ts';
import { type CodeDeps, recoverCodes } from './resolve.ts';
import { planPresentAndPast, targetCodeSql } from './scans.ts';

/**
 * Returns the codes of erased people who are now under a legal hold. The codes are recovered from hashes, because the
 * rows that mapped them to a CPF were erased.
 */
const erasedCodesOfHeld = async (
  deps: CodeDeps,
  graph: LinkGraph,
  { heldKeys = {} }: RowHolds,
): Promise<OpenCode[]> => {
  const codes: OpenCode[] = [];
  for (const [subject, owner] of Object.entries(heldKeys)) {
    const suppressionIds = await suppressionIdsOf(deps.lake.erasures, subject);
    for (const target of graph.targets)
      for (const code of (await recoverCodes(deps, graph, target, suppressionIds)).keys())
        codes.push({ owner, target, code });
  }
  return codes;
};

/**
 * Returns the codes, such as customer numbers, of the people and companies under a legal hold, including shared codes.
 * Each call resolves them again, so a hold also covers links and rows that were added later.
 * @param options `isPartial`: the caller changes no row whose link leads to a table that cannot be read
 */
export const resolveHeldCodes = async (
  deps: CodeDeps,
  graph: LinkGraph,
  holds: RowHolds,
  { isPartial = false } = {},
): Promise<OpenCode[]> => {
  const ids = Object.values(holds.heldKeys ?? {});
  if (ids.length === 0) return [];
  if (!isPartial) await requireReadableTargets(deps.lake, graph);

  let heldCodes = [
    ...(await readOpenCodes(deps.pool, ids)),
    ...(await erasedCodesOfHeld(deps, graph, holds)),
  ];
  const searches = Object.entries(holds.heldKeys ?? {}).map(([key, owner]) => ({
    owner,
    findFormer: formerCodeSearch(deps, graph, key),
  }));

  for (const target of inLinkOrder(graph, graph.targets)) {
    for (const { owner, findFormer } of searches) {
      const known = heldCodes.filter((each) => each.owner === owner);
      const { codes } = await findFormer(
        target,
        known.map((each) => ({ ...each, ownership: 'own' })),
      );
      heldCodes = heldCodes.concat(codes.map((code) => ({ owner, target, code })));
    }

    const plans = await planPresentAndPast(deps.lake, graph, target);
    const found = await queryPlans<{ __code: string; __hold: string }>(
      deps,
      plans,
      (rows, fields) =>
        `SELECT DISTINCT ${targetCodeSql(target, fields)} AS __code,
         ${subjectHoldSql(ownersOf(graph, target), fields, { ...holds, heldCodes })} AS __hold
       FROM ${rows} WHERE __hold IS NOT NULL AND ${hasValueSql('__code')}`,
    );
    heldCodes = heldCodes.concat(found.map((row) => ({ owner: row.__hold, target, code: row.__code })));
  }

  const distinct = new Map(heldCodes.map((each) => [`${each.target} ${each.code} ${each.owner}`, each]));
  return [...distinct.keys()].sort().flatMap((key) => distinct.get(key) ?? []);
};

/**
 * Finds and stores the codes of everybody under these legal holds, so that the holds still apply after the rows that
 * map the codes to their owners are deleted.
 */
export const refreshHeldCodes = async (deps: LakeDeps, holds: readonly Hold[]): Promise<OpenCode[]> => {
  const codes = await resolveHeldCodes(deps, await readLinkGraph(deps), rowHolds(holds));
  await storeOpenCodes(deps.pool, codes);
  return codes;
};
