/** Suggests `via` links between tables from their column names. Suggestions are never applied automatically. */

import type { Policies } from '../../iceberg/policy-schema.ts';
import type { Lake } from '../../iceberg/table.ts';
import { numberedKey, scoredKeyColumn, scoredKeyOf } from '../../layouts/batch-scores.ts';
import type { ProposedLink } from '../erasure/contract.ts';
import { parseTarget } from '../erasure/subjects.ts';
import { inLinkOrder, type LinkGraph, possibleTargets, readLinkGraph } from './graph.ts';

/**
 * Returns the likely names of columns that refer to a target: its own name, and those of the columns that already link
 * to it. Nearly every table has an `id`, so `core.tb_clientes.id` gives `cliente_id` and `id_cliente` instead.
 */
export const namesFor = ({ links }: LinkGraph, target: string): string[] => {
  const { table, column } = parseTarget(target);
  const words = table.replace(/^.*\./, '').replace(/s$/, '').split('_');
  const nouns = column === 'id' ? words.map((_, at) => words.slice(at).join('_')) : [];

  const linking = links.filter((link) => link.target === target && !link.member);
  const names = [
    column,
    ...nouns.flatMap((noun) => [`${noun}_id`, `id_${noun}`]),
    ...linking.map((link) => link.column),
  ];
  return names.filter((name) => name !== 'id');
};

/** Whether a link from `table` to the column `target` would lead back to `table`. */
export const makesCycle = (graph: LinkGraph, table: string, target: string): boolean =>
  inLinkOrder(graph, [target]).some((each) => parseTarget(each).table === table);

/** Whether a column holds the numbers that batch scoring gave to rows without a key. */
export const isRowNumber = ({ tables }: LinkGraph, table: string, column: string): boolean => {
  const governed = tables.get(table);
  return governed !== undefined && column === scoredKeyColumn && scoredKeyOf(governed.table) === numberedKey;
};

/** The shortest `via` by which a column refers to a target. */
export const proposedLink = (column: string, target: string): ProposedLink => {
  const parsed = parseTarget(target);
  const isImplied = parsed.column === column.toLowerCase() && parsed.table.split('.').length === 2;
  return { column, via: isImplied ? parsed.table : target };
};

/** Suggests a `via` for each column of `table` whose name matches one of the key columns `targets`. */
export const proposeLinks = (
  graph: LinkGraph,
  targets: readonly string[],
  table: string,
  columns: readonly { name: string }[],
): ProposedLink[] => {
  const names = new Map(targets.map((target) => [target, namesFor(graph, target)]));

  return columns.flatMap(({ name: column }) => {
    if (isRowNumber(graph, table, column)) return [];

    const target = targets.find(
      (each) => names.get(each)?.includes(column.toLowerCase()) && !makesCycle(graph, table, each),
    );
    return target ? [proposedLink(column, target)] : [];
  });
};

/** Returns the links that a table with these columns could declare. */
export const findPossibleLinks = async (
  deps: { lake: Lake; policies: Policies },
  table: string,
  columns: readonly { name: string }[],
): Promise<ProposedLink[]> => {
  const graph = await readLinkGraph(deps);
  return proposeLinks(graph, possibleTargets(graph), table, columns);
};

export const linkOption = ({ column, via }: ProposedLink): string => `--personal ${column}:delete:via=${via}`;
