/**
 * Works out, from the declarations alone, which rows a `linked` retention period may keep. Arrows are links:
 *
 *     payments → loans (retained) → accounts → customers ← campaigns
 *
 * A retained loan keeps what links to it (its payments), and its path to the person (its account and customer). A route
 * never changes direction, so the customer's row does not keep the campaigns.
 */

import { keepsLinkedRows } from '../../iceberg/governance.ts';
import { rawSourcesOf, sideTableOf } from '../../layouts/side-tables.ts';
import { parseOrigin } from '../../lineage/lineage.ts';
import { factsOf, type GovernedTable, lineagesOf } from '../../policies/decide.ts';
import { type CodeColumn, isLink, ownersAmong, parseTarget, type Subject } from '../erasure/subjects.ts';
import { isCopyTable, type LinkGraph, ownSubjects } from './graph.ts';

/** A row is kept if its code in `from` is in the column `to` of a kept row of `table`. */
export type Route = {
  readonly target: string;
  readonly from: CodeColumn;
  readonly table: GovernedTable;
  readonly to: CodeColumn;
  /** A row of `table` is kept by the retention period of one of these columns, or by one of the routes in `next`. */
  readonly retaining: readonly Subject[];
  readonly next: readonly Route[];
};

type Column = { readonly table: string; readonly column: string };

const hasLinkedPeriod = ({ retain }: Subject): boolean => keepsLinkedRows(retain);

const canKeep = ({ retaining, next }: Route): boolean => retaining.length + next.length > 0;

/** Returns a column and, if it is a SQL model's, the source columns that it copies. */
const withOrigins = (graph: LinkGraph, own: Column, passed: readonly string[] = []): Column[] => {
  const governed = graph.tables.get(own.table);
  if (!governed || passed.includes(own.table)) return [own];

  const [lineage] = lineagesOf(graph.policies, own.table, factsOf(governed.table));
  const copies = lineage?.columns.find(({ name }) => name.toLowerCase() === own.column)?.copies ?? [];
  return [own, ...copies.flatMap((copy) => withOrigins(graph, parseOrigin(copy), [...passed, own.table]))];
};

/** Returns the routes that follow a link, as from a payment to its loan. */
const routesToParents = (graph: LinkGraph, link: Subject, passed: readonly string[]): Route[] => {
  if (!isLink(link)) return [];

  const routes = withOrigins(graph, parseTarget(link.target)).flatMap(({ table: name, column }) => {
    const table = graph.tables.get(name);
    if (!table || passed.includes(name)) return [];

    const owners = ownersAmong(ownSubjects(table));
    return {
      target: link.target,
      from: link,
      table,
      to: { column, field: column },
      retaining: owners.filter(hasLinkedPeriod),
      next: owners.flatMap((owner) => routesToParents(graph, owner, [...passed, name])),
    };
  });
  return routes.filter(canKeep);
};

/** Returns the routes to the rows that link to a table, as from a customer to their loans. */
const routesToChildren = (graph: LinkGraph, name: string, passed: readonly string[]): Route[] => {
  const routes: Route[] = [];

  for (const table of graph.tables.values()) {
    if (isCopyTable(table) || passed.includes(table.name)) continue;

    const subjects = ownSubjects(table);
    const owners = ownersAmong(subjects);
    for (const link of subjects.filter(isLink)) {
      const column = withOrigins(graph, parseTarget(link.target)).find((each) => each.table === name)?.column;
      if (column === undefined) continue;

      const isOwner = owners.includes(link);
      routes.push({
        target: link.target,
        from: { column, field: column },
        table,
        to: link,
        retaining: (isOwner ? owners : [link]).filter(hasLinkedPeriod),
        next: isOwner ? routesToChildren(graph, table.name, [...passed, table.name]) : [],
      });
    }
  }
  return routes.filter(canKeep);
};

/** A history table, and a copy made for a legal hold, keep what their original would. */
const originalName = ({ tables }: LinkGraph, name: string): string => {
  const governed = tables.get(name);
  if (!governed) return name;

  const { properties } = governed.table.metadata;
  if (governed.policy.heldSource) return rawSourcesOf(properties)[0] ?? name;

  const side = sideTableOf(name, properties);
  return side?.kind === 'history' ? side.of : name;
};

/** A table's name, and the columns that identify the people in its rows. */
export type TableSubjects = { readonly table: string; readonly subjects: readonly Subject[] };

/** Returns the routes by which other tables may keep a row although the person in the column `subject` is erased. */
export const retentionRoutes = (
  graph: LinkGraph,
  { table, subjects }: TableSubjects,
  subject: Subject,
): Route[] => {
  if (!graph.hasLinkedPeriods) return [];

  const name = originalName(graph, table);
  const isOwner = ownersAmong(subjects).includes(subject);
  return [
    ...routesToParents(graph, subject, [name]),
    ...(isOwner ? routesToChildren(graph, name, [name]) : []),
  ];
};

/** Returns the tables that declare the retention periods on these routes. */
export const retainingTables = (routes: readonly Route[]): string[] => {
  const declaring = routes.filter(({ retaining }) => retaining.length > 0).map(({ table }) => table.name);
  return [...new Set([...declaring, ...routes.flatMap(({ next }) => retainingTables(next))])];
};

/** Returns every route by which other tables may keep this table's rows. */
export const routesOfTable = (graph: LinkGraph, governed: GovernedTable): Route[] => {
  const subjects = ownSubjects(governed);
  return subjects.flatMap((subject) => retentionRoutes(graph, { table: governed.name, subjects }, subject));
};
