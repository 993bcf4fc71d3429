import type { Pool } from 'pg';
import { Gauge } from 'prom-client';
import type { Log } from '../../platform/log.ts';
import type { Metrics } from '../../platform/metrics.ts';
import { collectedGauge, type GaugeRow } from '../../platform/postgres/collected-gauge.ts';
import type { Pipeline, SourceHold } from '../definition/declaration.ts';
import { failingChecks } from '../quality/outcomes.ts';
import type { Catalogue } from '../registry.ts';
import { type TableAge, tableAges, windowAge } from './freshness.ts';
import { fetchRetention } from './replication-lag.ts';

export type GaugeDeps = {
  readonly db: Pool;
  readonly metrics: Metrics;
  readonly clock: () => Date;
  readonly log: Log;
  /** Whether the installation has pipelines that this process cannot see. */
  readonly isPartial?: () => Promise<boolean>;
  readonly env: NodeJS.ProcessEnv;
};

/**
 * Minimum interval between WAL retention queries, however often metrics are scraped. It limits the load on
 * source databases, which other teams own.
 */
const holdEveryMs = 60_000;

/**
 * Registers the pipeline metrics. Definitions are reloaded on each scrape, since files may be added or fixed.
 */
export const watchPipelines = (deps: GaugeDeps, catalogue: () => Promise<Catalogue>): void => {
  const { db, clock } = deps;
  const declared = async (): Promise<Pipeline[]> =>
    (await catalogue()).listed.map(({ pipeline }) => pipeline);

  const ages = {
    name: 'lastro_pipeline_age_hours',
    help: 'Hours since the end of the newest completed window, by pipeline.',
    labelNames: ['pipeline'],
  };
  collectedGauge(deps, ages, async () => {
    const rows: GaugeRow[] = [];
    for (const pipeline of await declared()) {
      const age = await windowAge(db, pipeline, clock());
      if (Number.isFinite(age)) rows.push({ labels: { pipeline: pipeline.name }, value: age });
    }
    return rows;
  });

  /**
   * Registers a gauge over the table ages. Each gauge reads them itself, since metrics are collected
   * independently.
   */
  const ofTables = (name: string, help: string, value: (age: TableAge) => number): void => {
    collectedGauge(deps, { name, help, labelNames: ['pipeline', 'table', 'part'] }, async () => {
      const rows: GaugeRow[] = [];
      for (const pipeline of await declared()) {
        for (const each of await tableAges(db, pipeline, clock())) {
          const labels = { pipeline: pipeline.name, table: each.table, part: each.part ?? '' };
          rows.push({ labels, value: value(each) });
        }
      }
      return rows;
    });
  };
  ofTables(
    'lastro_pipeline_table_age_hours',
    'Age in hours of the newest row of a table or part of a table; infinite if it has no rows.',
    ({ age }) => age ?? Number.POSITIVE_INFINITY,
  );
  ofTables(
    'lastro_pipeline_table_target_hours',
    'Freshness target of a table or part of a table: max age of its newest row, in hours.',
    ({ target }) => target,
  );
  collectedGauge(
    deps,
    { name: 'lastro_pipeline_files_broken', help: 'Files in LASTRO_PIPELINES that could not be loaded.' },
    async () => [{ value: (await catalogue()).broken.length }],
  );
  watchHolds(deps, declared);
  watchChecks(deps, catalogue);
};

const watchChecks = (deps: GaugeDeps, catalogue: () => Promise<Catalogue>): void => {
  const gauge = {
    name: 'lastro_pipeline_check_failed',
    help: '1 for each check of your own pipelines that failed or could not run the last time.',
    labelNames: ['pipeline', 'check', 'severity'],
  };
  collectedGauge(deps, gauge, async () => {
    const failing: GaugeRow[] = [];
    for (const { pipeline } of (await catalogue()).listed.filter(({ own }) => own))
      for (const { name, severity } of await failingChecks(deps.db, pipeline))
        failing.push({ labels: { pipeline: pipeline.name, check: name, severity }, value: 1 });
    return failing;
  });
};

const watchHolds = ({ metrics, log, env }: GaugeDeps, declared: () => Promise<readonly Pipeline[]>): void => {
  type Holds = (readonly [pipeline: string, SourceHold])[];
  let cached: Promise<Holds> | undefined;
  let fetchedAt = Number.NEGATIVE_INFINITY;
  const fetchHolds = (): Promise<Holds> => {
    if (cached && performance.now() - fetchedAt < holdEveryMs) return cached;
    fetchedAt = performance.now();
    cached = declared().then(async (pipelines) => (await Promise.all(pipelines.map(holdOf))).flat());
    return cached;
  };
  const holdOf = async (pipeline: Pipeline): Promise<Holds> => {
    const { hold, error } = await fetchRetention(pipeline, env);
    if (error !== null)
      log.warn({ pipeline: pipeline.name }, `could not read the WAL retained by the source: ${error}`);
    return hold ? [[pipeline.name, hold]] : [];
  };
  const ofHolds = (name: string, help: string, value: (hold: SourceHold) => number): void => {
    new Gauge({
      name,
      help,
      labelNames: ['pipeline'] as const,
      registers: [metrics],
      async collect() {
        this.reset();
        for (const [pipeline, hold] of await fetchHolds()) this.set({ pipeline }, value(hold));
      },
    });
  };
  ofHolds(
    'lastro_pipeline_source_kept_bytes',
    "Bytes of WAL that the source retains for a pipeline. An unread replication slot fills the source's disk.",
    ({ bytes }) => bytes,
  );
  ofHolds(
    'lastro_pipeline_source_unread_seconds',
    'Seconds since the replication slot of a pipeline was last read.',
    ({ unreadSeconds }) => unreadSeconds ?? 0,
  );
};
