import { evaluateCycle } from './cycle.ts';
import { type EvaluatorDeps, logAlert, notifyDirectly } from './watch-evaluator.ts';
import type { Isolated } from './watch-state.ts';

/**
 * Sends the resolution of each alert that was first announced while the database was away. For a process that will never
 * store its backlog: nobody else knows of those messages. Alerts that were announced earlier stay open in the database.
 */
export const resolveUnstored = async (deps: EvaluatorDeps, { known, backlog }: Isolated): Promise<void> => {
  const unstoredIds = new Set(backlog.messages.map(({ id }) => id));
  const announcedEarlier = new Set(
    known.messages.flatMap(({ id, begun }) => (unstoredIds.has(id) ? [] : begun)),
  );
  const alerts = known.alerts.filter(({ id }) => !announcedEarlier.has(id));

  // The messages are backdated, because there is no time for the usual pause between two of them.
  const messages = backlog.messages
    .filter(({ state }) => state === 'sent')
    .map((sent) => ({ ...sent, at: new Date(0) }));

  const now = deps.clock();
  const outcome = evaluateCycle(deps.routes, { ...known, alerts, messages }, [], now);
  for (const alert of outcome.alerts) logAlert(deps, alert);
  await notifyDirectly(deps, { ...backlog, messages: [] }, outcome, now);
};
