import { type GaugeDeps, queriedGauge } from '../../platform/postgres/queried-gauge.ts';
import type { StreamSetting } from '../../platform/settings/stream-settings.ts';

export type StreamGaugeDeps = GaugeDeps & { readonly streams: readonly StreamSetting[] };

/**
 * Registers gauges for stream lag, quarantined events and lost events. They are read from the database, so
 * they work even if the consumer has died.
 */
export const watchStreams = (deps: StreamGaugeDeps): void => {
  const names = deps.streams.map(({ name }) => name);
  const gauge = (name: string, help: string, value: string, ofUnread: number): void =>
    queriedGauge(
      deps,
      { name, help, labelNames: ['stream'] },
      `SELECT stream, coalesce(value, $2) AS value
       FROM unnest($1::text[]) stream LEFT JOIN (
         SELECT stream, (${value})::float8 AS value
         FROM (SELECT *, max(committed_at) OVER (PARTITION BY stream) AS last FROM stream_positions) p GROUP BY stream
       ) r USING (stream)`,
      names,
      ofUnread,
    );
  gauge(
    'lastro_stream_behind_seconds',
    'Ingestion lag of a stream: all events older than this are in the lake. Infinite before the first read.',
    // Ignore partitions missing from the last commit, since the source no longer has them.
    `greatest(0, extract(epoch FROM clock_timestamp() - min(read_until) FILTER (WHERE committed_at = last)))`,
    Number.POSITIVE_INFINITY,
  );
  gauge(
    'lastro_stream_quarantined_events',
    'Events of a stream that could not be parsed and are in quarantine.',
    'sum(quarantined)',
    0,
  );
  gauge(
    'lastro_stream_quarantine_age_seconds',
    'Seconds since an event of a stream was last quarantined; infinite if none was.',
    'extract(epoch FROM clock_timestamp() - max(quarantined_at))',
    Number.POSITIVE_INFINITY,
  );
  gauge(
    'lastro_stream_loss_age_seconds',
    'Time since a reader last found that events of a stream had expired unread; infinite if none did.',
    'extract(epoch FROM clock_timestamp() - max(lost_at))',
    Number.POSITIVE_INFINITY,
  );
  gauge(
    'lastro_stream_lost_events',
    'Events that the source of a stream deleted before they were read.',
    'sum(lost)',
    0,
  );
};
