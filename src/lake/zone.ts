/** The installation's time zone, which applies wherever none is named. */
import type { Config } from '../platform/config.ts';
import type { Db } from '../platform/postgres/pool.ts';
import { brazilZone } from '../shared/brazil-time.ts';
import type { InstallationZone, Lake } from './iceberg/table.ts';

export const installationZone = ({ LASTRO_ZONE: stated }: Pick<Config, 'LASTRO_ZONE'>): InstallationZone => ({
  name: stated ?? brazilZone,
  isStated: stated !== undefined,
});

/** Returns those of these tables that a release without such a zone created. It cut their days in UTC. */
export const tablesBeforeZone = async (db: Db, tables: readonly string[]): Promise<string[]> => {
  const { rows } = await db.query<{ table_name: string }>(
    'SELECT table_name FROM tables_before_zone WHERE table_name = ANY ($1)',
    [tables],
  );
  return rows.map((row) => row.table_name);
};

/** Returns the zone of the times without an offset in a table's files. An older table goes on as it began. */
export const zoneOfNewTimes = async (
  { lake, pool }: { lake: Lake; pool: Db },
  table: string,
): Promise<string> =>
  (await tablesBeforeZone(pool, [table])).length > 0 ? 'UTC' : (lake.zone?.name ?? 'UTC');

/** What the operator must decide after an upgrade, as the end of a sentence. */
export const zoneChoice = `LASTRO_ZONE to be set: to UTC to keep the days as they are, or to ${brazilZone}`;
