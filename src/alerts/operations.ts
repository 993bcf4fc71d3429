import type { Pool } from 'pg';
import { z } from 'zod';
import type { Jobs } from '../platform/jobs/jobs.ts';
import { withoutValues } from '../platform/jobs/outcomes/run-errors.ts';
import { severities } from './contract.ts';
import { compileQuery, maxLookbacks } from './promql/query.ts';
import { type AlertsReader, listAlertViews } from './reading.ts';
import { onCall } from './routing/routes-file.ts';
import { openHistory } from './samples/history.ts';
import { namesOf, readingsSince, silencesAt } from './store.ts';
import { alertSchema, silenceSchema, silenceView } from './view.ts';

const minutes = 5;
const calls = (outcome: string): string =>
  `sum by (partner) (rate(lastro_partner_call_seconds_count{outcome!~"${outcome}"}[${minutes}m]))`;

/** PromQL queries for partner health, aggregated over all processes. */
const partnerQueries = {
  breaker: compileQuery('max by (partner) (lastro_partner_breaker_state)'),
  slowest: compileQuery(
    `histogram_quantile(0.95, sum by (partner, le) (rate(lastro_partner_call_seconds_bucket{outcome="ok"}[${minutes}m])))`,
  ),
  failures: compileQuery(`${calls('ok|cancelled')} / ${calls('cancelled')}`),
  waiting: compileQuery('max by (partner) (lastro_orders_waiting{reason="waiting_partner"})'),
};

/** The metrics that every process must store for the operations page, even if no alert rule reads them. */
export const operationsLookback = maxLookbacks(Object.values(partnerQueries).map(({ reach }) => reach));

/** A process's metrics are stale if it has reported nothing for this long. */
const silentMs = 45_000;

/** Failure rate above which a reachable partner counts as unstable. */
const unstableFailures = 0.05;

const partnerSchema = z.object({
  partner: z.string(),
  state: z.enum(['answers', 'unstable', 'away']),
  slowestMs: z
    .number()
    .nullable()
    .describe(
      `95th percentile of the call duration; null if there was no call in the last ${minutes} minutes.`,
    ),
  failureRate: z.number().nullable().describe('Share of those calls that failed, from 0 to 1.'),
  ordersWaiting: z.number(),
});

const queueSchema = z.object({
  queue: z.string(),
  waiting: z.number(),
  deferred: z.number(),
  active: z.number(),
  dead: z
    .number()
    .describe('Jobs that used all their attempts. `POST /v1/queues/{queue}/redrive` requeues them.'),
  failures: z
    .array(z.object({ error: z.string(), lastAt: z.string() }))
    .describe('The distinct errors of the newest dead jobs. Only for a token with all areas.'),
});

const dayStates = ['done', 'planned', 'running', 'retrying', 'hole'] as const;
const sourceSchema = z.object({
  kind: z.string(),
  source: z.string(),
  days: z
    .array(
      z.object({
        day: z.string(),
        state: z.enum(dayStates).describe('The worst state among the day’s windows.'),
        rows: z.number().nullable().describe('Null if the source does not count rows.'),
      }),
    )
    .describe('Days (São Paulo time) that have windows, oldest first.'),
});

/**
 * The API's operations overview: who is on call, open alerts, partner health, job queues and ingestion
 * status.
 */
export const operationsSchema = z
  .object({
    at: z.string().describe('RFC 3339, UTC.'),
    onCall: z
      .array(z.object({ receiver: z.string(), name: z.string() }))
      .describe('Who is on call for new alerts.'),
    alerts: z.array(alertSchema).describe('Open alerts, most severe first.'),
    silences: z
      .array(silenceSchema.omit({ warnings: true }).extend({ name: z.string().nullable() }))
      .describe('Active silences, newest first, each with the name of who set it.'),
    partners: z.array(partnerSchema),
    queues: z.array(queueSchema),
    sources: z.array(sourceSchema).describe('Ingestion status of each source over the last six weeks.'),
  })
  .meta({
    title: 'Operations',
    examples: [
      {
        at: '2026-12-18T15:09:00.000Z',
        onCall: [{ receiver: 'plantao', name: 'Renata Prado' }],
        alerts: [],
        silences: [],
        partners: [
          { partner: 'people', state: 'answers', slowestMs: 180, failureRate: 0.002, ordersWaiting: 0 },
          { partner: 'powers', state: 'away', slowestMs: null, failureRate: 1, ordersWaiting: 14 },
        ],
        queues: [
          {
            queue: 'delivery',
            waiting: 2,
            deferred: 0,
            active: 1,
            dead: 3,
            failures: [{ error: 'expected 2xx, found 503', lastAt: '2026-12-18T15:02:00.000Z' }],
          },
        ],
        sources: [
          {
            kind: 'consolidate',
            source: 'kconnect.events',
            days: [{ day: '2026-12-17', state: 'done', rows: 120_400 }],
          },
        ],
      },
    ],
  });

export type Operations = z.output<typeof operationsSchema>;

