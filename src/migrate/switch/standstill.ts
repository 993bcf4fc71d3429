import { isDeepStrictEqual } from 'node:util';
import { ExpectedError } from '../../platform/errors.ts';
import { countChanges, isTracked } from '../copy/changes.ts';
import { counterStatements, readCounters } from '../copy/counters.ts';
import type { Copied } from '../copy/run.ts';
import { byName } from '../plan/model.ts';
import type { Plan } from '../plan/plan-file.ts';
import type { SqlServer } from '../sqlserver/connection.ts';

/** A reason to thaw the source instead of switching. */
export class AbandonedFreezeError extends ExpectedError {
  /** What to report instead of `message` if the thaw fails. */
  readonly withoutThaw: string;

  constructor(reason: string, advice?: string) {
    const wording = (outcome: string): string => [reason, outcome, advice].filter(Boolean).join('. ');
    super(wording('The source was thawed and nothing was switched'), 1);
    this.withoutThaw = wording('Nothing was switched');
  }
}

/**
 * Returns the change-tracked tables that were written after a copy began. An incrementally copied table also
 * counts if its change tracking was reset, as TRUNCATE TABLE does. Writes to the other tables are detected by
 * the final byte comparison instead.
 */
export const writtenSince = async (
  server: SqlServer,
  plan: Plan,
  { model, version, changes }: Copied,
): Promise<string[]> => {
  const sources = byName(model.tables);
  const written: string[] = [];
  for (const table of plan.tables.filter((each) => isTracked(each, sources.get(each.source)))) {
    const count = await countChanges(server, table, version);
    if (count === undefined ? changes.has(table.source) : count > 0) written.push(table.source);
  }
  return written;
};

/**
 * Checks that the source database has not been written to since the cutover froze and copied it.
 * @throws ExpectedError if its rows, identity counters or sequences have changed
 */
export const requireStandstill = async (server: SqlServer, plan: Plan, copied: Copied): Promise<void> => {
  const before = counterStatements(plan, copied.counters);
  const advanced = counterStatements(plan, await readCounters(server, copied.model))
    .filter((now, at) => !isDeepStrictEqual(now, before[at]))
    .map(({ name }) => name);
  const written = new Set([...(await writtenSince(server, plan, copied)), ...advanced]);
  if (written.size === 0) return;
  throw new AbandonedFreezeError(
    `The freeze did not hold: ${[...written].join(', ')} changed after --freeze returned`,
    'Check that the command stops every writer',
  );
};
