import type { Pool } from 'pg';
import { reportOutcome, type ServiceNow } from '../../platform/jobs/incidents.ts';
import type { Log } from '../../platform/log.ts';
import type { Pipeline } from '../definition/declaration.ts';
import { formatAge, tableAges, windowAge } from './freshness.ts';
import { fetchRetention, formatRetention, isRetentionCritical } from './replication-lag.ts';

export type AlertDeps = {
  readonly db: Pool;
  readonly clock: () => Date;
  readonly log: Log;
  /** Environment with the sources' addresses and secrets, needed to query their WAL retention. */
  readonly env: NodeJS.ProcessEnv;
  readonly serviceNow?: ServiceNow | undefined;
};

const titles = {
  stale: (pipeline: string) => `Pipeline ${pipeline} is stale`,
  stale_tables: (pipeline: string) => `Tables of pipeline ${pipeline} are stale`,
  source_log: (pipeline: string) => `The source of pipeline ${pipeline} retains too much WAL`,
};

/** Opens or updates the incident for a problem, or resolves it if `trouble` is undefined. */
const reportState = async (
  deps: AlertDeps,
  { name }: Pipeline,
  what: keyof typeof titles,
  trouble: string | undefined,
): Promise<void> => {
  const id = `lastro:pipeline:${name}:${what}`;
  const title = titles[what](name);
  const warn = (message: string): void => deps.log.warn({ subject: id }, message);
  if (trouble !== undefined) warn(`${title}: ${trouble}`);
  const subject = { id, title, part: 'Lastro pipelines' };
  await reportOutcome({ ...deps, notice: ({ message }) => warn(message) }, subject, {
    error: trouble,
    docs: 'docs/data/pipelines.md',
  });
};

const maxShown = 20;

/**
 * Checks one pipeline's alerts: stale windows, stale tables or groups, and the WAL that its source retains.
 */
export const alertOn = async (deps: AlertDeps, pipeline: Pipeline): Promise<void> => {
  const { freshness } = pipeline;
  if (freshness) {
    const age = await windowAge(deps.db, pipeline, deps.clock());
    const ended = Number.isFinite(age) ? `${Math.round(age)} h ago` : 'never';
    const isStale = age > freshness.hours;
    const trouble = isStale
      ? `its newest window ended ${ended}, the target is ${freshness.hours} h`
      : undefined;
    await reportState(deps, pipeline, 'stale', trouble);
  }
  if (freshness?.tables?.length) {
    const stale = (await tableAges(deps.db, pipeline, deps.clock())).filter((each) => each.stale);
    const shown = stale.slice(0, maxShown).map(formatAge);
    if (stale.length > maxShown) shown.push(`and ${stale.length - maxShown} more`);
    await reportState(deps, pipeline, 'stale_tables', shown.join('; ') || undefined);
  }
  // An unavailable source is ignored here: it fails the run, which raises its own alert.
  const { hold } = await fetchRetention(pipeline, deps.env);
  if (hold)
    await reportState(
      deps,
      pipeline,
      'source_log',
      isRetentionCritical(hold) ? formatRetention(hold) : undefined,
    );
};
