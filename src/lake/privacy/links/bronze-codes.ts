/** Reads the codes, such as customer numbers, that a bronze table has for the links of its silver tables. */

import { planFiles } from '../../iceberg/scan/scan.ts';
import { rawKindOf } from '../../layouts/side-tables.ts';
import { countRows } from '../../maintenance/matching-files.ts';
import type { GovernedTable } from '../../policies/decide.ts';
import { scanPlan } from '../../scan.ts';
import type { SearchDeps } from '../../scan-groups.ts';
import type { UnsearchedTable } from '../erasure/contract.ts';
import { hasValueSql, subjectValueSql } from '../erasure/matching.ts';
import { anyOf } from '../erasure/mentions.ts';
import { rawValuesSql } from '../erasure/raw-rows.ts';
import { responsesIn } from '../erasure/responses.ts';
import { type People, shapeOf } from '../erasure/returns/identity.ts';
import { visitResponse } from '../erasure/returns/raw-identity.ts';
import { isLink, type Link } from '../erasure/subjects.ts';
import { fieldsOf, type LinkGraph, ownSubjects } from './graph.ts';
import { silversOf } from './linked-rows.ts';
import { planAllVersions } from './scans.ts';

type BronzeLink = { readonly bronze: GovernedTable; readonly silver: GovernedTable; readonly link: Link };

const linksInto = (graph: LinkGraph, bronze: GovernedTable): BronzeLink[] =>
  silversOf(graph, bronze.name).flatMap((silver) =>
    ownSubjects(silver)
      .filter(isLink)
      .map((link) => ({ bronze, silver, link })),
  );

/** Yields the codes of each stored response. */
async function* responseCodes(
  deps: SearchDeps,
  { policies }: LinkGraph,
  { bronze, silver, link }: BronzeLink,
): AsyncGenerator<string[]> {
  const shape = { ...shapeOf(policies, silver.name, silver.table), subjects: [link] };
  const codes: string[] = [];
  const collector: People = {
    namedIn: () => [],
    isNameOf: () => false,
    ownerOf: (_, code) => void codes.push(code),
  };

  for (const plan of await planAllVersions(deps.lake, bronze.table)) {
    for (const file of plan.files) {
      using rows = await scanPlan(deps, { ...plan, files: [file] });
      for await (const response of responsesIn(deps.session, rows.relation, 'true')) {
        visitResponse(collector, shape, response, () => false);
        yield codes.splice(0).filter(Boolean);
      }
    }
  }
}

/** Returns the wanted codes of the column `target` in all stored responses, which may be their last copy. */
export const codesInResponses = async (
  deps: SearchDeps,
  graph: LinkGraph,
  target: string,
  isWanted: (code: string) => boolean,
): Promise<{ code: string }[]> => {
  const links = [...graph.tables.values()]
    .filter(({ table }) => rawKindOf(table) === 'responses')
    .flatMap((bronze) => linksInto(graph, bronze))
    .filter(({ link }) => link.target === target);

  const found = new Set<string>();
  for (const link of links) {
    for await (const codes of responseCodes(deps, graph, link)) {
      for (const code of codes.filter(isWanted)) found.add(code);
    }
  }
  return [...found].map((code) => ({ code }));
};

const count = async (deps: SearchDeps, { table }: GovernedTable, condition: string): Promise<number> =>
  (await countRows(deps, await planFiles(deps.lake, table), [condition]))[0] ?? 0;

/** Whether silver has codes while bronze has none at the link's path, as when the pipeline's SQL computes them. */
const isPathUnknown = async (deps: SearchDeps, graph: LinkGraph, place: BronzeLink): Promise<boolean> => {
  const { bronze, silver, link } = place;
  const fields = fieldsOf(silver);
  if ((await count(deps, silver, hasValueSql(subjectValueSql(link, fields)))) === 0) return false;

  if (rawKindOf(bronze.table) === 'events') {
    return (await count(deps, bronze, anyOf(rawValuesSql('events', fields, link).map(hasValueSql)))) === 0;
  }
  for await (const codes of responseCodes(deps, graph, place)) {
    if (codes.length > 0) return false;
  }
  return true;
};

/**
 * Reports a bronze table in which the codes of a link cannot be located. Returns nothing for other tables.
 * @param keys the targets in which the person has a code
 */
export const unsearchedBronze = async (
  deps: SearchDeps,
  graph: LinkGraph,
  governed: GovernedTable,
  keys: readonly string[],
): Promise<UnsearchedTable[]> => {
  const kind = rawKindOf(governed.table);
  if (kind !== 'responses' && kind !== 'events') return [];

  const lost: Link[] = [];
  for (const place of linksInto(graph, governed)) {
    if (await isPathUnknown(deps, graph, place)) lost.push(place.link);
  }

  const rows = lost.length > 0 ? await count(deps, governed, 'true') : 0;
  if (rows === 0) return [];

  const declared = lost.map(({ field }) => field);
  const needsPath = lost.some(({ target }) => keys.includes(target));
  return [
    { table: governed.name, rows, empty: 0, declared, possibleLinks: [], ...(needsPath && { needsPath }) },
  ];
};
