import { findTable, ownerProperty, requireTransactions, type Table } from '../../lake/lake.ts';
import { ExpectedError } from '../../platform/errors.ts';
import { runLeaseFor } from '../../platform/jobs/run-lease.ts';
import { type Fence, withLease } from '../../platform/ledger/leases.ts';
import { loadKind } from '../journal.ts';
import type { LoadDeps } from '../request.ts';

/** @throws ExpectedError unless the table exists and `lastro load` created it. */
export const requireLoadedTable = async ({ lake }: LoadDeps, name: string): Promise<Table> => {
  const table = await findTable(lake, name);
  if (!table) throw new ExpectedError(`table ${name} not found; see \`lastro tables\``, 1);
  const owner = table.metadata.properties[ownerProperty];
  if (owner === loadKind) return table;
  throw new ExpectedError(
    `${name} belongs to ${owner ?? 'Lastro itself or another engine'}; this command applies only to tables that \`lastro load\` created`,
    1,
  );
};

/**
 * Runs `work` on a loaded table under its lease, which blocks concurrent loads.
 * @throws LeaseHeldError, or the errors of `requireLoadedTable`
 */
export const withLoadedTable = <Result>(
  deps: LoadDeps,
  { table, action, signal }: { table: string; action: string; signal?: AbortSignal },
  work: (table: Table, fence: Fence) => Promise<Result>,
): Promise<Result> => {
  requireTransactions(deps.lake, `lastro table ${action}`);
  const lease = runLeaseFor({ pool: deps.pool, signal }, loadKind, table, action);
  return withLease(lease, async ({ fence }) => work(await requireLoadedTable(deps, table), fence));
};
