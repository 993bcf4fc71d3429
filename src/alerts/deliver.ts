import type { Pool } from 'pg';
import type { JobContext, Queue } from '../platform/jobs/jobs.ts';
import type { Log } from '../platform/log.ts';
import { sendExclusively } from '../platform/messaging/send-exclusively.ts';
import { messageOf } from '../shared/errors.ts';
import { newId } from '../shared/ids.ts';
import { maskText } from '../shared/mask.ts';
import type { ChannelDeps } from './channels/channel.ts';
import { type ChannelName, channels } from './channels/channels.ts';
import type { Alert, Message } from './contract.ts';
import { withFinding } from './findings.ts';
import { isMuted } from './routing/plan.ts';
import { personOf, type Routes } from './routing/routes-file.ts';
import {
  deleteMessage,
  findAlerts,
  narrowMessage,
  recordAttempt,
  silencesAt,
  unsentMessage,
} from './store.ts';

/** Retries a notification whose first delivery failed, for about five hours. */
export const alertMessageQueue: Queue<{ messageId: string }> = {
  name: 'alert_messages',
  role: 'any',
  retryLimit: 12,
  retryDelaySeconds: 10,
  retryDelayMaxSeconds: 3_600,
  expireInSeconds: 120,
};

export type SendDeps = ChannelDeps & {
  readonly publicUrl: string;
  /** `ALERT_RUNBOOK_URL`. */
  readonly runbookUrl?: string | undefined;
};

/** Replaces the path of a shipped runbook with its URL. A rule's own runbook stays as it is. */
const withRunbookUrl = (alert: Alert, template: string | undefined): Alert => {
  const name = /^docs\/runbooks\/([\w-]+)\.md$/.exec(alert.annotations['runbook'] ?? '')?.[1];
  if (name === undefined || template === undefined) return alert;
  return { ...alert, annotations: { ...alert.annotations, runbook: template.replaceAll('{name}', name) } };
};

/**
 * Sends a message with the current state of its alerts, which may have resolved while the message waited for a retry.
 * If all have resolved, a channel that does not report resolutions, such as the phone, sends nothing.
 * @throws Error if the provider did not accept the message
 */
export const sendMessage = async (
  deps: SendDeps,
  message: Message,
  alerts: readonly Alert[],
): Promise<void> => {
  const byId = new Map(alerts.map((alert) => [alert.id, withRunbookUrl(alert, deps.runbookUrl)]));
  const current = [...message.begun, ...message.ended].flatMap((id) => byId.get(id) ?? []);
  const begun = current.filter(({ state }) => state !== 'resolved');
  const ended = current.filter(({ state }) => state === 'resolved');

  const channel = channels[message.channel as ChannelName];
  const areAllResolved = begun.length === 0 && ended.length > 0;
  const reason = areAllResolved ? 'ended' : message.reason;
  if (areAllResolved && !ended.some((alert) => channel.takes(alert, reason))) return;

  const link = `${deps.publicUrl}/portal/operacao`;
  await channel.send(deps, message.target, { ...message, reason, begun, ended, link });
};

/** Sends a test notification to every address of a receiver, and returns the result for each. */
export const sendTest = (
  deps: SendDeps,
  routes: Routes,
  receiver: string,
  now: Date,
): Promise<{ channel: string; target: string; result: string }[]> => {
  const { id, addresses } = personOf(routes, receiver, now);
  const alert: Alert = {
    id: newId('alr', now),
    name: 'Test',
    type: 'infrastructure',
    severity: 'critical',
    source: 'rules',
    state: 'firing',
    labels: {},
    since: now,
    resolvedAt: null,
    acknowledged: null,
    annotations: {
      summary: 'Teste do Lastro',
      description: 'Nada está errado: alguém quis saber se esta mensagem chega.',
    },
  };
  return Promise.all(
    addresses.map(async ({ channel, target }) => {
      const message: Message = {
        id: newId('alm', now),
        receiver: id,
        channel,
        target,
        group: alert.name,
        at: now,
        reason: 'new',
        begun: [alert.id],
        ended: [],
      };
      try {
        await sendMessage(deps, message, [alert]);
        return { channel, target, result: 'taken' };
      } catch (error) {
        return { channel, target, result: messageOf(error) };
      }
    }),
  );
};

export type DeliverDeps = SendDeps & {
  readonly db: Pool;
  readonly log: Log;
  readonly clock: () => Date;
};

/**
 * Takes off a waiting message the alerts that were acknowledged or silenced since it was planned. Their receiver then
 * counts as not notified, and so is notified once they are no longer muted. Returns undefined if nothing is left.
 */
const withoutMuted = async ({ db, clock }: DeliverDeps, message: Message): Promise<Message | undefined> => {
  const now = clock();
  const silences = await silencesAt(db, now);
  const muted = (await findAlerts(db, message.begun)).filter((alert) => isMuted(silences, alert, now));
  if (muted.length === 0) return message;

  const begun = message.begun.filter((id) => !muted.some((alert) => alert.id === id));
  if (begun.length + message.ended.length === 0) {
    await deleteMessage(db, message.id);
    return undefined;
  }

  await narrowMessage(db, message.id, begun);
  return { ...message, begun };
};

/**
 * Sends a stored message, unless it was already sent or another process is sending it (`sendExclusively`).
 * After a crash between the provider's response and the database update, it is sent again with the same id.
 */
export const deliverMessage = async (
  deps: DeliverDeps,
  { messageId }: { messageId: string },
  { attempt }: Pick<JobContext, 'attempt'>,
): Promise<void> => {
  const { db, log, clock } = deps;
  await sendExclusively(db, messageId, async () => {
    const planned = await unsentMessage(db, messageId);
    const message = planned && (await withoutMuted(deps, planned));
    if (!message) return;

    const alerts: Alert[] = [];
    for (const alert of await findAlerts(db, [...message.begun, ...message.ended]))
      alerts.push(await withFinding(db, alert, deps.publicUrl));

    try {
      await sendMessage(deps, message, alerts);
    } catch (error) {
      const failure = maskText(messageOf(error)).slice(0, 500);
      const state = attempt >= alertMessageQueue.retryLimit ? 'dead' : 'pending';
      await recordAttempt(db, messageId, { state, error: failure, at: clock() });
      throw new Error(`alert notification ${messageId} was not delivered: ${failure}`);
    }
    await recordAttempt(db, messageId, { state: 'sent', error: null, at: clock() });
    const { receiver, channel, group: alert } = message;
    log.info({ messageId, receiver, channel, alert }, 'alert notification sent');
  });
};
