import { setTimeout as sleep } from 'node:timers/promises';
import type { Metrics } from '../../platform/metrics.ts';
import { isOutdated } from '../../platform/postgres/collected-gauge.ts';
import type { Lookbacks } from '../promql/query.ts';
import type { Reading } from './history.ts';

/**
 * Timeout for collecting a metric, so that one that queries an unavailable database does not delay the
 * others.
 */
const defaultTimeoutMs = 4_000;

/** A metric value. A histogram's values also have a `metricName`, which the library's types omit. */
type Value = {
  readonly metricName?: string;
  readonly labels: Readonly<Record<string, string | number | undefined>>;
  readonly value: number;
};

/** Looks up a registered metric. The `_bucket`, `_sum` and `_count` series resolve to their histogram. */
const registered = (metrics: Metrics, name: string) =>
  metrics.getSingleMetric(name) ?? metrics.getSingleMetric(name.replace(/_(?:bucket|sum|count)$/, ''));

/**
 * Returns the current values of the named metrics in this process. A metric that fails or times out is
 * listed in `unread`.
 */
export const readRegistry = async (
  metrics: Metrics,
  names: Lookbacks,
  service: string,
  timeoutMs = defaultTimeoutMs,
): Promise<Pick<Reading, 'samples' | 'unread'>> => {
  const asked = new Set([...names.keys()].flatMap((name) => registered(metrics, name) ?? []));
  const failed = new Set<unknown>();
  const late = new AbortController();
  const deadline = sleep(timeoutMs, undefined, { signal: late.signal }).catch(() => undefined);
  const found = await Promise.all(
    [...asked].map(async (metric) => {
      const values = await Promise.race([metric.get(), deadline]).catch(() => undefined);
      if (!values || isOutdated(metric)) failed.add(metric);
      return values;
    }),
  );
  late.abort();

  const unread = [...names.keys()].filter((name) => failed.has(registered(metrics, name)));
  const samples = found.flatMap((metric) =>
    (metric?.values ?? []).flatMap((each: Value) => {
      const { labels, value } = each;
      const name = each.metricName ?? metric?.name ?? '';
      if (!names.has(name)) return [];
      const labelEntries = Object.entries(labels).map(([label, text]) => [label, String(text)]);
      return [{ labels: { service, ...Object.fromEntries(labelEntries), __name__: name }, value }];
    }),
  );
  return { samples, unread };
};
