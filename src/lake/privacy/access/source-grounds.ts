import { rawKindOf } from '../../layouts/side-tables.ts';
import { factsOf, type GovernedTable, sourcesOf } from '../../policies/decide.ts';
import type { LinkGraph } from '../links/graph.ts';
import { silversOf } from '../links/linked-rows.ts';

const declaredGrounds = ({ policy }: GovernedTable): string[] =>
  [...policy.personal.values()].flatMap(({ ground }) => ground ?? []);

/** The tables whose data a table has. For a bronze table, those are the silver tables that are built from it. */
const relatedTables = (graph: LinkGraph, { name, table }: GovernedTable): GovernedTable[] =>
  rawKindOf(table) === 'responses' || rawKindOf(table) === 'events'
    ? silversOf(graph, name)
    : sourcesOf(graph.policies, name, factsOf(table)).flatMap((source) => graph.tables.get(source) ?? []);

/** Returns the legal grounds of the nearest tables that a derived table comes from, unless it declares its own. */
export const sourceGroundsOf = (graph: LinkGraph, governed: GovernedTable): string[] => {
  // A Set's iterator also visits the tables that are added during the loop.
  const reached = new Set([governed.name]);
  const grounds = new Set<string>();

  for (const name of reached) {
    const table = graph.tables.get(name);
    if (!table) {
      continue;
    }

    const declared = declaredGrounds(table);
    for (const ground of name === governed.name ? [] : declared) {
      grounds.add(ground);
    }
    for (const related of declared.length > 0 ? [] : relatedTables(graph, table)) {
      reached.add(related.name);
    }
  }
  return [...grounds];
};
