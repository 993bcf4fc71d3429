import { type CliContext, withOpened, writeOutput } from '../platform/cli/context.ts';
import { table } from '../platform/cli/table.ts';
import { ExpectedError } from '../platform/errors.ts';
import { Problem } from '../platform/http/problem.ts';
import { runOrigin } from '../platform/jobs/runs.ts';
import { openSenders } from '../platform/messaging/senders.ts';
import { usesSandbox } from '../platform/real-systems.ts';
import { installationSecret } from '../platform/security/installation-secrets.ts';
import { defineNotice } from '../shared/notice.ts';
import { plainCount } from '../shared/wording/counted.ts';
import { undoAction } from './actions/run.ts';
import { configuredRoutes, configuredRules, exampleRoutes, sendDepsOf } from './alerts.ts';
import type { AlertType, Severity, Silence } from './contract.ts';
import { sendTest } from './deliver.ts';
import { findingOf } from './findings.ts';
import { acknowledgeAlert, type HandlingDeps, silenceAlerts, unsilenceAlerts } from './handling.ts';
import { listAlertViews } from './reading.ts';
import { routeWarnings, silenceWarnings } from './routing/match-warnings.ts';
import { onCall, type Routes, signsWebhooks } from './routing/routes-file.ts';
import { failedDeliveries, silencesAt } from './store.ts';
import { type AlertView, actionView } from './view.ts';

export type Json = { readonly json?: boolean | undefined };

/**
 * Loads the alert routing file, which says who is notified, as `lastro up` does: if the sandbox captures all
 * mail, it defaults to the example file.
 */
const routesOf = (context: CliContext): Promise<Routes> => {
  const config = context.config();
  const isTrial = usesSandbox(config) && config.SMTP_URL === undefined;
  const ALERT_ROUTES = config.ALERT_ROUTES ?? (isTrial ? exampleRoutes : undefined);
  return configuredRoutes({ ALERT_ROUTES }, context.env);
};

export type ListOptions = Json & {
  readonly state: 'open' | 'resolved' | 'all';
  readonly type?: AlertType;
  readonly severity?: Severity;
  readonly limit: number;
};

const clock = (): Date => new Date();
const minute = (instant: string): string => instant.slice(0, 16).replace('T', ' ');
const me = ({ env }: CliContext): string => runOrigin(env).startedBy;

/**
 * Runs an alert operation directly on the database, with full permissions, and converts its HTTP API errors
 * (`Problem`) to command-line errors.
 */
const handled = async <T>(context: CliContext, act: (deps: HandlingDeps) => Promise<T>): Promise<T> => {
  const db = await context.postgres();
  try {
    return await act({ db, clock });
  } catch (error) {
    throw error instanceof Problem ? new ExpectedError(error.message, 1) : error;
  }
};

/** Names the receivers of an alert, and marks those that no message has reached. */
const receiversOf = (told: AlertView['told']): string[] =>
  [...Map.groupBy(told, ({ name }) => name)].map(([name, messages]) => {
    const states = messages.map(({ state }) => state);
    if (states.includes('sent')) return name;
    return `${name} (${states.includes('pending') ? 'not delivered yet' : 'not delivered'})`;
  });

const rowOf = ({ id, severity, state, summary, since, acknowledged, silenced, told }: AlertView) => ({
  alert: id,
  severity,
  state: silenced ? `${state}, silenced` : state,
  since: minute(since),
  summary,
  notified: receiversOf(told).join(', '),
  'acknowledged by': acknowledged?.by ?? '',
});

export const listCommand = async (context: CliContext, { json, ...filter }: ListOptions): Promise<void> => {
  const [routes, db] = [await routesOf(context), await context.postgres()];
  const { items } = await listAlertViews({ db, clock, routes }, { ...filter, areas: null });

  const paragraphs = [items.length > 0 ? table(items.map(rowOf)) : 'No alerts.'];
  for (const alert of items.filter(({ state }) => state !== 'resolved')) {
    const finding = await findingOf(db, alert);
    if (finding !== undefined) paragraphs.push(`${alert.summary}\n${finding}`);
  }

  const ids = items.map(({ id }) => id);
  for (const { receiver, channel, state, error } of await failedDeliveries(db, ids)) {
    const next = state === 'dead' ? 'see `lastro jobs dead`' : 'it will be retried';
    paragraphs.push(`Delivery to ${receiver} by ${channel} failed (${next}): ${error}`);
  }

  await writeOutput(context, json, items, paragraphs.join('\n\n'));
};

export const acknowledgeCommand = async (
  context: CliContext,
  id: string,
  { json, taken }: Json & { taken: boolean },
): Promise<void> => {
  const by = me(context);
  const alert = await handled(context, (deps) => acknowledgeAlert(deps, { by, areas: null }, id, taken));
  await writeOutput(
    context,
    json,
    alert,
    taken ? `${id} acknowledged by ${by}.` : `${id} is no longer acknowledged.`,
  );
};

