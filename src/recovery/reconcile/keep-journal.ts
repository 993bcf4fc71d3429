import { archivedOrdersTable } from '../../archive/archive.ts';
import { openConfiguredLake } from '../../lake/lake.ts';
import { withOpened } from '../../platform/cli/context.ts';
import type { Config } from '../../platform/config.ts';
import { recentEntryDays } from '../../platform/journal/expiry.ts';
import { type Journal, openJournal } from '../../platform/journal/journal.ts';
import { watchJournal } from '../../platform/journal/watch.ts';
import { readSubscribers } from '../../platform/messaging/area-webhooks.ts';
import { type GaugeDeps, queriedGauge } from '../../platform/postgres/queried-gauge.ts';
import { importJournalledErasures } from '../../platform/privacy/journalled-erasures.ts';
import type { DeskReplayDeps } from './desk.ts';

type ProcessParts = GaugeDeps & Pick<DeskReplayDeps, 'jobs' | 'clock'> & Pick<Journal, 'db' | 'store'>;

/**
 * Starts publishing and replaying the recovery journal in an API or worker process, and returns a function
 * that stops it.
 */
export const keepJournal = async (config: Config, parts: ProcessParts): Promise<() => Promise<void>> => {
  const { db, store, jobs, clock } = parts;
  const journal = openJournal(config, db, store);
  queriedGauge(
    parts,
    { name: 'lastro_mandates_unconfirmed', help: 'Mandate records whose last change a restore undid.' },
    'SELECT count(*)::int AS value FROM unconfirmed_mandates',
  );
  const { close } = await watchJournal(journal, {
    ...parts,
    keepDays: recentEntryDays(config.BACKUP_KEEP_DAYS),
    replay: async (backlog) => {
      // Imported only after a restore, because the replay loads nearly every feature.
      const { narrowReaders, replayDesk } = await import('./desk.ts');
      await replayDesk({ journal, jobs, clock, ...(await readSubscribers(config, db)) }, backlog);
      // Reapply the read restrictions on lake tables, except on the archived orders table. Only the
      // reconciliation that follows a restore may commit to that table, because it must first recover the
      // table's commits from after the restore point.
      await withOpened(openConfiguredLake({ config, pool: db, clock }), ({ lake }) =>
        narrowReaders({ db, lake }, archivedOrdersTable),
      );
    },
  });

  // A long journal must not delay the start.
  void importJournalledErasures(journal).catch((error: unknown) =>
    parts.log.warn(
      { err: error },
      'earlier erasures could not be read from the journal; run `lastro suppression`',
    ),
  );
  return close;
};
