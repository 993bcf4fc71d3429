import { declaredReaders } from '../iceberg/governance.ts';
import type { Policies } from '../iceberg/policy-schema.ts';
import type { Lake } from '../iceberg/table.ts';
import { findTable } from '../iceberg/tables.ts';
import { type GovernedTable, governedTables, policyOfTable } from './decide.ts';
import { entriesOf } from './policies.ts';
import { hasMasks, ownPolicy, restrictsRows } from './table-policy.ts';

/** Whether a model that reads these tables may inherit a mask or a row filter. */
export const isAnyProtected = async (
  lake: Lake,
  policies: Policies,
  names: readonly string[],
): Promise<boolean> => {
  for (const name of names) {
    const table = await findTable(lake, name);
    const policy = table && (await policyOfTable(lake, policies, table));
    if (policy && (hasMasks(policy) || restrictsRows(policy))) return true;
  }
  return false;
};

/**
 * Whether a downgrade to release 0.3.0 would show the table without its masks or row filter. That release
 * applies only a table's most specific policy entry, and treats an entry without `readers` as readable by
 * everyone.
 */
const isExposed = (policies: Policies, { name, table, policy }: GovernedTable): boolean => {
  const { properties } = table.metadata;
  const [entryName, entry] = entriesOf(policies, name)[0] ?? [];
  const isForAdministrators = policies.builtIn
    ? entry?.readers === 'admin' || (entryName !== name && declaredReaders(properties) === 'admin')
    : ownPolicy(policies, name, properties).readers === 'admin';
  if (isForAdministrators) return false;
  const listed = new Map(
    Object.entries(entry?.personal ?? {}).map(([column, shown]) => [column.toLowerCase(), shown]),
  );
  const losesMask = [...policy.personal].some(
    ([column, { shown }]) => shown !== 'clear' && listed.get(column) !== shown,
  );
  return losesMask || policy.area !== entry?.area || (policy.closed ?? policy.onlyArea) !== undefined;
};

/**
 * Returns the tables that release 0.3.0 would show to non-administrators without their masks or row filter.
 */
export const exposedByRollback = async (lake: Lake, policies: Policies): Promise<string[]> =>
  (await governedTables(lake, policies, 'all'))
    .filter((table) => isExposed(policies, table))
    .map(({ name }) => name);