/** Returns the health of each partner, aggregated over all processes. */
const partnerStates = async (db: Pool, now: Date): Promise<Operations['partners']> => {
  const ms = now.getTime();
  const history = openHistory(operationsLookback);
  for (const reading of await readingsSince(db, new Date(ms - minutes * 60_000), '')) history.add(reading);
  history.endSilent(ms - silentMs, ms);
  const valuesByPartner = (name: keyof typeof partnerQueries): ReadonlyMap<string, number> => {
    const { query } = partnerQueries[name];
    const found = query.kind === 'vector' ? query.at({ ms, series: history.series }) : [];
    return new Map(
      found
        .filter(({ value }) => !Number.isNaN(value))
        .map(({ labels, value }) => [labels['partner'] ?? '', value]),
    );
  };
  const [breaker, slowest, failures, waiting] = [
    valuesByPartner('breaker'),
    valuesByPartner('slowest'),
    valuesByPartner('failures'),
    valuesByPartner('waiting'),
  ];
  return [...breaker.keys()].sort().map((partner) => {
    const failureRate = failures.get(partner) ?? null;
    const seconds = slowest.get(partner);
    const unstable = breaker.get(partner) === 1 || (failureRate ?? 0) > unstableFailures;
    return {
      partner,
      state: breaker.get(partner) === 2 ? 'away' : unstable ? 'unstable' : 'answers',
      slowestMs: seconds === undefined ? null : Math.round(seconds * 1_000),
      failureRate: failureRate === null ? null : Math.round(failureRate * 10_000) / 10_000,
      ordersWaiting: waiting.get(partner) ?? 0,
    };
  });
};

/**
 * Returns the ingestion status of each data source for each day of the last six weeks. A window is placed by the
 * middle of its first day, because a UTC day starts on the eve in São Paulo; a full snapshot, by its last day.
 */
const sourceDays = async (db: Pool, now: Date): Promise<Operations['sources']> => {
  const { rows } = await db.query<{
    kind: string;
    source: string;
    day: string;
    worst: number;
    rows: number | null;
  }>(
    `SELECT pipeline AS kind, source, to_char(least(noon, $1) AT TIME ZONE 'America/Sao_Paulo', 'YYYY-MM-DD') AS day,
       max(array_position(ARRAY['done', 'planned', 'running', 'failed', 'hole'], state::text)) AS worst,
       sum((output->>'rows')::float) AS rows
     FROM intervals, LATERAL (SELECT least((window_to - window_from) / 2, interval '12 hours') AS half) h,
       LATERAL (SELECT CASE source WHEN 'full' THEN window_to - half ELSE window_from + half END AS noon) n
     WHERE window_from >= $1::timestamptz - interval '42 days' AND window_from <= $1
     GROUP BY 1, 2, 3 ORDER BY 1, 2, 3`,
    [now],
  );
  return [...Map.groupBy(rows, ({ kind, source }) => `${kind} ${source}`).values()].flatMap((days) => {
    const [first] = days;
    if (!first) return [];
    return {
      kind: first.kind,
      source: first.source,
      days: days.map(({ day, worst, rows }) => ({ day, state: dayStates[worst - 1] ?? 'planned', rows })),
    };
  });
};

export type OperationsDeps = AlertsReader & { readonly jobs: Pick<Jobs, 'overview' | 'dead'> };

const examinedDeadJobs = 20;
const maxFailures = 3;

const deadJobError = z.object({ message: z.string() }).catch({ message: '' });

/** Returns the queues. A job's error may name an order of any area, so `showsErrors` needs access to all. */
const queueStates = async ({ jobs }: OperationsDeps, showsErrors: boolean): Promise<Operations['queues']> =>
  Array.fromAsync(await jobs.overview(), async (queue) => {
    const dead = showsErrors && queue.dead > 0 ? await jobs.dead(examinedDeadJobs, queue.queue) : [];
    const byError = Map.groupBy(dead, ({ error }) => withoutValues(deadJobError.parse(error).message));

    const failures = [...byError].flatMap(([error, [newest]]) =>
      error && newest ? [{ error, lastAt: newest.diedAt }] : [],
    );
    return { ...queue, failures: failures.slice(0, maxFailures) };
  });

const namedSilences = async (db: Pool, now: Date): Promise<Operations['silences']> => {
  const silences = await silencesAt(db, now);
  const names = await namesOf(
    db,
    silences.map(({ by }) => by),
  );
  return silences.map((silence) => ({ ...silenceView(silence), name: names.get(silence.by) ?? null }));
};

/** Returns the on-call overview. `areas` limits the alerts to those bank departments; null means all. */
export const readOperations = async (
  deps: OperationsDeps,
  areas: readonly string[] | null,
): Promise<Operations> => {
  const { db, clock, routes } = deps;
  const now = clock();
  const [alerts, silences, partners, queues, sources] = await Promise.all([
    listAlertViews(deps, { state: 'open', areas, limit: 200 }),
    namedSilences(db, now),
    partnerStates(db, now),
    queueStates(deps, areas === null),
    sourceDays(db, now),
  ]);
  return {
    at: now.toISOString(),
    onCall: onCall(routes, now),
    alerts: alerts.items.toSorted(
      (one, next) => severities.indexOf(one.severity) - severities.indexOf(next.severity),
    ),
    silences,
    partners,
    queues,
    sources,
  };
};
