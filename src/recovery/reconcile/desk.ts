import { replayEndedSilences } from '../../alerts/alerts.ts';
import { type Lake, narrowUndoneReaders, replayEndedAccess, replayProtections } from '../../lake/lake.ts';
import { replayMandates } from '../../mandates/mandates.ts';
import { replayModels } from '../../models/models.ts';
import { type LifecycleDeps, replayOrders } from '../../orders/orders.ts';
import { endRestoredSessions } from '../../platform/http/session/store.ts';
import { skipLostEpochs } from '../../platform/journal/epochs.ts';
import { type Journal, readingSecrets } from '../../platform/journal/journal.ts';
import { type Backlog, bodiesOf } from '../../platform/journal/replay.ts';
import { replayRotations } from '../../platform/journal/secrets.ts';
import type { Undone } from '../../platform/journal/undone.ts';
import type { Db } from '../../platform/postgres/pool.ts';
import { personIdsFromKeys } from '../../platform/privacy/person-ids.ts';
import { replayDroppedMail } from '../../privacy/privacy.ts';
import { replayPublications } from '../../publish/publish.ts';
import { replayUnshared } from '../../queries/queries.ts';
import { replayDeletedSchedules } from '../../reports/reports.ts';
import { replayTableChanges } from '../../tables/tables.ts';

export type DeskReplayDeps = LifecycleDeps & { readonly journal: Journal };

/**
 * Reapplies the revocations and restrictions that a restore undid, and returns them with the operations that
 * were lost. It writes only to the database and is idempotent, so a process that detects a restore runs it
 * before serving requests.
 */
export const replayDesk = async (
  { journal, ...rest }: DeskReplayDeps,
  backlog: Backlog,
): Promise<Undone[]> => {
  // The epoch comes first, so that consumers see the messages that the replay sends.
  const lostEpochs = bodiesOf(backlog, 'desk.epoch').map(({ epoca }) => Number(epoca));
  await skipLostEpochs(journal.db, lostEpochs);

  const deps = { ...rest, db: journal.db, store: journal.store };
  const rotations = await replayRotations(journal, backlog);
  // Loading the keys for person ids throws if PERSON_ID_KEY has been replaced, or belongs to another
  // installation.
  const idOf = personIdsFromKeys(await journal.secret(), await readingSecrets(journal));
  await endRestoredSessions(journal.db);
  await replayDeletedSchedules(journal.db, backlog);
  await replayDroppedMail(journal.db, backlog);
  await replayUnshared(journal.db, backlog);
  await replayPublications(journal.db, backlog);
  await replayProtections(journal.db, backlog);
  await replayEndedSilences(journal.db, backlog);
  return [
    ...rotations,
    ...(await replayEndedAccess(journal.db, backlog)),
    ...(await replayMandates(journal, backlog)),
    ...(await replayOrders({ ...deps, idOf }, backlog)),
    ...(await replayTableChanges(journal.db, backlog)),
    ...(await replayModels(deps, backlog)),
  ];
};

/**
 * Reapplies the restrictions on who may read lake tables, if a restore undid them and the database awaits
 * reconciliation. Idempotent.
 */
export const narrowReaders = async (
  { db, lake }: { db: Db; lake: Lake },
  except?: string,
): Promise<Undone[]> => {
  const { rows } = await db.query<{ since: Date; until: Date }>(
    `SELECT coalesce((SELECT max(created_at) FROM journal_segments), created_at) AS since, behind_since AS until
     FROM recovery_state WHERE behind_since IS NOT NULL`,
  );
  return rows[0] ? narrowUndoneReaders(lake, rows[0], except) : [];
};
