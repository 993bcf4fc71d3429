import { declaredConsolidations, storedConsolidations } from '../../consolidate/consolidate.ts';
import type { Config } from '../../platform/config.ts';
import { messageOf } from '../../shared/errors.ts';
import { dataSecrets, requireDataSecrets } from '../worker/data-secrets.ts';
import { type Finding, fail, ok, warn } from './finding.ts';
import { checkSecrets } from './secret-check.ts';
import { checkStoredData } from './stored-data.ts';

export const checkDataSecrets = async (config: Config): Promise<Finding> => {
  try {
    await requireDataSecrets(config);
  } catch (error) {
    return fail(messageOf(error), 'No data worker can start until this is fixed.');
  }
  return checkSecrets(config, [...(await dataSecrets(config)).keys()]);
};

/** Warns if commands have been writing tables for over a week, and nothing has maintained them in that time. */
export const checkMaintenance = (config: Config): Promise<Finding> =>
  checkStoredData(config, async (db) => {
    const overdue = await db.query(
      `SELECT WHERE now() - interval '8 days' > coalesce(
         (SELECT max(started_at) FROM runs WHERE kind = 'maintenance' AND subject = 'files' AND state = 'done'),
         (SELECT started_at FROM runs ORDER BY seq LIMIT 1))`,
    );
    if (overdue.rowCount === 0) return ok('not overdue');

    return warn(
      'the tables have not been maintained for over a week',
      'Schedule `lastro worker --role data --once`; see docs/operations/own-scheduler.md.',
    );
  });

/** Warns of stored schedules that `consolidations.yml` hides, since they apply again when its entry is removed. */
export const checkHiddenSchedules = (config: Config): Promise<Finding> =>
  checkStoredData(config, async (db) => {
    const declared = declaredConsolidations(config).map(({ input }) => input.table);
    const stored = (await storedConsolidations(db)).map(({ input }) => input.table);
    const hidden = stored.filter((table) => declared.includes(table));
    if (hidden.length === 0) return ok('no table has two schedules');

    return warn(
      `consolidations.yml wins over the stored schedule of ${hidden.join(', ')}`,
      'That schedule applies again if the entry is removed. To end it, run `lastro schedules remove consolidate NAME`.',
    );
  });
