import type { Window } from '../platform/ledger/ledger.ts';
import { allIntervals } from '../platform/ledger/queries.ts';
import type { Db } from '../platform/postgres/pool.ts';
import type { Pipeline } from './definition/declaration.ts';
import { cadencesOf } from './definition/windows.ts';
import type { DueOptions } from './due-windows.ts';

const maxNamed = 20;

export const describeMissing = ({ name }: Pipeline, cadence: string, { from, to }: Window): string =>
  `${name} lacks the ${cadence} window [${from.toISOString()}, ${to.toISOString()})`;

/**
 * Names the first windows that have used up their attempts, except those in `due`. A window that an operator skipped or
 * rolled back is not missing.
 */
export const abandonedWindows = async (
  db: Db,
  pipeline: Pipeline,
  { cadence, due = [] }: Pick<DueOptions, 'cadence'> & { readonly due?: readonly Window[] },
): Promise<string[]> => {
  const missing: string[] = [];
  for (const source of cadence ? [cadence] : cadencesOf(pipeline).map(({ name }) => name)) {
    for await (const hole of allIntervals(db, { pipeline: pipeline.name, source, states: ['hole'] })) {
      const isDue = due.some(({ from }) => from.getTime() === hole.from.getTime());
      if (hole.attempts >= hole.maxAttempts && !isDue) missing.push(describeMissing(pipeline, source, hole));
      if (missing.length === maxNamed) return missing;
    }
  }
  return missing;
};
