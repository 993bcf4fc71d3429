import type { Config } from '../../platform/config.ts';
import { filesNotLoaded } from '../installation/loaded-files.ts';
import { connectedProcesses } from '../installation/running.ts';
import { type Finding, ok, warn } from './finding.ts';
import { checkStoredData } from './stored-data.ts';

/** Warns about firing critical alerts. A silence or an acknowledgement stops pages, but the problem remains. */
export const checkAlerts = (config: Config): Promise<Finding> =>
  checkStoredData(config, async (db) => {
    const { rows } = await db.query<{ name: string }>(
      `SELECT DISTINCT name FROM alerts WHERE state = 'firing' AND severity = 'critical' ORDER BY name`,
    );
    if (rows.length === 0) return ok('no critical alert is firing');

    return warn(
      `critical alerts are firing: ${rows.map(({ name }) => name).join(', ')}`,
      'Run `lastro alerts`, and follow their runbooks in docs/runbooks/.',
    );
  });

/** Warns if an API is running without a worker, or if a process has not loaded an edited file. */
export const checkProcesses = (config: Config): Promise<Finding> =>
  checkStoredData(config, async (db) => {
    const { api, worker } = await connectedProcesses(db);
    if (api > 0 && worker === 0) {
      return warn(
        'an API is running without a worker, so orders are accepted but not decided',
        'Start `lastro worker`; see docs/runbooks/worker-gone.md.',
      );
    }

    const edited = await filesNotLoaded(db, config);
    return edited.length === 0
      ? ok(`${api} API, ${worker} worker connected`)
      : warn(
          `a running API or worker has other ${edited.join(' and ')} than those checked here`,
          'Restart every process, so that it loads the edited files.',
        );
  });
