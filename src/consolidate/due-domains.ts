import { findTable, modelsReading, readStaleness } from '../lake/lake.ts';
import { withOpened } from '../platform/cli/context.ts';
import { ExpectedError } from '../platform/errors.ts';
import { failingSubjects } from '../platform/jobs/latest-runs.ts';
import { listRuns } from '../platform/jobs/runs.ts';
import type { DueRun } from '../platform/jobs/work.ts';
import type { Db } from '../platform/postgres/pool.ts';
import { type Consolidation, scheduledConsolidations } from './declared.ts';
import { domainsOf } from './definitions.ts';
import { domainTable } from './domains/graph.ts';
import type { DueDeps } from './due.ts';
import { domainsKind, pipeline } from './runs.ts';

/** An invalid file counts too, so that a run reports it. */
const hasStaleDomain = async (db: Db, consolidation: Consolidation): Promise<boolean> => {
  const readers = await modelsReading(db, consolidation.input.table);

  try {
    for (const domain of (await domainsOf(consolidation)) ?? []) {
      const table = domainTable(consolidation.input.table, domain);
      // The same file may have been built from another consolidation's events, as before a rename was undone.
      if (!readers.includes(table) || (await readStaleness(db, { table, hash: domain.hash }))) return true;
    }
    return false;
  } catch (error) {
    if (error instanceof ExpectedError) return true;
    throw error;
  }
};

/** Whether a scheduled consolidation loaded its events and then failed. It stays due, and tries its domains again. */
const hasFailedInDomains = async (db: Db, table: string): Promise<boolean> => {
  const [latest] = await listRuns(db, { kinds: [pipeline], subject: table, limit: 1 });
  return latest?.state === 'failed' && latest.trigger === 'schedule' && latest.counts !== null;
};

/** Whether a worker's refresh failed last. Only another one resolves its incident, even if a consolidation has built the domains. */
const hasFailedRefresh = async (db: Db, table: string): Promise<boolean> => {
  const [latest] = await listRuns(db, { kinds: [domainsKind], subject: table, limit: 1 });
  return latest?.state === 'failed' && latest.trigger !== 'terminal';
};

type Input = { table: string; domains: string; maxMemoryMb?: number | undefined };

/** Yields the scheduled consolidations with a domain whose file or sources changed, or whose last refresh failed. */
export async function* dueDomains({ db, config, openLake }: DueDeps): AsyncGenerator<DueRun<Input>> {
  const failing = await failingSubjects(db, domainsKind);

  for (const consolidation of await scheduledConsolidations(db, config)) {
    const { table, domains, maxMemoryMb } = consolidation.input;
    if (domains === undefined || (await hasFailedInDomains(db, table))) continue;

    const hasFailed = failing.includes(table) || (await hasFailedRefresh(db, table));
    const isDue = hasFailed || (await hasStaleDomain(db, consolidation));
    if (isDue && (await withOpened(openLake(), ({ lake }) => findTable(lake, table)))) {
      yield { input: { table, domains, maxMemoryMb } };
    }
  }
}
