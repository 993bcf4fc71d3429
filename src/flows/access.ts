import { archivedOrdersTable } from '../archive/archive.ts';
import {
  findReadableTable,
  type GovernedTable,
  hasMasks,
  isTableName,
  type Lake,
  mayRead,
  type Policies,
  policyOfTable,
  type Table,
} from '../lake/lake.ts';
import { silverTable } from '../pipelines/pipelines.ts';
import { hasScope, type Principal } from '../platform/http/auth.ts';
import { isForEveryArea } from '../platform/http/every-area.ts';
import type { FlowKind } from './schema.ts';

export type AccessDeps = { readonly lake: Lake; readonly policies: Policies };

/** A data flow is identified by its kind, and by the subject of its runs. */
export type FlowKey = { readonly kind: FlowKind; readonly name: string };

/** Returns the lake table that a flow writes. */
export const tableOf = ({ kind, name }: FlowKey): string => {
  if (kind === 'pipeline') return silverTable(name);
  return kind === 'archive' ? archivedOrdersTable : name;
};

export const findTarget = async (lake: Lake, flow: FlowKey): Promise<Table | null> =>
  isTableName(tableOf(flow)) ? findReadableTable(lake, tableOf(flow)) : null;

/**
 * Whether a token may see the flow of a table with this policy, and its runs. A run's counts cover the whole table, so
 * a token of some areas sees only the flows of tables whose every row it may read.
 */
export const maySeeFlowOf = (principal: Principal, policy: GovernedTable['policy'] | undefined): boolean =>
  isForEveryArea(principal) ||
  (policy !== undefined && mayRead(policy, principal) && policy.area === undefined);

export const maySee = async (
  { lake, policies }: AccessDeps,
  principal: Principal,
  flow: FlowKey,
): Promise<boolean> => {
  if (isForEveryArea(principal)) return true;

  const table = await findTarget(lake, flow);
  return table !== null && maySeeFlowOf(principal, await policyOfTable(lake, policies, table));
};

/** Whether SQL would show a token all rows and columns of a table, unmasked. */
export const mayReadWhole = async (
  { lake, policies }: AccessDeps,
  principal: Principal,
  table: Table,
): Promise<boolean> => {
  const policy = await policyOfTable(lake, policies, table);
  const isFiltered = policy.area !== undefined && !isForEveryArea(principal);
  return hasScope(principal, 'lake:read') && mayRead(policy, principal) && !hasMasks(policy) && !isFiltered;
};
