import type { Pool } from 'pg';
import { z } from 'zod';
import { storableText } from '../platform/http/text-schema.ts';
import { transaction } from '../platform/postgres/pool.ts';
import { newId } from '../shared/ids.ts';
import { type Alert, alertTypes, severities } from './contract.ts';
import { activeAlertKey } from './rules/evaluate.ts';
import { saveAlerts, unclosedAlerts } from './store.ts';

/** Prometheus does not limit the length of labels, so it is limited here. */
const text = storableText(4_096);

const alertSchema = z.looseObject({
  status: z.enum(['firing', 'resolved']),
  labels: z
    .looseObject({
      alertname: z.string().min(1),
      // External rules may lack Lastro's labels. The defaults let such alerts be routed anyway.
      type: z.enum(alertTypes).catch('application').default('application'),
      severity: z.enum(severities).catch('warning').default('warning'),
    })
    .refine(
      (labels) => Object.entries(labels).every((pair) => pair.every((each) => text.safeParse(each).success)),
      'labels and their values must not contain U+0000 or unpaired surrogates',
    ),
  annotations: z.record(text, text).default({}),
  startsAt: z.iso.datetime({ offset: true }),
});

/**
 * The body of an Alertmanager webhook (version 4,
 * prometheus.io/docs/alerting/latest/configuration/#webhook_config).
 */
export const alertmanagerSchema = z
  .looseObject({ version: z.literal('4'), alerts: z.array(alertSchema).max(1_000) })
  .meta({
    title: 'AlertmanagerMessage',
    examples: [
      {
        version: '4',
        alerts: [
          {
            status: 'firing',
            labels: { alertname: 'PartnerAway', type: 'application', severity: 'warning', partner: 'powers' },
            annotations: { summary: 'O parceiro powers não responde' },
            startsAt: '2026-12-18T14:58:00.000Z',
          },
        ],
      },
    ],
  });

/**
 * Stores the alerts that an Alertmanager sends. The next evaluation notifies people according to Lastro's routes.
 * Repeated and late messages change nothing, and the resolution of an unknown alert is ignored.
 */
export const ingestAlertmanager = async (
  { db, clock }: { db: Pool; clock: () => Date },
  { alerts }: z.output<typeof alertmanagerSchema>,
): Promise<{ taken: number }> =>
  transaction(db, async (tx) => {
    const now = clock();
    const open = new Map(
      (await unclosedAlerts(tx))
        .filter(({ state }) => state !== 'resolved')
        .map((alert) => [activeAlertKey(alert), alert]),
    );
    const changed = alerts.flatMap(({ status, labels: given, annotations, startsAt }): Alert[] => {
      const { alertname: name, ...rest } = given;
      const labels = Object.fromEntries(Object.entries(rest).map(([label, value]) => [label, String(value)]));
      const known = open.get(activeAlertKey({ name, labels }));
      if (status === 'resolved')
        return known?.source === 'alertmanager' ? [{ ...known, state: 'resolved', resolvedAt: now }] : [];
      if (known) return known.source === 'alertmanager' ? [{ ...known, annotations }] : [];
      return [
        {
          id: newId('alr', now),
          name,
          type: given.type,
          severity: given.severity,
          labels,
          annotations,
          source: 'alertmanager',
          state: 'firing',
          since: new Date(startsAt),
          resolvedAt: null,
          acknowledged: null,
        },
      ];
    });
    await saveAlerts(
      tx,
      changed.map((alert) => ({ ...alert, settled: false })),
    );
    return { taken: changed.length };
  });
