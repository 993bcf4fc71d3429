import { z } from 'zod';
import { storableText } from '../platform/http/text-schema.ts';
import type { StoredAction } from './actions/run.ts';
import { type Alert, alertTypes, type Silence, severities } from './contract.ts';
import { matchSchema } from './routing/matching.ts';
import { silencesOf } from './routing/plan.ts';
import type { Routes } from './routing/routes-file.ts';
import type { StoredMessage } from './store.ts';

const instant = z.string().describe('RFC 3339, UTC.');

const actionExample = {
  id: 'act_01M81PDKKEBBWBKYMFH9KZJZRH',
  action: 'block',
  target: '203.0.113.7',
  state: 'done' as const,
  result: 'tokens from 203.0.113.7 are rejected for an hour, except those already verified',
  at: '2026-12-18T14:58:30.000Z',
  endsAt: '2026-12-18T15:58:30.000Z',
  undoneBy: null,
};

const alertExample = {
  id: 'alr_01M81PDKKEBBWBKYMFH9KZJZRH',
  name: 'PartnerAway',
  type: 'application' as const,
  severity: 'warning' as const,
  state: 'firing' as const,
  summary: 'O parceiro powers não responde',
  description: 'As ordens que precisam dele esperam e seguem sozinhas quando ele voltar.',
  runbook: 'docs/runbooks/partner-away.md',
  labels: { partner: 'powers', type: 'application', severity: 'warning' },
  areaId: null,
  since: '2026-12-18T14:58:00.000Z',
  resolvedAt: null,
  acknowledged: { by: 'renata', name: 'Renata Prado', at: '2026-12-18T15:01:12.000Z' },
  silenced: false,
  silenceIds: [],
  told: [
    {
      receiver: 'renata',
      name: 'Renata Prado',
      channel: 'email',
      at: '2026-12-18T14:58:15.000Z',
      state: 'sent' as const,
    },
  ],
  actions: [],
};

export const actionSchema = z
  .object({
    id: z.string(),
    action: z.string(),
    target: z.string(),
    state: z.enum(['planned', 'done', 'refused', 'failed']),
    result: z.string().nullable(),
    at: instant,
    endsAt: instant
      .nullable()
      .describe('When its effect ends; it can be undone until then. Null if it has no lasting effect.'),
    undoneBy: z.string().nullable(),
  })
  .meta({ title: 'AlertAction', examples: [actionExample] });

export const actionView = ({
  alertId: _,
  at,
  endsAt,
  ...action
}: StoredAction): z.output<typeof actionSchema> => ({
  ...action,
  at: at.toISOString(),
  endsAt: endsAt?.toISOString() ?? null,
});

/** An alert as the API shows it. */
export const alertSchema = z
  .object({
    id: z.string(),
    name: z.string().describe('Name of the alert rule.'),
    type: z.enum(alertTypes),
    severity: z.enum(severities),
    state: z.enum(['firing', 'resolved']),
    summary: z.string(),
    description: z.string().nullable(),
    runbook: z.string().nullable().describe('The runbook for this alert.'),
    labels: z.record(z.string(), z.string()),
    areaId: z.string().nullable().describe('Null if the alert is not specific to an area.'),
    since: instant,
    resolvedAt: instant.nullable(),
    acknowledged: z
      .object({
        by: z.string(),
        name: z.string().nullable().describe('Null if the person has never signed in to the portal.'),
        at: instant,
      })
      .nullable()
      .describe('Who acknowledged it.'),
    silenced: z.boolean().describe('Whether its notifications are currently suppressed.'),
    silenceIds: z.array(z.string()).describe('The silences that suppress them.'),
    told: z
      .array(
        z.object({
          receiver: z.string(),
          name: z.string(),
          channel: z.string(),
          at: instant,
          state: z.enum(['pending', 'sent', 'dead']),
        }),
      )
      .describe('Notifications sent for this alert, oldest first.'),
    actions: z.array(actionSchema).describe('Automatic actions taken for this alert.'),
  })
  .meta({
    title: 'Alert',
    examples: [alertExample],
  });

export const alertPageSchema = z
  .object({ items: z.array(alertSchema), next: z.string().nullable() })
  .meta({ title: 'AlertPage', examples: [{ items: [alertExample], next: null }] });

export type AlertView = z.output<typeof alertSchema>;

type Context = {
  readonly messages: readonly StoredMessage[];
  readonly actions: readonly StoredAction[];
  readonly silences: readonly Silence[];
  /** People's names, keyed by the `sub` claim of their access tokens. */
  readonly names: ReadonlyMap<string, string>;
  readonly routes: Routes;
  readonly now: Date;
};

const nameOf = ({ receivers }: Routes, id: string): string => {
  const found = receivers.get(id);
  return found && 'name' in found ? found.name : id;
};

export const alertView = (
  alert: Alert,
  { messages, actions, silences, names, routes, now }: Context,
): AlertView => ({
  id: alert.id,
  name: alert.name,
  type: alert.type,
  severity: alert.severity,
  state: alert.state === 'resolved' ? 'resolved' : 'firing',
  summary: alert.annotations['summary'] || alert.name,
  description: alert.annotations['description'] ?? null,
  runbook: alert.annotations['runbook'] ?? null,
  labels: alert.labels,
  areaId: alert.labels['area'] ?? null,
  since: alert.since.toISOString(),
  resolvedAt: alert.resolvedAt?.toISOString() ?? null,
  acknowledged: alert.acknowledged && {
    by: alert.acknowledged.by,
    name: names.get(alert.acknowledged.by) ?? null,
    at: alert.acknowledged.at.toISOString(),
  },
  silenced: silencesOf(silences, alert, now).length > 0,
  silenceIds: silencesOf(silences, alert, now).map(({ id }) => id),
  told: messages
    .filter(({ begun }) => begun.includes(alert.id))
    .map(({ receiver, channel, at, state }) => ({
      receiver,
      name: nameOf(routes, receiver),
      channel,
      state,
      at: at.toISOString(),
    })),
  actions: actions.filter(({ alertId }) => alertId === alert.id).map(actionView),
});

export const newSilenceSchema = z
  .strictObject({
    match: matchSchema.refine((match) => Object.keys(match).length > 0, 'expected at least one label'),
    hours: z
      .number()
      .positive()
      .max(24 * 30)
      .describe('Duration, starting now.'),
    reason: storableText(500).trim().min(1),
  })
  .meta({
    title: 'NewSilence',
    examples: [{ match: { name: 'PartnerAway', partner: ['people'] }, hours: 2, reason: 'Manutenção' }],
  });

const silenceExample = {
  id: 'sil_01M81PDKKEBBWBKYMFH9KZJZRH',
  match: { name: 'PartnerAway', partner: ['people'] },
  reason: 'Manutenção',
  by: 'renata',
  from: '2026-12-18T14:58:00.000Z',
  until: '2026-12-18T16:58:00.000Z',
};

export const silenceSchema = z
  .object({
    id: z.string(),
    match: matchSchema,
    reason: z.string(),
    by: z.string(),
    from: instant,
    until: instant,
    warnings: z
      .array(z.string())
      .optional()
      .describe('Only when a silence is created: the parts of `match` that no known rule has.'),
  })
  .meta({
    title: 'Silence',
    examples: [silenceExample],
  });

export const silenceListSchema = z
  .object({ items: z.array(silenceSchema) })
  .meta({ title: 'SilenceList', examples: [{ items: [silenceExample] }] });

export const silenceView = ({ from, until, ...silence }: Silence): z.output<typeof silenceSchema> => ({
  ...silence,
  from: from.toISOString(),
  until: until.toISOString(),
});