const silenceRow = ({ id, match, until, by, reason }: Silence) => ({
  silence: id,
  alerts: Object.entries(match)
    .map(([label, values]) => `${label}=${[values].flat().join('|')}`)
    .join(' '),
  'until (UTC)': minute(until.toISOString()),
  by,
  reason,
});

export type SilenceOptions = Json & {
  readonly match: Record<string, string[]>;
  readonly hours: number;
  readonly reason: string;
};

export const silenceCommand = async (
  context: CliContext,
  { json, ...given }: SilenceOptions,
): Promise<void> => {
  const silence = await handled(context, (deps) => silenceAlerts(deps, me(context), given));
  await writeOutput(context, json, silence, table([silenceRow(silence)]));

  // The silence is already stored and the rules are needed only for warnings, so ignore an unreadable rules file.
  const { rules } = await configuredRules(context.config()).catch(() => ({ rules: [] }));
  const warnings = await silenceWarnings(await context.postgres(), rules, given.match);
  for (const warning of warnings) context.stderr.write(`warning: ${warning}\n`);
  if (warnings.length > 0)
    context.stderr.write(
      `The silence is stored. To end it, run \`lastro alerts unsilence ${silence.id}\`.\n`,
    );
};

export const silencesCommand = async (context: CliContext, { json }: Json): Promise<void> => {
  const found = await silencesAt(await context.postgres(), clock());
  await writeOutput(
    context,
    json,
    found,
    found.length > 0 ? table(found.map(silenceRow)) : 'No active silences.',
  );
};

export const unsilenceCommand = async (context: CliContext, id: string, { json }: Json): Promise<void> => {
  const silence = await handled(context, (deps) => unsilenceAlerts(deps, me(context), id));
  await writeOutput(context, json, silence, `Silence ${id} ended.`);
};

export const undoCommand = async (context: CliContext, id: string, { json }: Json): Promise<void> => {
  const undone = await handled(context, (deps) => undoAction(deps, me(context), id));
  await writeOutput(context, json, actionView(undone), `Undid ${undone.action} of ${undone.target}.`);
};

const exampleRoutesNotice = defineNotice({
  code: 'alerts.example_routes',
  harmlessBecause: 'The command only checks files, and every alert is stored and shown whatever its routes.',
  message: () =>
    'ALERT_ROUTES is not set. These are the example routes of the sandbox, which notify no real person.',
});

export const checkCommand = async (context: CliContext, { json }: Json): Promise<void> => {
  const config = context.config();
  const [{ rules }, routes] = await Promise.all([configuredRules(config), routesOf(context)]);
  const told = onCall(routes, clock());
  const warnings = routeWarnings(rules, routes);
  const found = {
    rules: rules.map(({ name }) => name),
    routes: routes.routes.length,
    onCall: told,
    warnings,
  };

  for (const warning of warnings) context.stderr.write(`warning: ${warning}\n`);
  if (config.ALERT_ROUTES === undefined && routes.routes.length > 0)
    context.stderr.write(`warning: ${exampleRoutesNotice().message}\n`);

  const isFileInDoubt = config.ALERT_ROUTES !== undefined && warnings.length > 0;
  const verdict = isFileInDoubt ? `were read, with ${plainCount(warnings.length, 'warning')}` : 'are valid';
  const people = told.map(({ receiver, name }) => `${receiver}: ${name}`).join(', ');
  await writeOutput(
    context,
    json,
    found,
    `${plainCount(rules.length, 'rule')} and ${plainCount(routes.routes.length, 'route')} ${verdict}. On call: ${people || 'nobody'}.`,
  );
};

export const testCommand = async (context: CliContext, receiver: string, { json }: Json): Promise<void> => {
  const [config, db] = [context.config(), await context.postgres()];
  const routes = await routesOf(context);
  if (!routes.receivers.has(receiver))
    throw new ExpectedError(
      `unknown receiver ${receiver}; the receivers in ALERT_ROUTES are: ` +
        `${[...routes.receivers.keys()].join(', ') || 'none'}`,
    );
  const webhookSecret = signsWebhooks(routes)
    ? await installationSecret(config, db, 'WEBHOOK_SECRET')
    : undefined;
  const opening = Promise.resolve(openSenders(config, { webhookSecret, clock }));
  const sent = await withOpened(opening, (senders) =>
    sendTest(sendDepsOf({ config, env: context.env, senders }), routes, receiver, clock()),
  );
  const rows = sent.map((each) => (each.result === 'taken' ? { ...each, result: 'accepted' } : each));
  await writeOutput(context, json, sent, table(rows));
  if (sent.some(({ result }) => result !== 'taken')) context.setExitCode(1);
};
