// The worker that delivers messages decides which areas have a webhook. It stores its list, so that a process with
// another connections file, or none, plans the same deliveries.

import type { Pool } from 'pg';
import type { Config } from '../config.ts';
import type { Log } from '../log.ts';
import { refreshPeriodically } from '../periodic-refresh.ts';
import { type Db, transaction } from '../postgres/pool.ts';
import { type Subscribers, subscribersOf } from './outbox.ts';

type Settings = Pick<Config, 'MESSAGES_SQS_URL' | 'LASTRO_CONNECTIONS'>;

const refreshMs = 2_000;

/** Stores the webhooks of a worker that is about to deliver messages. */
export const recordAreaWebhooks = (db: Pool, { areaWebhooks = new Map() }: Subscribers): Promise<void> =>
  transaction(db, async (tx) => {
    const [areas, urls] = [[...areaWebhooks.keys()], [...areaWebhooks.values()]];
    await tx.query('DELETE FROM area_webhooks WHERE area_id <> ALL ($1)', [areas]);
    await tx.query(
      `INSERT INTO area_webhooks (area_id, url) SELECT * FROM unnest($1::text[], $2::text[]) ORDER BY 1
       ON CONFLICT (area_id) DO UPDATE SET url = excluded.url`,
      [areas, urls],
    );
  });

/** Returns the receivers of the messages that this process writes: the delivering worker's, and its own. */
export const readSubscribers = async (config: Settings, db: Db): Promise<Subscribers> => {
  const { sqsUrl, areaWebhooks: own = [] } = subscribersOf(config);
  const { rows } = await db.query<{ area: string; url: string }>(
    'SELECT area_id AS area, url FROM area_webhooks',
  );
  return { sqsUrl, areaWebhooks: new Map([...rows.map(({ area, url }) => [area, url] as const), ...own]) };
};

/** Like `readSubscribers`, for a service, which follows the workers' restarts until `close`. */
export const watchSubscribers = async (
  config: Settings,
  { db, log }: { readonly db: Db; readonly log: Log },
): Promise<{ readonly subscribers: Subscribers; readonly close: () => void }> => {
  const areaWebhooks = new Map<string, string>();
  const read = async (): Promise<void> => {
    const current = (await readSubscribers(config, db)).areaWebhooks ?? [];
    areaWebhooks.clear();
    for (const [area, url] of current) {
      areaWebhooks.set(area, url);
    }
  };

  await read();
  const { close } = refreshPeriodically(read, { everyMs: refreshMs, log, what: "the areas' webhooks" });
  return { subscribers: { sqsUrl: config.MESSAGES_SQS_URL, areaWebhooks }, close };
};
