import type { Pool } from 'pg';
import { type Counters, firstTaken, identityCounters, sequenceCounters } from '../copy/counters.ts';
import type { Doubt } from '../plan/finding.ts';
import type { Plan } from '../plan/plan-file.ts';
import { nextOf } from './target-facts.ts';

/**
 * Returns a doubt for each identity or sequence of the target that will generate a value that a row already has, and a
 * remark for each identity that was moved past its rows because the source's would.
 */
export const collisionsOf = async (
  pool: Pool,
  plan: Plan,
  { identities }: Counters,
): Promise<{ doubts: Doubt[]; remarks: string[] }> => {
  const [doubts, remarks]: [Doubt[], string[]] = [[], []];

  for (const counter of [...(await identityCounters(pool, plan)), ...(await sequenceCounters(pool, plan))]) {
    const { source, table, column, isIdentity } = counter;
    const next = await nextOf(pool, counter.sequence);
    const taken = await firstTaken(pool, counter, next);
    const inSource = isIdentity ? identities.get(source) : undefined;

    if (taken !== undefined) {
      const remedy = isIdentity
        ? `DBCC CHECKIDENT ('${source}', RESEED)`
        : `ALTER SEQUENCE ${source} RESTART`;
      doubts.push({
        finding: `collision:${table}.${column}`,
        words: `New rows of ${table} will repeat the existing ${column} ${taken}: its next value is ${next}. Correct the source with ${remedy} and copy again, or call setval in transform/.`,
      });
    } else if (inSource !== undefined && (await firstTaken(pool, counter, inSource)) === inSource) {
      remarks.push(
        `The identity of ${table} continues from ${next}, not from the source's ${inSource}, which a row already has.`,
      );
    }
  }
  return { doubts, remarks };
};
