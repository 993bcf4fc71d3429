import { setTimeout as sleep } from 'node:timers/promises';
import type { Config } from '../../platform/config.ts';
import { collectedGauge } from '../../platform/postgres/collected-gauge.ts';
import type { GaugeDeps } from '../../platform/postgres/queried-gauge.ts';
import { registerOverdueMetric } from './overdue.ts';
import { type BackupSummary, readBackupSummary } from './summary.ts';

/** How long the backup summary is cached. Building it lists the backup bucket, which is slow and costs money. */
const refreshMs = 60_000;

/** How long a metrics scrape waits for the backup store to be listed. A slower listing is used by later scrapes. */
const scrapeWaitMs = 2_000;

const secondsSince = (at: string | undefined): number | null =>
  at === undefined ? null : (Date.now() - Date.parse(at)) / 1_000;

/** Each gauge's `value` is null if there is no such backup or drill, and undefined if that is unknown. */
const gauges: { name: string; help: string; value: (summary: BackupSummary) => number | null | undefined }[] =
  [
    {
      name: 'lastro_backup_store_up',
      help: '1 if this process can list the backups, otherwise 0.',
      value: ({ problem }) => Number(problem === null),
    },
    {
      name: 'lastro_backup_restorable_from_timestamp_seconds',
      help: 'Start of the latest period to which the database can be restored, as Unix time.',
      value: ({ problem, restorable }) =>
        problem ? undefined : restorable && Date.parse(restorable.from) / 1_000,
    },
    {
      name: 'lastro_backup_restorable_to_timestamp_seconds',
      help: 'End of the latest period to which the database can be restored, as Unix time.',
      value: ({ problem, restorable }) =>
        problem ? undefined : restorable && Date.parse(restorable.to) / 1_000,
    },
    {
      name: 'lastro_drill_age_seconds',
      help: 'Time since the last restore drill.',
      value: ({ lastDrill }) => secondsSince(lastDrill?.at),
    },
    {
      name: 'lastro_drill_passed',
      help: '1 if the last restore drill passed, otherwise 0.',
      value: ({ lastDrill }) => lastDrill && Number(lastDrill.passed),
    },
  ];

/** Registers the metrics of the backup summary. Returns a function that gives the summary, at most a minute old. */
export const watchBackups = (
  deps: GaugeDeps & { readonly config: Config },
): (() => Promise<BackupSummary>) => {
  let cached: { at: number; summary: Promise<BackupSummary> } | undefined;
  let latest: BackupSummary | undefined;
  let lastListed: BackupSummary | undefined;
  const gapStarts = new Map<string, string>();

  const read = async (): Promise<BackupSummary> => {
    if (!cached || performance.now() - cached.at > refreshMs)
      cached = { at: performance.now(), summary: readBackupSummary(deps.config, deps.db, gapStarts) };

    try {
      latest = await cached.summary;
      if (latest.problem === null) lastListed = latest;
      return latest;
    } catch (error) {
      cached = undefined;
      throw error;
    }
  };

  const readForScrape = (): Promise<BackupSummary | undefined> =>
    Promise.race([read(), sleep(scrapeWaitMs, latest, { ref: false })]);

  // If the store or the database fails, report the age of the last backup seen, so that alerts on that age still fire.
  collectedGauge(
    deps,
    { name: 'lastro_backup_age_seconds', help: 'Age of the newest base backup of this database.' },
    async () => {
      await readForScrape().catch(() => {});
      return lastListed && [{ value: secondsSince(lastListed.newestBackup?.finishedAt) }];
    },
  );

  collectedGauge(
    deps,
    {
      name: 'lastro_backup_gap_seconds',
      help: 'Length of a period in the recovery window that cannot be restored.',
      labelNames: ['from', 'to'],
    },
    async () => {
      const summary = await readForScrape();
      if (summary?.problem !== null) return undefined;
      return summary.gaps.map((gap) => ({
        labels: gap,
        value: (Date.parse(gap.to) - Date.parse(gap.from)) / 1_000,
      }));
    },
  );
  registerOverdueMetric(deps);

  for (const { value, ...gauge } of gauges)
    collectedGauge(deps, gauge, async () => {
      const summary = await readForScrape();
      const found = summary && value(summary);
      return found === undefined ? undefined : [{ value: found }];
    });
  return read;
};
