/** A source may answer with nothing while it is late or broken. Such a window is requested again on the next three nights. */
import type { Window } from '../platform/ledger/ledger.ts';
import type { Db } from '../platform/postgres/pool.ts';
import type { Pipeline } from './definition/declaration.ts';
import {
  type CadenceName,
  cutRange,
  dayMs,
  hourMs,
  lookbackOf,
  rangedCadence,
  stepsOf,
} from './definition/windows.ts';

const maxRepeats = 3;
/** The nights need not be consecutive, so a window is repeated for this long. */
const repeatDays = 7;
const comparedWeeks = 4;
/** A window is repeated once a day, not with every hourly run or every retry. */
const pauseMs = 20 * hourMs;

type Answer = Window & { readonly setId: string; readonly at: Date; readonly hasRecords: boolean };

const answersSince = async (
  db: Db,
  pipeline: string,
  cadence: CadenceName,
  since: Date,
): Promise<Answer[]> => {
  const { rows } = await db.query<Answer>(
    `SELECT set_id AS "setId", range_from AS "from", range_to AS "to", completed_at AS at, coalesce(max(records), 0) > 0 AS "hasRecords"
     FROM pipeline_sets s JOIN pipeline_captures USING (set_id)
     WHERE s.pipeline = $1 AND s.source = $2 AND state = 'merged' AND window_to > $3 AND refused IS NULL AND NOT progress ? 'removes'
     GROUP BY 1, 2, 3, 4`,
    [pipeline, cadence, since],
  );
  return rows;
};

const answersAt = (answers: readonly Answer[], ms: number): Answer[] =>
  answers.filter(({ from, to }) => from.getTime() <= ms && ms < to.getTime());

/**
 * Whether most of the same times in the earlier weeks had records. In a pipeline's first week any earlier day counts,
 * because the others may be empty through the same outage.
 */
const usuallyHasRecords = (answers: readonly Answer[], ms: number): boolean => {
  const earlier = (count: number, days: number): Answer[][] =>
    Array.from({ length: count }, (_, at) => answersAt(answers, ms - (at + 1) * days * dayMs)).filter(
      (found) => found.length > 0,
    );

  const weeks = earlier(comparedWeeks, 7);
  const isFilled = (found: readonly Answer[]): boolean => found.some(({ hasRecords }) => hasRecords);
  return weeks.length > 0 ? 2 * weeks.filter(isFilled).length >= weeks.length : earlier(6, 1).some(isFilled);
};

/** Returns the unusually empty windows to request again, along with the new or retried one that begins at `next`. */
export const emptyWindows = async (
  db: Db,
  pipeline: Pipeline,
  name: CadenceName,
  { next, now, isRetry }: { readonly next: Date; readonly now: Date; readonly isRetry: boolean },
): Promise<Window[]> => {
  const cadence = rangedCadence(pipeline, name);
  if (!cadence || cadence.every === 'minute') return [];

  const steps = stepsOf(pipeline, cadence);
  const from = steps.floor(new Date(next.getTime() - repeatDays * dayMs));
  const answers = await answersSince(
    db,
    pipeline.name,
    name,
    new Date(from.getTime() - comparedWeeks * 7 * dayMs),
  );

  return cutRange({ from, to: lookbackOf(pipeline, name, next).from }, steps, 1).filter((window) => {
    const middle = (window.from.getTime() + window.to.getTime()) / 2;
    const own = answersAt(answers, middle);
    const requests = new Set(own.map(({ setId }) => setId)).size;
    if (requests === 0 || requests > maxRepeats || own.some(({ hasRecords }) => hasRecords)) return false;

    const isFrequent = cadence.every === 'hour' || isRetry;
    const isResting = isFrequent && own.some(({ at }) => now.getTime() - at.getTime() < pauseMs);
    return !isResting && usuallyHasRecords(answers, middle);
  });
};
