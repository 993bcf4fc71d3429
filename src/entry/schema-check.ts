import { existsSync } from 'node:fs';
import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import type { Config } from '../platform/config.ts';
import { startEmbeddedPostgres } from '../platform/postgres/embedded.ts';
import { readApplied, schemaStatus } from '../platform/postgres/migrations.ts';
import type { Db } from '../platform/postgres/pool.ts';
import { isFirstRelease } from '../platform/postgres/upgrade/first-release.ts';
import { copiesFolder } from '../platform/postgres/upgrade/upgrade.ts';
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

/** Checks the schema without changing it. An embedded server that is not running is started for the check. */
export const checkSchemaVersion = async (config: Config): Promise<Finding> => {
  const { LASTRO_HOME: home, DATABASE_URL: url } = config;
  if (url === undefined && !existsSync(join(home, 'postgres/data')))
    return { status: 'ok', found: 'no embedded database yet' };
  const server = url === undefined ? await startEmbeddedPostgres({ home }) : { url, stop: async () => {} };
  const pool = openInspectionPool(config, { url: server.url, max: 1, name: 'lastro doctor' });
  try {
    const finding = await schemaFinding(config, pool);
    const copies = await readdir(copiesFolder(home)).catch(() => []);
    if (finding.status !== 'ok' || copies.length === 0) return finding;
    return {
      status: 'warn',
      found: `${finding.found}; ${copiesFolder(home)} holds a copy from before the upgrade`,
      advice:
        'Delete the folder once you no longer need to roll back: erasure and retention do not reach it.',
    };
  } finally {
    await pool.end();
    await server.stop();
  }
};
