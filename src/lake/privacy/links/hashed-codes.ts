/** Recovers codes, such as customer numbers, from their keyed hashes, by hashing candidate values from lake tables. */

import { codeHashing, readClaimedHashes, readFormerCodes } from '../../../platform/privacy/former-codes.ts';
import type { Ownership, PersonCode } from '../../../platform/privacy/person-codes.ts';
import { queryPlans, type SearchDeps } from '../../scan-groups.ts';
import type { LinkGraph } from './graph.ts';
import { linkValuesOf } from './linked-rows.ts';
import { candidateCodesSql, planAllVersions, planPresentAndPast, targetCodeSql } from './scans.ts';

/** Scans every column that refers to the column `target`, and returns the codes whose hash bucket is in `buckets`. */
export const linkedCandidates = async (
  deps: SearchDeps,
  graph: LinkGraph,
  target: string,
  buckets: ReadonlySet<number>,
): Promise<{ code: string }[]> => {
  const candidates: { code: string }[][] = [];
  for (const governed of graph.tables.values())
    for (const { link, valueSql } of linkValuesOf(graph, governed)) {
      if (link.target !== target) continue;

      const plans = await planAllVersions(deps.lake, governed.table);
      candidates.push(
        await queryPlans(deps, plans, (rows, fields) => candidateCodesSql(rows, valueSql(fields), buckets)),
      );
    }
  return candidates.flat();
};

const allCandidates: typeof linkedCandidates = async (deps, graph, target, buckets) => {
  if (buckets.size === 0) return [];

  const plans = await planPresentAndPast(deps.lake, graph, target);
  const issued = await queryPlans<{ code: string }>(deps, plans, (rows, fields) =>
    candidateCodesSql(rows, targetCodeSql(target, fields), buckets),
  );
  return issued.concat(await linkedCandidates(deps, graph, target, buckets));
};

/**
 * Finds a person's former codes in the column `target`, after the rows that mapped them to the person were removed. The
 * returned `wasOthers` says whether a code also belonged to somebody else.
 * @param known the person's codes in the columns that were already searched
 * @param found further codes in `target` that the caller will pass to `wasOthers`
 */
export type FormerCodeSearch = (
  target: string,
  known: readonly PersonCode[],
  found?: readonly string[],
) => Promise<{ codes: string[]; wasOthers: (code: string) => boolean }>;

/**
 * Creates a `FormerCodeSearch` for one person. Call the result for each column, in the order of `inLinkOrder`.
 * @param document the person's CPF, or the identifier that a legal hold names, such as a CNPJ's root
 */
export const formerCodeSearch = (
  deps: SearchDeps,
  graph: LinkGraph,
  document: string,
  suppressionIds: readonly string[] = [],
): FormerCodeSearch => {
  const { erasures } = deps.lake;
  // Hashes of the person's codes that could not be recovered from any table. Later calls use them to find dependent
  // codes: for example, a removed contract's number is recorded under the hash of its customer number.
  const vanished: { hash: string; ownership: Ownership }[] = [];

  return async (target, known, found = []) => {
    if (!erasures || !graph.targets.has(target)) return { codes: [], wasOthers: () => false };

    const hashing = await codeHashing(erasures);
    const hashesOf = (code: string): string[] => hashing({ target, code });
    const hashesWith = (wanted: Ownership): string[] => [
      ...known.filter(({ ownership }) => ownership === wanted).flatMap(hashing),
      ...vanished.filter(({ ownership }) => ownership === wanted).map(({ hash }) => hash),
    ];
    const ownerHashes = [...hashing({ code: document }), ...hashesWith('own')];
    const { hashes, buckets } = await readFormerCodes(erasures, target, [
      ...ownerHashes,
      ...hashesWith('shared'),
    ]);

    const candidates = new Set((await allCandidates(deps, graph, target, buckets)).map(({ code }) => code));
    const codes = [...candidates].filter((code) => hashesOf(code).some((hash) => hashes.has(hash)));
    const readable = new Set([...codes, ...found].flatMap(hashesOf));
    const others = await readClaimedHashes(erasures.db, target, [...hashes, ...readable], {
      ownerHashes,
      suppressionIds,
    });

    for (const hash of hashes.values().filter((each) => !readable.has(each)))
      vanished.push({ hash, ownership: others.has(hash) ? 'shared' : 'own' });
    return { codes, wasOthers: (code) => hashesOf(code).some((hash) => others.has(hash)) };
  };
};
