// Checks that the database and the object store can be used.

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { Config } from '../../platform/config.ts';
import { ExpectedError } from '../../platform/errors.ts';
import { isReplica } from '../../platform/postgres/connection.ts';
import { findEmbeddedPostgres } from '../../platform/postgres/embedded.ts';
import { checkRightsToInstall, checkServer } from '../../platform/postgres/requirements.ts';
import { openConfiguredStore } from '../../platform/store/configured-store.ts';
import { openInspectionPool } from '../../recovery/recovery.ts';
import { describeError, type Finding, fail, ok } from './finding.ts';
import { checkReplica } from './replica-check.ts';

export const embeddedStopped = ok('embedded, not running (`lastro up` or a command starts it)');

export const checkDatabase = async (config: Config): Promise<Finding> => {
  const url = config.DATABASE_URL ?? (await findEmbeddedPostgres(config.LASTRO_HOME));
  if (url === undefined) return embeddedStopped;

  const pool = openInspectionPool(config, { url, max: 2, name: 'lastro doctor' });
  try {
    await checkServer(pool);
    if (config.MIGRATE_AT_START) await checkRightsToInstall(pool);

    const { rows } = await pool.query<{ server_version: string }>('SHOW server_version');
    const where = config.DATABASE_URL ? new URL(url).host : 'embedded, running';
    const found = `${where}, PostgreSQL ${rows[0]?.server_version}`;
    return (await isReplica(pool)) ? await checkReplica(pool, config.AWS_REGION, found) : ok(found);
  } catch (error) {
    if (error instanceof ExpectedError) {
      return fail(error.message, 'Lastro will not start until this is fixed.');
    }
    return fail(
      describeError(error),
      'Check DATABASE_URL, the network and the role; see docs/runbooks/database-away.md.',
    );
  } finally {
    await pool.end();
  }
};

export const checkObjectStore = async (config: Config): Promise<Finding> => {
  // Do not create LASTRO_HOME here, because its absence is how a first start is recognised.
  if (!config.OBJECT_STORE && !existsSync(config.LASTRO_HOME)) {
    return ok(`${join(config.LASTRO_HOME, 'store')} (created at the first start)`);
  }

  const { store, close } = await openConfiguredStore(config);
  const key = `.doctor/${process.pid}`;
  try {
    await store.put(key, 'probe');
    await store.remove(key);
    return ok(`${store.url} is writable`);
  } catch (error) {
    const found = `${store.url}: ${describeError(error)}`;
    return fail(
      found,
      'Check OBJECT_STORE, the credentials and write permissions; see docs/runbooks/store-fails.md.',
    );
  } finally {
    await close();
  }
};
