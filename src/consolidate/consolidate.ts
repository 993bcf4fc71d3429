import { mkdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { findTable, requireTransactions } from '../lake/lake.ts';
import { ExpectedError } from '../platform/errors.ts';
import { isInPass } from '../platform/jobs/in-pass.ts';
import { type LeasedRun, runOrigin, runUnderLease } from '../platform/jobs/runs.ts';
import { type Notice, noticeTexts, type OnNotice } from '../shared/notice.ts';
import { plainCount } from '../shared/wording/counted.ts';
import { refreshDomains } from './domains/refresh.ts';
import { staleDomainNotices, staleDomains } from './domains/stale.ts';
import { declaredDetails, formerSources } from './edits.ts';
import { planRun, runBatches } from './ingest.ts';
import type { Report } from './ingest-batch.ts';
import { domainFailedNotice } from './notices.ts';
import type { Plan } from './plan.ts';
import { openReaders, type Readers } from './reading/pool.ts';
import type { ConsolidateDeps, Consolidated, ConsolidateRequest, HeldRequest } from './request.ts';
import { addPlans, emptyPlan } from './rounds.ts';
import { failDay, pipeline, startDay } from './runs.ts';
import { openBatchSession } from './shared-batches.ts';

export {
  type Consolidation,
  declaredConsolidations,
  scheduledConsolidations,
  storedConsolidations,
} from './declared.ts';
export { checkConsolidation, domainsOf } from './definitions.ts';
export { openDelivery } from './dependencies.ts';
export { domainDefinition, domainTable } from './domains/definition.ts';
export type { Domain } from './domains/models.ts';
export { currentFolder, withCurrentFolder } from './domains/stored-folder.ts';
export { draftEmptyEvents, draftEvents } from './drafts.ts';
export { forgetConsolidation, scheduleWriting } from './dropping.ts';
export { changeFeedback } from './feedback/changes.ts';
export type { Failpoint, Report } from './ingest-batch.ts';
export { refuseRenamedEvents, renameConsolidation } from './renaming.ts';
export type { ConsolidateDeps, Consolidated, ConsolidateRequest } from './request.ts';
export { consolidationWarnings } from './warnings.ts';
export { quarantineTable } from './writing/tables.ts';

/** Returns the plan that a run would execute now. Changes nothing and takes no lease. */
export const planOnly = async (
  deps: Pick<ConsolidateDeps, 'pool' | 'lake' | 'limits' | 'clock' | 'report'>,
  request: ConsolidateRequest,
): Promise<Plan> => {
  const readers = readersOf(deps, request);
  try {
    const former = await formerSources(deps.pool, request.table, request.source.url);
    const rounds = await Array.fromAsync(
      planRun(
        deps,
        { ...request, formerSources: former },
        readers,
        await findTable(deps.lake, request.table),
      ),
    );
    return { ...rounds.reduce(addPlans, emptyPlan), batches: rounds.flatMap(({ batches }) => batches) };
  } finally {
    await readers.close();
  }
};

/**
 * Ingests every source object that no earlier run ingested: valid documents become rows, and the rest goes to
 * the quarantine table. Each batch is one commit (rows, quarantine, index of processed objects, offsets,
 * ledger, pending feedback), so a run that is killed and restarted produces the same table.
 *
 * Only one run per table is active at a time. The domains are refreshed afterwards, each in its own run.
 * @throws ExpectedError if the catalog cannot share a transaction with the database or the source cannot be
 * listed (nothing was done), if the store refuses every new file, or if a batch exceeded its memory or time limit
 * @throws LeaseHeldError if another run has the table's lease; the message names the holder
 * @throws FenceLostError if the run was superseded; nothing of the rejected batch was committed
 * @throws ExpectedError if a SQL model failed, or violated its key or a test; the events are committed
 */
export const consolidate = async (
  deps: ConsolidateDeps,
  request: ConsolidateRequest,
): Promise<Consolidated> => {
  const { lake } = deps;
  const { table, source, input, signal } = request;
  // The reader threads do not need the table's lease, so they start before it is requested.
  const readers = readersOf(deps, request);
  let interval = '';
  try {
    requireTransactions(lake, 'consolidation');
    const schemas = request.hasOwnSchema ? undefined : deps.schemas;
    const details = request.isDeclared
      ? await declaredDetails(deps.pool, { table, source: source.url, schemas })
      : { formerSources: await formerSources(deps.pool, table, source.url) };
    const ingested = await runUnderLease(
      { ...deps, signal },
      {
        kind: pipeline,
        subject: table,
        source: source.url,
        input,
        details,
        onStart: async (tx, held) => {
          interval = await startDay(tx, { ...held, table, source: source.url });
        },
        onFailure: (tx, run, error) => failDay(tx, run, interval, error),
      },
      (held) => runHeld(deps, { ...request, ...details, readers, signal: held.signal }, held, interval),
    );
    return await withDomains(deps, request, ingested);
  } finally {
    await readers.close();
  }
};

const readersOf = (
  { limits }: Pick<ConsolidateDeps, 'limits'>,
  { readers, source, signal }: ConsolidateRequest,
): Readers => readers ?? openReaders({ source, limits: limits.read, signal });

/** Wraps a reporter so that progress and notices also go to the run's record. */
const recorded = ({ progress, note }: LeasedRun, report: Report = {}): Report => {
  let total = 0;
  let done = 0;
  return {
    ...report,
    planned: (plan) => {
      total = plan.files;
      report.planned?.(plan);
    },
    progress: (files, bytes) => {
      done += files;
      progress({ done, total, unit: 'files' });
      report.progress?.(files, bytes);
    },
    notice: (notice) => {
      note(notice.message);
      report.notice?.(notice);
    },
  };
};

type Ingested = Omit<Consolidated, 'domains' | 'domainNotices'>;

const runHeld = async (
  { report, ...others }: ConsolidateDeps,
  request: HeldRequest,
  held: LeasedRun,
  interval: string,
): Promise<Ingested> => {
  const { table, source, readers, signal } = request;
  const run = { ...held, table, source: source.url };
  const deps = { ...others, report: recorded(held, report) };
  const folder = join(deps.stagingFolder, table);
  // This run holds the table's lease, so it can delete staging files left by a killed run. A run that lost
  // the lease and is still writing there will fail, as its commit would anyway.
  await rm(folder, { recursive: true, force: true });
  await mkdir(folder, { recursive: true });
  await using opened = new AsyncDisposableStack();
  opened.defer(() => rm(folder, { recursive: true, force: true }));
  const session = opened.use(await openBatchSession(deps, folder));
  opened.defer(readers.close);
  return {
    runId: run.runId,
    ...(await runBatches(deps, request, { run, readers, folder, session, signal }, interval)),
  };
};

/** @throws ExpectedError if a domain failed, unless a worker started the run: the domain's own run reports that */
const withDomains = async (
  deps: ConsolidateDeps,
  { table, signal }: ConsolidateRequest,
  ingested: Ingested,
): Promise<Consolidated> => {
  const { runId, summary, notices, incomplete } = ingested;
  const domainNotices: Notice[] = [];
  const notice: OnNotice = (each) => {
    domainNotices.push(each);
    deps.report?.notice?.(each);
  };

  const domains = isInPass() ? [] : (deps.domains ?? []);
  await using session = domains.length > 0 ? await openBatchSession(deps, deps.stagingFolder) : undefined;
  const { built, waiting, failures } = session
    ? await refreshDomains({ ...deps, session, notice }, { table, runId, signal })
    : { built: [], waiting: new Map<string, Notice>(), failures: [] };
  await deps.failpoint?.('before-feedback');

  const isByWorker = runOrigin().jobId !== undefined;
  if (failures.length > 0 && !isByWorker) {
    const current = `${domains.length - failures.length - waiting.size} of ${plainCount(domains.length, 'domain is', 'domains are')} up to date`;
    throw new ExpectedError(
      `${failures.join('; ')}. Run ${runId} committed ${plainCount(summary.rows, 'new event')} to ${table}, and ${current}`,
      1,
    );
  }

  const stale = isByWorker && deps.domains?.length ? [] : await staleDomains(deps, table);
  return {
    ...ingested,
    domains: built,
    domainNotices: noticeTexts(domainNotices),
    notices: [
      ...notices,
      ...noticeTexts([
        ...failures.map((failure) => domainFailedNotice({ failure })),
        ...waiting.values(),
        ...staleDomainNotices(stale.filter((name) => !waiting.has(name))),
      ]),
    ],
    incomplete: [...incomplete, ...stale.map((domain) => `${domain} is stale`)],
  };
};
