import type { Pool } from 'pg';
import { actionsForAlerts } from './actions/run.ts';
import type { Alert } from './contract.ts';
import type { Routes } from './routing/routes-file.ts';
import { type AlertFilter, listAlerts, messagesForAlerts, namesOf, silencesAt } from './store.ts';
import { type AlertView, alertView } from './view.ts';

export type AlertsReader = { readonly db: Pool; readonly clock: () => Date; readonly routes: Routes };

/** Builds the API views of alerts, with their notifications and actions. */
export const viewAlerts = async (
  { db, clock, routes }: AlertsReader,
  alerts: readonly Alert[],
): Promise<AlertView[]> => {
  const now = clock();
  const ids = alerts.map(({ id }) => id);
  const takers = alerts.flatMap(({ acknowledged }) => acknowledged?.by ?? []);
  const [messages, actions, silences, names] = await Promise.all([
    messagesForAlerts(db, ids),
    actionsForAlerts(db, ids),
    silencesAt(db, now),
    namesOf(db, takers),
  ]);
  return alerts.map((alert) => alertView(alert, { messages, actions, silences, names, routes, now }));
};

/** Returns a page of alerts, newest first. `next` is the cursor of the following page. */
export const listAlertViews = async (
  deps: AlertsReader,
  filter: AlertFilter,
): Promise<{ items: AlertView[]; next: string | null }> => {
  const found = await listAlerts(deps.db, { ...filter, limit: filter.limit + 1 });
  const page = found.slice(0, filter.limit);
  const next = found.length > page.length ? (page.at(-1)?.id ?? null) : null;
  return { items: await viewAlerts(deps, page), next };
};
