import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Pool } from 'pg';
import { hasUnreadTable, openCurrentOrders } from '../../archive/archive.ts';
import {
  cacheSettings,
  formerAddresses,
  jdbcCatalog,
  openFileCache,
  openLake,
  openRemoteEngine,
} from '../../lake/lake.ts';
import { workFolder } from '../../platform/cli/temp-dir.ts';
import { openOnce } from '../../platform/concurrency.ts';
import type { Config } from '../../platform/config.ts';
import { ExpectedError } from '../../platform/errors.ts';
import type { Letterhead } from '../../platform/io/writers/pdf-frame.ts';
import { openJournal } from '../../platform/journal/journal.ts';
import type { Store } from '../../platform/store/store.ts';
import type { ReportMaker } from '../contract.ts';
import type { ReportLimits } from '../limits.ts';
import { mayRepeatReads, produceQueryReport } from '../queries/produce.ts';
import { produceReport } from './render.ts';
import { withReportRows } from './report-rows.ts';

export const reportLimits = (config: Config): ReportLimits => ({
  runningPerClient: config.REPORT_RUNNING_PER_CLIENT,
  openPerClient: config.REPORT_OPEN_PER_CLIENT,
  dailyPerClient: config.REPORT_DAILY_PER_CLIENT,
  retentionHours: config.REPORT_KEEP_HOURS,
  linkSeconds: config.REPORT_LINK_SECONDS,
  // An earlier file either lacks the orders in DynamoDB, or may have an outdated version of them.
  reuseSeconds: config.REPORT_CURRENT_ORDERS === 'dynamodb' ? 0 : config.REPORT_REUSE_SECONDS,
  maxSeconds: config.REPORT_MAX_SECONDS,
});

/**
 * Checks that the settings support REPORT_ENGINE.
 * @throws ExpectedError if they do not
 */
const checkEngine = ({ REPORT_ENGINE, TRINO_URL }: Config, store: Pick<Store, 'url'>): void => {
  if (REPORT_ENGINE === 'trino' && TRINO_URL === undefined)
    throw new ExpectedError('REPORT_ENGINE=trino needs TRINO_URL, for example https://trino.example:8443');
  if (REPORT_ENGINE === 'athena' && !store.url.startsWith('s3://'))
    throw new ExpectedError(
      `REPORT_ENGINE=athena needs an S3 object store (OBJECT_STORE=s3://…), found ${store.url}`,
    );
};

/**
 * Loads the bank's name and logo.
 * @throws ExpectedError if the logo cannot be read
 */
const openLetterhead = async ({ BANK_NAME: name, BANK_LOGO }: Config): Promise<Letterhead> => {
  if (BANK_LOGO === undefined) return { name };
  try {
    return { name, logo: await readFile(BANK_LOGO) };
  } catch (error) {
    throw new ExpectedError(`BANK_LOGO must be a readable PNG or JPEG file: ${error}`);
  }
};

/**
 * Returns an object that produces report files from the configured lake. The lake is opened lazily, for the
 * first report.
 * @throws ExpectedError if the settings are inconsistent
 */
export const openReportMaker = ({
  config,
  db,
  store: present,
}: {
  config: Config;
  db: Pool;
  store: Store;
}): ReportMaker => {
  checkEngine(config, present);
  const open = async () => {
    // After a copy or a move, the archive's files still name the store's former address.
    const store = { ...present, formerUrls: await formerAddresses(db, present.url) };
    const folder = await workFolder(config.LASTRO_HOME);
    const engine =
      config.REPORT_ENGINE === 'duckdb' ? null : await openRemoteEngine(config.REPORT_ENGINE, config);
    const lake = openLake({ store, catalog: jdbcCatalog({ db }), clock: () => new Date() });
    const archive = { pool: db, lake, journal: openJournal(config, db, store) };
    const current =
      config.REPORT_CURRENT_ORDERS === 'dynamodb' ? await openCurrentOrders(config, archive) : null;
    return {
      lake,
      files: await openFileCache({ ...cacheSettings(config), store, folder: join(folder, 'report-cache') }),
      desk: db,
      letterhead: await openLetterhead(config),
      engine: engine ?? undefined,
      currentOrders: current?.readWithVersions,
      hasDeskKeys: current?.hasDeskKeys,
      hasUnreadTable: () => hasUnreadTable(db, config),
      limits: {
        memoryLimit: config.SQL_MEMORY,
        maxTemporarySize: config.SQL_TEMPORARY,
        temporaryParent: folder,
      },
    };
  };
  const opened = openOnce(open);
  return {
    withRows: async (input, use) => withReportRows(await opened(), input, use),
    mayRepeat: (reader, reads) => mayRepeatReads({ config, db }, reader, reads),
    produce: async (input, options) => {
      if (input.request.query) return produceQueryReport({ config, db }, input, options);

      return produceReport(await opened(), input, options);
    },
  };
};
