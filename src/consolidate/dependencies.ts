import { join } from 'node:path';
import type { Pool } from 'pg';
import { openConfiguredLake, openLakeCache } from '../lake/lake.ts';
import { type CliContext, withOpened } from '../platform/cli/context.ts';
import { workFolder } from '../platform/cli/temp-dir.ts';
import type { Config } from '../platform/config.ts';
import { connectionsOf } from '../platform/connections/connections.ts';
import { commandAssistance } from '../platform/jobs/assistance.ts';
import { kafkaConnection } from '../platform/kafka/client.ts';
import { type Domain, loadDomains } from './domains/models.ts';
import type { Delivered } from './feedback/deliver.ts';
import { consolidateAssist } from './jobs.ts';
import { defaultLimits } from './limits.ts';
import { loadEventSchemas } from './parsing/event-schemas.ts';

type Definitions = { readonly domains?: string | undefined; readonly schema?: string | undefined };

/** Opens the dependencies of the consolidation commands from the settings. Kafka is loaded lazily. */
const openCommandDeps = async (context: CliContext, { domains: folder, schema }: Definitions) => {
  const config = context.config();
  const domains = folder === undefined ? [] : await loadDomains(folder);
  const schemas = schema === undefined ? undefined : await loadEventSchemas(schema);
  const pool = await context.postgres();
  const { lake, close } = await openConfiguredLake({ config, pool });
  const deliver = openDelivery(config, pool, domains);
  return {
    pool,
    lake,
    files: await openLakeCache(lake, join(await workFolder(config.LASTRO_HOME), 'consolidate-cache')),
    clock: () => new Date(),
    stagingFolder: join(config.LASTRO_HOME, 'staging'),
    limits: defaultLimits,
    assistance: commandAssistance(context, consolidateAssist),
    domains,
    schemas,
    deliver,
    feedbackTopic: deliver && config.KAFKA_FEEDBACK_TOPIC,
    close,
  };
};

export type CommandDeps = Awaited<ReturnType<typeof openCommandDeps>>;

/** Returns the function that sends the queued feedback, or undefined without Kafka. */
export const openDelivery = (
  config: Config,
  pool: Pool,
  domains: readonly Domain[],
): ((signal?: AbortSignal) => Promise<Delivered>) | undefined => {
  const { KAFKA_BROKERS: brokers, KAFKA_DEAD_LETTER_TOPIC: deadLetterTopic } = config;
  if (!brokers) return undefined;
  return async (signal) => {
    const [{ openKafka }, { deliverFeedback }, { feedbackChecks }] = await Promise.all([
      import('./feedback/kafka.ts'),
      import('./feedback/deliver.ts'),
      import('./feedback/schemas.ts'),
    ]);
    const kafka = openKafka(kafkaConnection(brokers, connectionsOf(config).kafka));
    try {
      const check = feedbackChecks(domains);
      return await deliverFeedback({ pool, send: kafka.send, check, deadLetterTopic, signal });
    } finally {
      await kafka.close();
    }
  };
};

/** Runs `work` with the dependencies of the consolidation commands. */
export const withDeps = <Result>(
  context: CliContext,
  options: Definitions,
  work: (deps: CommandDeps) => Promise<Result>,
): Promise<Result> => withOpened(openCommandDeps(context, options), work);
