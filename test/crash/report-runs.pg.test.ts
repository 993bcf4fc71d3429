// @module-tag slow
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { cancelRun, listRuns, type Run } from '../../src/platform/jobs/runs.ts';
import { retryReport } from '../../src/reports/queues.ts';
import { cancelReport, findReport } from '../../src/reports/requests/requests.ts';
import { type RunDeps, runReport } from '../../src/reports/requests/run.ts';
import { expectEndedOnce, notifyingAll, openReportFixture, type ReportFixture } from './report-fixture.ts';

// Tests that `lastro runs` handles reports like any other kind of run.

let fixture: ReportFixture;
beforeAll(async () => {
  fixture = await openReportFixture();
});
afterAll(() => fixture.close());
afterEach(() => fixture.clear());

const signal = new AbortController().signal;
const runsOf = (subject: string): Promise<Run[]> => listRuns(fixture.deps.db, { kinds: ['report'], subject });
const reportOf = (id: string) => findReport(fixture.deps.db, null, id);
const retry = async (id: string): Promise<void> => {
  const [run] = await runsOf(id);
  if (run) await retryReport({ pool: fixture.deps.db, jobs: fixture.deps.jobs }, run, 'ana@night');
};

/** Starts generating a report that runs until it is aborted. */
const endless = async (id: string): Promise<{ run: Run; ended: Promise<unknown> }> => {
  const begun = Promise.withResolvers<void>();
  const produce: RunDeps['maker']['produce'] = (_, options) =>
    new Promise((_resolve, reject) => {
      options.progress?.({ rows: 3, expectedRows: 10 });
      options.signal.addEventListener('abort', () => reject(options.signal.reason as Error));
      begun.resolve();
    });
  const ended = runReport({ ...fixture.deps, maker: { ...fixture.deps.maker, produce } }, { id, signal });
  await begun.promise;
  const [run] = await runsOf(id);
  return { run: run ?? expect.unreachable(), ended };
};

describe('report runs', () => {
  it("records a report run's requester, progress and log", async () => {
    const id = await fixture.place('area-CRD01', 'ord-1');
    await runReport(fixture.deps, { signal });
    const [run] = await runsOf(id);
    expect(run).toMatchObject({
      state: 'done',
      trigger: 'api',
      startedBy: 'area-CRD01',
      source: 'order-events as csv',
      progress: { done: 10, total: 10, unit: 'rows' },
      counts: { rows: 10, bytes: expect.any(Number) },
      log: expect.stringContaining('generated: 10 rows'),
    });
  });

  it("cancelling a report's run also cancels the report, with exactly one audit entry", async () => {
    const id = await fixture.place('client', 'ord-1');
    const { run, ended } = await endless(id);
    await expect.poll(async () => (await reportOf(id)).progress?.rows).toBe(3);
    await cancelRun(fixture.deps.db, run.runId, 'ana@night');
    await ended;
    expect(await reportOf(id)).toMatchObject({ status: 'cancelled', execution: 1 });
    expect(await runsOf(id)).toMatchObject([{ state: 'cancelled' }]);
    const { rows } = await fixture.deps.db.query(
      `SELECT quem FROM trilha_auditoria WHERE recurso = $1 AND acao = 'report.cancel'`,
      [id],
    );
    expect(rows).toEqual([{ quem: 'ana@night' }]);
  });

  it('does not resume a cancelled report run whose process died', async () => {
    const id = await fixture.place('client', 'ord-1');
    const { run } = await endless(id);
    await cancelRun(fixture.deps.db, run.runId, 'ana@night');
    await fixture.claimsRunOut();
    await runReport(fixture.deps, { signal });
    expect(await reportOf(id)).toMatchObject({ status: 'cancelled', execution: 2 });
  });

  it('cancels the run when its report is cancelled', async () => {
    const id = await fixture.place('client', 'ord-1');
    const { ended } = await endless(id);
    const principal = { clientId: 'client', subject: 'client', scopes: new Set<string>() };
    const caller = { ...principal, areas: new Set<string>(), clients: new Set<string>() };
    await cancelReport(fixture.deps, { principal: caller, requestId: 'req_x', origin: 'api' }, id);
    expect(await runsOf(id)).toMatchObject([{ state: 'cancelled', error: 'cancelled by client' }]);
    // The generating process notices the cancellation and stops.
    await ended;
  });
});

describe('retry of a failed report', () => {
  it('regenerates a retried report under the same id, and notifies again', async () => {
    const id = await fixture.place('client', 'ord-1', notifyingAll);
    const failing = { ...fixture.deps, limits: { ...fixture.deps.limits, maxSeconds: 0 } };
    const produce: RunDeps['maker']['produce'] = (_, options) =>
      new Promise((_resolve, reject) => {
        options.signal.addEventListener('abort', () => reject(options.signal.reason as Error));
        if (options.signal.aborted) reject(options.signal.reason as Error);
      });
    await runReport({ ...failing, maker: { ...fixture.deps.maker, produce } }, { signal });
    expect((await reportOf(id)).failure).toMatchObject({ reason: 'time_limit' });
    await retry(id);
    await runReport(fixture.deps, { signal });
    expect(await reportOf(id)).toMatchObject({ status: 'completed', failure: null, attempts: 1 });
    expect(await runsOf(id)).toMatchObject([
      { state: 'done', trigger: 'retry', startedBy: 'ana@night' },
      { state: 'failed', error: expect.stringContaining('exceeded the time limit') },
    ]);
    const { rows } = await fixture.deps.db.query(
      `SELECT count(*)::int AS n FROM emails WHERE email_id LIKE $1`,
      [`${id}.%`],
    );
    expect(rows).toEqual([{ n: 2 }]);
    await expect(retry(id)).rejects.toThrow('only a recently failed');
  });

  it('generates a report only once if it is retried twice concurrently', async () => {
    const id = await fixture.place('client', 'ord-1', notifyingAll);
    const principal = { clientId: 'client', subject: 'client', scopes: new Set<string>() };
    const caller = { ...principal, areas: new Set<string>(), clients: new Set<string>() };
    const { ended } = await endless(id);
    await cancelReport(fixture.deps, { principal: caller, requestId: 'req_x', origin: 'api' }, id);
    await ended;
    const retries = await Promise.allSettled([retry(id), retry(id)]);
    expect(retries.map(({ status }) => status).sort()).toEqual(['fulfilled', 'rejected']);
    while (await runReport(fixture.deps, { signal }));
    await expectEndedOnce(fixture, [id]);
  });
});
