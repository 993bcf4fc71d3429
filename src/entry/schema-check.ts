import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { Config } from '../platform/config.ts';
import { startEmbeddedPostgres } from '../platform/postgres/embedded.ts';
import { readApplied, schemaStatus } from '../platform/postgres/migrations.ts';
import type { Db } from '../platform/postgres/pool.ts';
import { listCopies } from '../platform/postgres/upgrade/copies.ts';
import { isFirstRelease } from '../platform/postgres/upgrade/first-release.ts';
import { openInspectionPool } from '../recovery/recovery.ts';
import { plainCount } from '../shared/wording/counted.ts';
import { orderRetention } from './order-retention.ts';

type Finding = { status: 'ok' | 'warn' | 'fail'; found: string; advice?: string };

const guide = 'docs/operations/upgrading.md';

/** Reports whether this release can use the database's schema as it is. */
export const schemaFinding = async (config: Config, db: Db): Promise<Finding> => {
  const isEmbedded = config.DATABASE_URL === undefined;
  const applied = await readApplied(db);
  const status = await schemaStatus(db);
  const unusable = status.find(({ state }) => state === 'altered' || state === 'too new');
  if (unusable)
    return {
      status: 'fail',
      found: `this version cannot open it: migration ${unusable.name} is ${unusable.state}`,
      advice: `Use the version of lastro that last opened it; see ${guide}.`,
    };
  const missing = status.filter(({ state }) => state === 'missing').length;
  if (missing > 0) {
    const isOld = isFirstRelease(applied);
    const isAutomatic = config.MIGRATE_AT_START && (isEmbedded || !isOld);
    return {
      status: isAutomatic ? 'warn' : 'fail',
      found: isOld
        ? 'created by lastro 0.1.0, needs an upgrade'
        : `${plainCount(missing, 'migration')} to apply`,
      advice: `${isAutomatic ? 'The next start upgrades it' : 'Run `lastro schema upgrade`'}; see ${guide}.`,
    };
  }
  const keepsOrders = (await orderRetention(config, db)) === 'evidence';
  return {
    status: 'ok',
    found: keepsOrders ? 'up to date; as in 0.1.0: ORDER_RETENTION=evidence' : 'up to date',
  };
};

/** Adds the copies from before an upgrade to a finding. Warns if one has outlived the recovery window. */
const withCopies = async (config: Config, finding: Finding): Promise<Finding> => {
  const copies = await listCopies(config);

  const overdue = copies.find(({ expiresAt }) => expiresAt < new Date());
  if (overdue) {
    return {
      status: 'warn',
      found: `${finding.found}; ${overdue.folder} is older than BACKUP_KEEP_DAYS`,
      advice: 'Start Lastro, which deletes that copy of the database, or delete the folder.',
    };
  }

  const kept = copies.map(({ folder, expiresAt }) => `${folder} is kept until ${expiresAt.toISOString()}`);
  return { ...finding, found: [finding.found, ...kept].join('; ') };
};

/** Checks the schema without changing it. An embedded server that is not running is started for the check. */
export const checkSchemaVersion = async (config: Config): Promise<Finding> => {
  const { LASTRO_HOME: home, DATABASE_URL: url } = config;
  if (url === undefined && !existsSync(join(home, 'postgres/data')))
    return { status: 'ok', found: 'no embedded database yet' };
  const server = url === undefined ? await startEmbeddedPostgres({ home }) : { url, stop: async () => {} };
  const pool = openInspectionPool(config, { url: server.url, max: 1, name: 'lastro doctor' });
  try {
    const finding = await schemaFinding(config, pool);
    return finding.status === 'ok' ? await withCopies(config, finding) : finding;
  } finally {
    await pool.end();
    await server.stop();
  }
};
