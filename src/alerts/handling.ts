import type { Pool } from 'pg';
import { Problem } from '../platform/http/problem.ts';
import type { Jobs } from '../platform/jobs/jobs.ts';
import { type Tx, transaction } from '../platform/postgres/pool.ts';
import { recordAudit } from '../platform/security/audit.ts';
import { newId } from '../shared/ids.ts';
import { maskText } from '../shared/mask.ts';
import type { Alert, Silence } from './contract.ts';
import { endSilence, findAlerts, insertSilence, setAcknowledgement } from './store.ts';

/** Dependencies of operator actions on alerts. Each action is recorded in the audit trail. */
export type HandlingDeps = { readonly db: Pool; readonly clock: () => Date };

/**
 * The bank departments (areas) whose alerts a caller may see; null means all. Alerts without a department are
 * always visible.
 */
export type Areas = readonly string[] | null;

/**
 * Returns an alert.
 * @throws Problem `not-found`, also if the alert belongs to a bank department that the caller may not see
 */
export const findAlert = async (
  { db }: Pick<HandlingDeps, 'db'>,
  areas: Areas,
  id: string,
): Promise<Alert> => {
  const [alert] = await findAlerts(db, [id]);
  const area = alert?.labels['area'];
  if (!alert || alert.state === 'pending' || (areas && area !== undefined && !areas.includes(area)))
    throw new Problem('not-found', `Alert ${id} does not exist.`);
  return alert;
};

/**
 * Acknowledges an alert, which stops its notifications, or removes the acknowledgement if `taken` is
 * false. Idempotent.
 * @param caller.from the colleague whose acknowledgement the caller takes over
 * @throws Problem `not-found`; `conflict` if the alert is resolved or another user has acknowledged it
 */
export const acknowledgeAlert = async (
  deps: HandlingDeps,
  { by, areas, from }: { by: string; areas: Areas; from?: string | undefined },
  id: string,
  taken = true,
): Promise<Alert> => {
  await findAlert(deps, areas, id);
  const at = deps.clock();
  const changed = await transaction(deps.db, async (tx) => {
    if (!(await setAcknowledgement(tx, id, { by, at, taken, from }))) return false;
    const action = taken ? 'alert.acknowledge' : 'alert.release';
    await recordAudit(tx, { at, by, action, resource: id, ...(from && { detail: { from } }) });
    return true;
  });
  const alert = await findAlert(deps, areas, id);
  if (changed || (taken ? alert.acknowledged?.by === by : !alert.acknowledged)) return alert;
  throw new Problem(
    'conflict',
    alert.state === 'resolved'
      ? `Alert ${id} is already resolved.`
      : `${alert.acknowledged?.by ?? 'Nobody'} has acknowledged alert ${id}.`,
    { members: { reason: alert.state === 'resolved' ? 'alert_resolved' : 'alert_taken' } },
  );
};

/** Stores a silence that starts at `from`, with its audit entry. */
export const storeSilence = async (tx: Tx, by: string, given: NewSilence, from: Date): Promise<Silence> => {
  const until = new Date(from.getTime() + given.hours * 3_600_000);
  const silence = { id: newId('sil', from), match: given.match, reason: given.reason, by, from, until };
  await insertSilence(tx, silence);

  const detail = { match: given.match, until: until.toISOString(), reason: maskText(given.reason) };
  await recordAudit(tx, { at: from, by, action: 'alert.silence', resource: silence.id, detail });
  return silence;
};

/** Silences matching alerts for some hours. */
export const silenceAlerts = ({ db, clock }: HandlingDeps, by: string, given: NewSilence): Promise<Silence> =>
  transaction(db, (tx) => storeSilence(tx, by, given, clock()));

export type NewSilence = Pick<Silence, 'match' | 'reason'> & { readonly hours: number };

/** Ends a silence now. @throws Problem `not-found` if it does not exist or has ended */
export const unsilenceAlerts = ({ db, clock }: HandlingDeps, by: string, id: string): Promise<Silence> =>
  transaction(db, async (tx) => {
    const at = clock();
    const silence = await endSilence(tx, id, at);
    if (!silence) throw new Problem('not-found', `Silence ${id} does not exist or has ended.`);
    await recordAudit(tx, { at, by, action: 'alert.unsilence', resource: id });
    return silence;
  });

export type RedriveDeps = HandlingDeps & { readonly jobs: Pick<Jobs, 'overview' | 'redrive'> };

/** Requeues the dead jobs of a queue. @throws Problem `not-found` for an unknown queue */
export const redriveQueue = async (
  { db, clock, jobs }: RedriveDeps,
  by: string,
  queue: string,
): Promise<{ queue: string; moved: number }> => {
  if (!(await jobs.overview()).some((known) => known.queue === queue))
    throw new Problem('not-found', `Queue ${queue} does not exist.`);
  const moved = await jobs.redrive(queue);
  await recordAudit(db, { at: clock(), by, action: 'queue.redrive', resource: queue, detail: { moved } });
  return { queue, moved };
};
