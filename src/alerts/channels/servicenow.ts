import { z } from 'zod';
import { connectionsOf } from '../../platform/connections/connections.ts';
import { openIncident, resolveIncident, type Subject } from '../../platform/jobs/incidents.ts';
import type { Alert } from '../contract.ts';
import { always, type Channel } from './channel.ts';
import { summaryOf } from './wording.ts';

const subjectOf = (alert: Alert): Subject => ({
  id: `lastro:alert:${alert.id}`,
  part: 'Lastro',
  title: summaryOf(alert),
});

/** Opens a ServiceNow incident for each alert, and resolves it when the alert is resolved. */
export const servicenow: Channel = {
  target: z.literal('incident'),
  needs: (_, env) =>
    connectionsOf({ LASTRO_CONNECTIONS: env.LASTRO_CONNECTIONS || undefined }).servicenow
      ? []
      : ['SERVICENOW_URL', 'SERVICENOW_TOKEN'],
  takes: always,
  send: async ({ serviceNow }, _, { begun, ended, link }) => {
    if (!serviceNow) throw new Error('cannot open an incident: SERVICENOW_URL is not set');
    for (const alert of begun) {
      const { description = '', runbook = 'docs/operations/monitoring.md' } = alert.annotations;
      await openIncident(serviceNow, subjectOf(alert), {
        severity: alert.severity,
        again: 'Ninguém assumiu ainda.',
        description: `${description}\nO que fazer: ${runbook}\n${link}`.trim(),
      });
    }
    for (const alert of ended) await resolveIncident(serviceNow, subjectOf(alert), 'Resolvido por si.');
  },
};
