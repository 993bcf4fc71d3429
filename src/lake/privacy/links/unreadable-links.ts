import { findTable } from '../../iceberg/tables.ts';
import { damageOf, type UnreadableTable } from '../../iceberg/unreadable.ts';
import { type GovernedTable, policyOfTable } from '../../policies/decide.ts';
import type { LakeDeps } from '../erasure/contract.ts';
import { isLink, parseTarget } from '../erasure/subjects.ts';
import { inLinkOrder, type LinkGraph, linkGraph, ownSubjects } from './graph.ts';
import { type Route, routesOfTable } from './retention-routes.ts';

/** By table: the unreadable table that says whose its rows are (`owner`), or whose period or holds may keep them (`keeper`). */
export type AwaitedTables = ReadonlyMap<string, { readonly owner?: string; readonly keeper?: string }>;

const tablesOn = (routes: readonly Route[]): string[] =>
  routes.flatMap(({ table, next }) => [table.name, ...tablesOn(next)]);

/** Adds the tables whose declarations can be read, although their files cannot. */
const withDamaged = async ({ lake, policies }: LakeDeps, graph: LinkGraph): Promise<LinkGraph> => {
  const damaged: GovernedTable[] = [];
  for (const name of damageOf(lake).keys()) {
    const table = await findTable(lake, name);
    if (table) damaged.push({ name, table, policy: await policyOfTable(lake, policies, table) });
  }
  return linkGraph(policies, [...graph.tables.values(), ...damaged]);
};

export const findAwaitedTables = async (
  deps: LakeDeps,
  graph: LinkGraph,
  unreadable: readonly UnreadableTable[],
): Promise<AwaitedTables> => {
  if (unreadable.length === 0) return new Map();

  const whole = await withDamaged(deps, graph);
  const isUnreadable = (table: string): boolean => unreadable.some(({ name }) => name === table);

  return new Map(
    graph.tables.values().map((governed) => {
      const targets = ownSubjects(governed)
        .filter(isLink)
        .map(({ target }) => target);
      const path = inLinkOrder(whole, targets).map((target) => parseTarget(target).table);
      const owner = path.find(isUnreadable);
      return [
        governed.name,
        { owner, keeper: owner ?? tablesOn(routesOfTable(whole, governed)).find(isUnreadable) },
      ];
    }),
  );
};
