import type { Pool } from 'pg';
import {
  builtHashes,
  completeLineage,
  findTable,
  hasLineage,
  isRedefined,
  type Lake,
  markModel,
  transformOwner,
} from '../lake/lake.ts';
import { openDuckDb } from '../platform/duckdb/session.ts';
import { runLeaseFor } from '../platform/jobs/run-lease.ts';
import { LeaseHeldError, withLease } from '../platform/ledger/leases.ts';
import type { Gold, Pipeline } from './definition/declaration.ts';
import { goldHash } from './definition/fingerprints.ts';
import { goldTable } from './gold/gold.ts';
import { describeEarlierSource } from './schema/silver-tables.ts';

type Deps = { readonly lake: Lake; readonly pool: Pool };

/**
 * Records on the pipelines' tables what an earlier release did not, so that they need no run after an upgrade: the
 * origin of silver's columns, for erasure, and gold's lineage, for access policies. No rows are read or written.
 */
export const completeEarlierTables = async (deps: Deps, pipelines: readonly Pipeline[]): Promise<void> => {
  for (const pipeline of pipelines) await describeEarlierSource(deps.lake, pipeline);

  for (const gold of pipelines.flatMap((pipeline) => pipeline.gold ?? [])) {
    const table = await findTable(deps.lake, goldTable(gold.name));
    if (!table || hasLineage(table)) continue;

    const lease = runLeaseFor({ pool: deps.pool }, transformOwner, goldTable(gold.name));
    await withLease(lease, () => traceGold(deps, gold)).catch((error: unknown) => {
      // The build that holds the lease records the lineage.
      if (!(error instanceof LeaseHeldError)) throw error;
    });
  }
};

/** Traces a gold table's SQL. If that may not describe the stored rows, a worker rebuilds the table instead. */
const traceGold = async ({ lake, pool }: Deps, gold: Gold): Promise<void> => {
  const table = goldTable(gold.name);
  const built = (await builtHashes(pool, [table])).get(table);

  await using session = await openDuckDb({ threads: 1 });
  const isTraced =
    built !== undefined &&
    !isRedefined({ hash: goldHash(gold) }, built) &&
    (await completeLineage({ lake, connection: session.connection }, { table, sql: gold.sql }));
  if (!isTraced) await markModel(pool, table);
};
