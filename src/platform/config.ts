import { z } from 'zod';
import { mayHaveThousands, thousandsSeparatorMessage } from '../shared/written/number.ts';
import { ExpectedError } from './errors.ts';
import { findHome } from './home-dir.ts';
import { alertsTopic } from './settings/alerts.ts';
import { archiveTopic } from './settings/archive.ts';
import { connectionsTopic } from './settings/connections.ts';
import { databaseTopic } from './settings/database.ts';
import { documentsTopic } from './settings/documents.ts';
import { httpTopic } from './settings/http.ts';
import { identityTopic } from './settings/identity.ts';
import { lakeTopic } from './settings/lake.ts';
import { mandatesTopic } from './settings/mandates.ts';
import { messagingTopic } from './settings/messaging.ts';
import { migrateTopic } from './settings/migrate.ts';
import { partnersTopic } from './settings/partners.ts';
import { pipelinesTopic } from './settings/pipelines.ts';
import { processTopic } from './settings/process.ts';
import { recoveryTopic } from './settings/recovery.ts';
import { regionTopic } from './settings/region.ts';
import { reportsTopic } from './settings/reports.ts';
import { retentionTopic } from './settings/retention.ts';
import { secretsTopic } from './settings/secrets.ts';
import { storageTopic } from './settings/storage.ts';
import { streamsTopic } from './settings/streams.ts';

/** Settings by topic, in the order of `docs/reference/configuration.md`, which is generated from this list. */
export const topics = [
  processTopic,
  httpTopic,
  databaseTopic,
  storageTopic,
  secretsTopic,
  identityTopic,
  connectionsTopic,
  partnersTopic,
  mandatesTopic,
  messagingTopic,
  documentsTopic,
  reportsTopic,
  lakeTopic,
  pipelinesTopic,
  streamsTopic,
  archiveTopic,
  migrateTopic,
  recoveryTopic,
  regionTopic,
  alertsTopic,
  retentionTopic,
] as const;

type Intersection<Union> = (Union extends unknown ? (member: Union) => void : never) extends (
  all: infer All,
) => void
  ? All
  : never;

type Settings = Intersection<(typeof topics)[number]['settings']>;

/** Every setting by its name. */
export const settings: Settings = Object.assign({}, ...topics.map((topic) => topic.settings));

/** The parsed environment. `LASTRO_HOME` is the absolute path that `findHome` returns. */
export type Config = { readonly [Name in keyof Settings]: z.output<Settings[Name]['schema']> } & {
  /** Set if REPORT_CURRENT_ORDERS is `dynamodb` only because an orders table is configured. */
  readonly readsOrdersByDefault?: true;
  /** Set if REPORT_CURRENT_ORDERS is `off` although an orders table is configured, even under its default name. */
  readonly skipsOrdersTable?: true;
};

const schema = z.object(
  Object.fromEntries(Object.entries(settings).map(([name, setting]) => [name, setting.schema])),
);

/**
 * Parses the environment variables, once, at the process's entry point. An empty variable counts as absent.
 * @throws ExpectedError naming every variable that is wrong, what was expected and what was found (never a
 * secret's value).
 */
export const parseConfig = (env: NodeJS.ProcessEnv): Config => {
  const given = Object.fromEntries(
    Object.keys(settings).flatMap((name) => (env[name] ? [[name, env[name]]] : [])),
  );
  const parsed = schema
    .superRefine((values, context) => {
      for (const [name, text] of Object.entries(given))
        if (typeof values[name] === 'number' && mayHaveThousands(String(text)))
          context.addIssue({ code: 'custom', path: [name], message: thousandsSeparatorMessage });
    })
    .safeParse(given);
  if (!parsed.success) {
    const lines = parsed.error.issues.map((issue) => {
      const name = String(issue.path[0]) as keyof Settings;
      const found = 'secret' in settings[name] ? 'a secret value' : JSON.stringify(env[name]);
      return `  ${name}: ${issue.message}, found ${found}`;
    });
    throw new ExpectedError(
      `invalid configuration:\n${lines.join('\n')}\nRun \`lastro config docs\` for all settings.`,
    );
  }
  const config = parsed.data as Config;
  const hasOrdersTable = 'LASTRO_ORDERS_TABLE' in given || 'LASTRO_ORDERS_MAPPING' in given;
  const readsOrdersByDefault = hasOrdersTable && config.REPORT_CURRENT_ORDERS === undefined;
  const skipsOrdersTable = hasOrdersTable && config.REPORT_CURRENT_ORDERS === 'off';
  return {
    ...config,
    ...(skipsOrdersTable && { skipsOrdersTable }),
    ...(readsOrdersByDefault && { REPORT_CURRENT_ORDERS: 'dynamodb', readsOrdersByDefault }),
    LASTRO_HOME: findHome(env),
  };
};
