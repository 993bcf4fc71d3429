import {
  commit,
  dropTable,
  findTable,
  type HeldCopy,
  type Lake,
  modelsReading,
  ownerProperty,
  purgeDroppedTable,
  type Table,
} from '../../lake/lake.ts';
import { ExpectedError } from '../../platform/cli/errors.ts';
import type { LoadDeps } from '../request.ts';
import { quarantineOf, quarantineOwner } from '../writing/quarantine.ts';
import { withLoadedTable } from './owned-table.ts';

export type Dropped = {
  /** The table, and its quarantine if it has one. */
  readonly tables: readonly string[];
  /** The time until which the files are kept for a restore. Null if there is no recovery window. */
  readonly filesKeptUntil: string | null;
  /** The rows that stay under a legal hold. */
  readonly held: readonly HeldCopy[];
};

/**
 * Drops a table that loads created, with its quarantine and its list of files. Its files are deleted once the recovery
 * window has passed, because a restored catalog may refer to them.
 * @throws ExpectedError if it has another owner, a SQL model reads it, or `confirmed` is not set
 */
export const dropLoadedTable = (
  deps: LoadDeps,
  request: { table: string; confirmed?: boolean; signal?: AbortSignal },
): Promise<Dropped> =>
  withLoadedTable(deps, { ...request, action: 'drop' }, async (table, fence) => {
    const { lake, pool } = deps;
    const models = await modelsReading(pool, request.table);
    if (models.length > 0)
      throw new ExpectedError(
        `the SQL models ${models.join(', ')} read ${request.table}; change or remove them first`,
        1,
      );
    const quarantine = await findTable(lake, quarantineOf(request.table));
    const hasQuarantine = quarantine?.metadata.properties[ownerProperty] === quarantineOwner;
    const tables = [request.table, ...(hasQuarantine ? [quarantineOf(request.table)] : [])];
    if (!request.confirmed)
      throw new ExpectedError(
        `this drops ${tables.join(' and ')} with all rows and snapshots; pass --yes to confirm`,
      );

    const held: HeldCopy[] = [];
    for (const name of tables) held.push(...((await lake.holds?.keep(name, { isDropped: true })) ?? []));

    const { recovery } = lake;
    const dropped = await commit(deps, { fence }, [], async (tx) => {
      const gone: Table[] = [];
      for (const name of tables) gone.push(await dropTable(lake, name, { tx }));
      await tx.query('DELETE FROM loaded_files WHERE table_uuid = $1', [table.metadata['table-uuid']]);
      // Schedule the table's files for deletion in the same transaction, so that a killed process cannot
      // leave orphaned files.
      const catalog: Lake['catalog'] = { ...lake.catalog, load: (name) => lake.catalog.load(name, tx) };
      if (recovery)
        for (const one of gone)
          await purgeDroppedTable({ ...lake, catalog, recovery: { ...recovery, db: tx } }, one);
      return gone;
    });
    if (!recovery) for (const one of dropped) await purgeDroppedTable(lake, one);
    return {
      tables,
      held,
      filesKeptUntil: recovery ? new Date(lake.clock().getTime() + recovery.windowMs).toISOString() : null,
    };
  });
