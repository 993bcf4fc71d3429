import { existsSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { z } from 'zod';
import { withOpened } from '../../platform/cli/context.ts';
import { unlessAborted } from '../../platform/concurrency.ts';
import type { Config } from '../../platform/config.ts';
import { parseLsn } from '../../platform/postgres/lsn.ts';
import type { Db } from '../../platform/postgres/pool.ts';
import { configuredStoreUrl, withoutCredentials } from '../../platform/store/configured-store.ts';
import type { Store } from '../../platform/store/store.ts';
import { codeOf, messageOf } from '../../shared/errors.ts';
import { openBackupStore } from '../backup-store.ts';
import { listBaseBackups } from '../base-backup.ts';
import { drillResultSchema, readLastDrill } from '../drill/results.ts';
import { coveredPart, type Period, readCoverage } from '../files/coverage.ts';
import { type BackupChain, findChain, unbrokenSegmentsAfter } from '../restore-plan.ts';
import { identifyServer } from '../server.ts';
import { systemsOf } from '../systems.ts';
import { findGaps, type GapSearch } from './gaps.ts';

const instant = z.string().describe('RFC 3339, UTC.');

export const backupSummarySchema = z.object({
  checkedAt: instant,
  store: z.string(),
  problem: z
    .string()
    .nullable()
    .describe('Why the backups could not be listed. They are unknown in that case.'),
  newestBackup: z.object({ id: z.string(), finishedAt: instant, bytes: z.number() }).nullable(),
  restorable: z
    .object({ from: instant, to: instant })
    .nullable()
    .describe(
      'The latest period without a gap, by the names and times of the stored files. Their content is not read.',
    ),
  gaps: z
    .array(z.object({ from: instant, to: instant }))
    .describe('The periods in the recovery window that cannot be restored, because their WAL is missing.'),
  lastDrill: drillResultSchema.nullable(),
  otherSystems: z
    .array(z.object({ system: z.string(), version: z.string(), backups: z.number(), newestAt: instant }))
    .describe(
      'Backups of other databases in the store, such as those from before a major upgrade of PostgreSQL.',
    ),
});

/** The state of the backups, as `lastro status`, `lastro doctor`, the portal and the metrics show it. */
export type BackupSummary = z.output<typeof backupSummarySchema>;

type Listed = Pick<BackupSummary, 'newestBackup' | 'restorable' | 'gaps' | 'otherSystems'> & {
  store?: string;
};

const nothing: Listed = { newestBackup: null, restorable: null, gaps: [], otherSystems: [] };

const listingSeconds = 15;

const restorableOf = (chain: BackupChain): Period[] => {
  const finishedAt = chain.backups.at(-1)?.finishedAt;
  if (finishedAt === undefined) return [];

  const newest = new Date(finishedAt);
  const oldest = chain.backups.find((backup) => !unbrokenSegmentsAfter(chain, backup).missing);
  if (!oldest) return [{ from: newest, to: newest }];

  // Without streamed WAL after it, a base backup restores only to the time at which it ended.
  const walEnd = chain.wal.ends.get(chain.timeline);
  const isStreamed = walEnd && chain.backups.every(({ startLsn }) => walEnd.lsn >= parseLsn(startLsn));
  if (!isStreamed) return [{ from: newest, to: newest }];

  return [{ from: new Date(oldest.finishedAt), to: new Date(Math.max(+walEnd.writtenAt, +newest)) }];
};

/** Lists the backups of the running database or, without one, of the database that was backed up last. */
const listBackups = async (store: Store, db: Db | undefined, search: GapSearch): Promise<Listed> => {
  const all = await listBaseBackups(store);
  if (all.length === 0) return { ...nothing, store: store.url };

  const running = db && (await identifyServer(db));
  const system = (running ?? all.at(-1))?.system;
  const otherSystems = systemsOf(all).filter((each) => each.system !== system);
  const newest = all.findLast((backup) => backup.system === system);
  if (!newest) return { ...nothing, store: store.url, otherSystems };

  const chain = await findChain({ store, system }, running);
  const { id, finishedAt, bytes } = chain.backups.at(-1) ?? newest;
  const coverage = await readCoverage(
    chain.archive,
    all.filter((backup) => backup.system === system),
  );
  const [period] = restorableOf(chain).flatMap((each) => coveredPart(each, chain.backups, coverage));
  const restorable = period ? { from: period.from.toISOString(), to: period.to.toISOString() } : null;
  const gaps = await findGaps(chain, search);
  return { store: store.url, newestBackup: { id, finishedAt, bytes }, restorable, gaps, otherSystems };
};

/** Lists the backup store and reads the last drill. An error of the store is returned as `problem`. */
export const readBackupSummary = async (
  config: Config,
  db: Db | undefined,
  gapStarts: GapSearch['starts'] = new Map(),
): Promise<BackupSummary> => {
  const url = config.BACKUP_STORE ?? configuredStoreUrl(config);
  const lastDrill = db ? await readLastDrill(db) : null;
  const store = withoutCredentials(url);
  const known = { checkedAt: new Date().toISOString(), store, problem: null, ...nothing, lastDrill };

  const timeout = AbortSignal.timeout(listingSeconds * 1_000);
  try {
    // Do not open a missing backup folder: that would create it, on the wrong disk if the backup disk is not mounted.
    if (url.startsWith('file:') && !existsSync(fileURLToPath(url))) return known;

    const search = { since: new Date(Date.now() - config.BACKUP_KEEP_DAYS * 86_400_000), starts: gapStarts };
    const listing = withOpened(openBackupStore(config), (opened) => listBackups(opened.store, db, search));
    return { ...known, ...(await unlessAborted(listing, timeout)) };
  } catch (error) {
    const problem = timeout.aborted
      ? `no answer within ${listingSeconds} s`
      : messageOf(error) || codeOf(error);
    return { ...known, problem };
  }
};
