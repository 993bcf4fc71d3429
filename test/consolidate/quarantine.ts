import { readQuarantine } from '../../src/consolidate/writing/quarantine.ts';
import { openSession } from '../../src/lake/lake.ts';

type Arguments = Parameters<typeof readQuarantine>;

/** A consolidated table's open quarantine entries, oldest first. */
export const listQuarantine = async (deps: Arguments[0], table: string, filter: Arguments[3] = {}) => {
  await using session = await openSession(deps.lake);
  return await readQuarantine(deps, session, table, filter);
};
