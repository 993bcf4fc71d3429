import type { Run } from './runs.ts';

/** One schedule of any scheduler, as `lastro schedules` lists it. */
export type Schedule = {
  /** A kind of run such as `consolidate`, `pipeline` or `report`, or `internal` for housekeeping jobs. */
  readonly kind: string;
  /** What is scheduled: the name of a table, pipeline or job queue, or the id of a report schedule. */
  readonly name: string;
  readonly cron: string;
  readonly timeZone: string;
  /**
   * The next run's time. Null if the schedule expires before then, or is not a cron expression. In the past
   * if the run is due and no worker has picked it up yet.
   */
  readonly nextRunAt: Date | null;
  readonly lastRun: Pick<Run, 'runId' | 'state' | 'startedAt' | 'error'> | null;
  /** Why no run started the last time the schedule was due. Only report schedules record this. */
  readonly error: string | null;
  readonly details: string;
  /** A consolidation's source and options. */
  readonly input?: object;
  /** Whether a consolidation is in `consolidations.yml`, rather than stored. */
  readonly isDeclared?: boolean;
};
