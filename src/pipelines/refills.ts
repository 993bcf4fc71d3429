/** `lastro pipeline run --refill` is a request that stays open until a run has fetched without a failure. */

import type { Pool } from 'pg';
import { letIn } from '../platform/ledger/kept-out.ts';
import * as ledger from '../platform/ledger/ledger.ts';
import { allIntervals } from '../platform/ledger/queries.ts';
import { type Db, transaction } from '../platform/postgres/pool.ts';
import type { Pipeline } from './definition/declaration.ts';
import { type CadenceName, cadencesOf } from './definition/windows.ts';

/** Opens the request, and plans every hole at once, so that those after a failed window stay due too. */
export const requestRefill = (
  pool: Pool,
  pipeline: Pipeline,
  cadence: CadenceName | undefined,
): Promise<void> =>
  transaction(pool, async (tx) => {
    await tx.query(
      `INSERT INTO pipeline_refills (pipeline) VALUES ($1) ON CONFLICT (pipeline) DO UPDATE SET request_id = DEFAULT`,
      [pipeline.name],
    );
    await letIn(tx, { pipeline: pipeline.name, source: cadence });

    for (const source of cadence ? [cadence] : cadencesOf(pipeline).map(({ name }) => name)) {
      const holes = allIntervals(tx, { pipeline: pipeline.name, source, states: ['hole'] });
      for (const { id } of await Array.fromAsync(holes)) {
        await ledger.refill(tx, { id });
      }
    }
  });

/** Returns the id of a pipeline's open request, if it has one. */
export const openRefill = async (db: Db, { name }: Pipeline): Promise<string | undefined> => {
  const { rows } = await db.query<{ id: string }>(
    'SELECT request_id AS id FROM pipeline_refills WHERE pipeline = $1',
    [name],
  );
  return rows[0]?.id;
};

export const closeRefill = async (db: Db, requestId: string): Promise<void> => {
  await db.query('DELETE FROM pipeline_refills WHERE request_id = $1', [requestId]);
};
