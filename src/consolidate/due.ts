/** Which entries of `consolidations.yml` are due. The job queue knows only the stored schedules. */
import { hash } from 'node:crypto';
import type { ConfiguredLake } from '../lake/lake.ts';
import type { Config } from '../platform/config.ts';
import { isScheduleDue, recordCompleted } from '../platform/jobs/completions.ts';
import { keepFailures, reviewFailures } from '../platform/jobs/latest-runs.ts';
import type { RunWorkDeps } from '../platform/jobs/perform.ts';
import type { DueRun } from '../platform/jobs/work.ts';
import { type Consolidation, scheduledConsolidations } from './declared.ts';
import { pipeline as kind } from './runs.ts';

export type DueDeps = RunWorkDeps & {
  readonly config: Config;
  readonly clock: () => Date;
  readonly openLake: () => Promise<ConfiguredLake>;
};

/** Hashes an entry without the place of the configuration folder, which may be new in each pass. */
const versionOf = (entry: Consolidation): string =>
  hash('sha256', JSON.stringify(entry).replaceAll(process.env['LASTRO_CONFIG_ROOT'] ?? '', ''));

const isWaiting = async ({ db }: DueDeps, version: string): Promise<boolean> => {
  const sql = `SELECT FROM pgboss.job WHERE name = $1 AND state = 'created' AND data ->> 'version' = $2 LIMIT 1`;
  return (await db.query(sql, [kind, version])).rowCount === 1;
};

/** Yields the entries that are new, changed or past their time. Permanent workers queue each once for that time. */
export async function* dueConsolidations(deps: DueDeps): AsyncGenerator<DueRun<Consolidation['input']>> {
  const { db, config, clock, ignoresPauses } = deps;
  const scheduled = await scheduledConsolidations(db, config);

  // A worker without these settings cannot tell whether an entry was removed.
  const review = config.LASTRO_CONSOLIDATIONS || config.LASTRO_CONFIG ? reviewFailures : keepFailures;
  await review(
    db,
    kind,
    scheduled.map(({ input }) => input.table),
  );

  for (const entry of scheduled.filter(({ isDeclared }) => isDeclared)) {
    const { input, cron } = entry;
    const version = versionOf(entry);
    const run = { kind, subject: input.table, cron, version };
    const queueing = { ...run, kind: 'consolidate-due' };
    if (!(await isScheduleDue(deps, run))) continue;

    if (ignoresPauses) {
      yield { input, version };
    } else if ((await isScheduleDue(deps, queueing)) && !(await isWaiting(deps, version))) {
      yield { input, version };
      await recordCompleted(db, { ...queueing, startedAt: clock() });
    }
  }
}
