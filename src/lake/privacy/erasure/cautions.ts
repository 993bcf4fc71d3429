/** Finds erasure results that suggest incomplete table settings, such as erased payments of a retained contract. */

import { keepsLinkedRows } from '../../iceberg/governance.ts';
import type { GovernedTable } from '../../policies/decide.ts';
import { isCopyTable, type LinkGraph, ownSubjects, pathsToCpf } from '../links/graph.ts';
import { retainingTables, routesOfTable } from '../links/retention-routes.ts';
import type { LakeErasure } from './contract.ts';
import { isLink, parseTarget, type Subject } from './subjects.ts';

/** Returns the tables on the path from these columns to the person. */
const tablesOnPath = (graph: LinkGraph, subjects: readonly Subject[]): string[] =>
  subjects.flatMap((subject) => pathsToCpf(graph, subject).flat()).map((column) => parseTarget(column).table);

/** Whether a table without a period links to the path that `retaining` keeps, while nothing there keeps its rows. */
const isBeside = (graph: LinkGraph, governed: GovernedTable, retaining: GovernedTable): boolean => {
  const subjects = ownSubjects(governed);
  if (isCopyTable(governed) || isCopyTable(retaining) || subjects.some(({ retain }) => retain)) return false;

  const keptPath = tablesOnPath(
    graph,
    ownSubjects(retaining).filter(({ retain }) => keepsLinkedRows(retain)),
  );
  const linksToPath = subjects
    .filter(isLink)
    .some(({ target }) => keptPath.includes(parseTarget(target).table));
  return linksToPath && !retainingTables(routesOfTable(graph, governed)).includes(retaining.name);
};

export const findCautions = (
  graph: LinkGraph,
  { erased, remaining }: Pick<LakeErasure, 'erased' | 'remaining'>,
): Pick<LakeErasure, 'besideRetained'> => {
  const tables = [...graph.tables.values()];
  const changed = tables.filter(({ name }) => erased.some(({ table }) => table === name));
  const withRetainedRows = tables.filter(({ name }) =>
    remaining.some(({ table, ground }) => table === name && ground === 'retention'),
  );

  const besideRetained = withRetainedRows.flatMap((kept) =>
    changed
      .filter((governed) => isBeside(graph, governed, kept))
      .map(({ name }) => ({ table: name, retainedIn: kept.name })),
  );
  return besideRetained.length > 0 ? { besideRetained } : {};
};
