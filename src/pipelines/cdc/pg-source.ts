import pg from 'pg';
import { watchConnections } from '../../platform/postgres/lost-connections.ts';
import { valueSettings } from './pg-value.ts';

/** `urlFrom` names the environment variable that holds the source database's URL. */
export type SourceDatabase = { readonly urlFrom: string };

/**
 * Reads the source database's URL from the environment variable `urlFrom`.
 * @throws Error naming the variable, if it is unset or not a URL
 */
export const sourceUrl = ({ urlFrom }: SourceDatabase, env: NodeJS.ProcessEnv): string => {
  const url = env[urlFrom];
  if (url === undefined || url === '' || !URL.canParse(url))
    throw new Error(
      `${urlFrom} is not set; set it to the URL of the source database (postgres://… or mysql://…)`,
    );
  return url;
};

/**
 * Connects with settings that make the text form of values the same on every server. The connection is closed
 * if the server disappears, since a hanging run would block all other runs of its pipeline.
 */
export const connectSource = async (url: string, config: pg.ClientConfig = {}): Promise<pg.Client> => {
  const client = new pg.Client({
    connectionString: url,
    connectionTimeoutMillis: 10_000,
    options: valueSettings,
    application_name: 'lastro pipelines',
    ...config,
  });
  // A lost connection already fails the running statement. An unhandled `error` event would crash the
  // process.
  client.on('error', () => {});
  await client.connect();
  watchConnections({ connectionString: url })(client);
  return client;
};

/** Runs `work` on a connection of its own. */
export const withClient = async <T>(
  url: string,
  work: (db: pg.Client) => Promise<T>,
  config?: pg.ClientConfig,
): Promise<T> => {
  const client = await connectSource(url, config);
  try {
    return await work(client);
  } finally {
    await client.end().catch(() => {});
  }
};
