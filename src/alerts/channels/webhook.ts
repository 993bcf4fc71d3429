import { callbackProblem } from '../../platform/messaging/webhooks.ts';
import type { Alert } from '../contract.ts';
import type { Channel } from './channel.ts';
import { hookOf, webhookChannel } from './post.ts';

/** The zero value of Go's `time.Time`, which Alertmanager sends as `endsAt` of an unresolved alert. */
const notYet = '0001-01-01T00:00:00Z';

const alertOf = (alert: Alert, link: string) => ({
  status: alert.state === 'resolved' ? 'resolved' : 'firing',
  labels: { alertname: alert.name, ...alert.labels },
  annotations: alert.annotations,
  startsAt: alert.since.toISOString(),
  endsAt: alert.resolvedAt?.toISOString() ?? notYet,
  generatorURL: link,
  fingerprint: alert.id,
});

/**
 * Posts in Alertmanager's webhook format (version 4), so that any Alertmanager receiver works. Requests are
 * signed like all of Lastro's webhooks.
 */
export const webhook: Channel = {
  ...webhookChannel,
  problem: callbackProblem,
  send: (deps, setting, { id, receiver, group, begun, ended, link, at }) => {
    const body = JSON.stringify({
      version: '4',
      groupKey: `{}:{alertname="${group}"}`,
      truncatedAlerts: 0,
      status: begun.length > 0 ? 'firing' : 'resolved',
      receiver,
      groupLabels: { alertname: group },
      commonLabels: { alertname: group },
      commonAnnotations: {},
      externalURL: link,
      alerts: [...begun, ...ended].map((alert) => alertOf(alert, link)),
    });
    return deps.sendWebhook(hookOf(deps, setting), { id, orderKey: group, body, at });
  },
};
