import type { Db } from '../postgres/pool.ts';
import { type GaugeDeps, queriedGauge } from '../postgres/queried-gauge.ts';
import type { workerRoles } from '../settings/process.ts';

/** A worker without a role has both. */
export type WorkerRole = (typeof workerRoles)[number];

/** Whose concern a queue or an alert rule is. */
export type Role = WorkerRole | 'any';

/** The `service` of a data worker's logs and metrics. That of other workers is `worker`. */
export const dataService = 'data-worker';

/**
 * `desk`: an API or a worker that takes orders has run. `data`: a permanent data worker has run. `pipeline-folder`: the
 * workers' folder of pipelines has files.
 */
export type InstallationPart = WorkerRole | 'pipeline-folder';

export const recordPart = async (db: Db, part: InstallationPart): Promise<void> => {
  await db.query('INSERT INTO installation_parts VALUES ($1) ON CONFLICT DO NOTHING', [part]);
};

export const forgetPart = async (db: Db, part: InstallationPart): Promise<void> => {
  await db.query('DELETE FROM installation_parts WHERE part = $1', [part]);
};

export const hasPart = async (db: Db, part: InstallationPart): Promise<boolean> =>
  (await db.query('SELECT FROM installation_parts WHERE part = $1', [part])).rowCount === 1;

export const watchRoles = (deps: GaugeDeps): void =>
  queriedGauge(
    deps,
    {
      name: 'lastro_role_used',
      help: '1 if the desk, or a permanent data worker, has ever run on this database.',
      labelNames: ['role'],
    },
    `SELECT role, (role IN (SELECT part FROM installation_parts))::int AS value FROM unnest(ARRAY['desk', 'data']) role`,
  );
