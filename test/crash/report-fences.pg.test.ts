import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { ReportTooLargeError } from '../../src/platform/io/writers/too-large.ts';
import { renewLease } from '../../src/platform/ledger/leases.ts';
import { fenceOf } from '../../src/reports/requests/queue.ts';
import { type RunDeps, runReport } from '../../src/reports/requests/run.ts';
import { notifyingAll, openReportFixture, type ReportFixture } from './report-fixture.ts';

// Tests that a slow process has no effect after another one takes over its report. The checks in
// report-faults.pg.test.ts (finished once, intact files) cannot detect this, because the stale process's file
// is intact too.

let fixture: ReportFixture;
beforeAll(async () => {
  fixture = await openReportFixture();
});
afterAll(() => fixture.close());
afterEach(() => fixture.clear());

const signal = new AbortController().signal;

type Row = { status_relatorio: string; execucao: string; tentativas: number };

const rowOf = async (id: string): Promise<Row & { objeto: string | null; holder: string | null }> => {
  const { rows } = await fixture.deps.db.query(
    `SELECT status_relatorio, execucao::text, tentativas, objeto, holder
     FROM relatorios JOIN leases ON name = ('report/' || relatorio_id) COLLATE "default" WHERE relatorio_id = $1`,
    [id],
  );
  return rows[0];
};

/** Starts generating the report and pauses at the failpoint until `resume` is called. */
const stopAt = async (point: string, change: Partial<RunDeps> = {}) => {
  const met = Promise.withResolvers<void>();
  const resumed = Promise.withResolvers<void>();
  const ended = runReport(
    {
      ...fixture.deps,
      ...change,
      reached: (passed) => {
        if (passed !== point) return;
        met.resolve();
        return resumed.promise;
      },
    },
    { signal },
  );
  await met.promise;
  return {
    resume: async () => {
      resumed.resolve();
      await ended;
    },
  };
};

/**
 * Pauses one process at `point`, then lets a second one take over its report and pause right after claiming
 * it.
 */
const takenOver = async (point: string, change: Partial<RunDeps> = {}) => {
  const id = await fixture.place('client', 'ord-1', notifyingAll);
  const slow = await stopAt(point, { ...change, holder: 'slow' });
  await fixture.claimsRunOut();
  const second = await stopAt('report-claimed', { holder: 'second' });
  return { id, slow, second };
};

const untouched = { status_relatorio: 'em_andamento', execucao: '2', tentativas: 2, holder: 'second' };

describe('report fencing after a takeover', () => {
  it('prevents a stale process from finishing the report, and removes its upload', async () => {
    const { id, slow, second } = await takenOver('report-uploaded');
    await slow.resume();
    expect(await rowOf(id)).toMatchObject({ ...untouched, objeto: null });
    const stored: string[] = [];
    for await (const { key } of fixture.store.list('reports/')) stored.push(key);
    expect(stored).toEqual([]);
    await second.resume();
    expect(await rowOf(id)).toMatchObject({
      status_relatorio: 'concluido',
      objeto: expect.stringMatching(/\/2\.csv$/),
    });
  });

  it.each([
    ['fail it for good', new ReportTooLargeError('too many rows')],
    ['put it back for another try', new Error('the disk is full')],
  ])('a stale process whose report was taken over cannot %s', async (_, error) => {
    const maker = { ...fixture.deps.maker, produce: () => Promise.reject(error) };
    const { id, slow, second } = await takenOver('report-allowed', { maker });
    await slow.resume();
    expect(await rowOf(id)).toMatchObject(untouched);
    await second.resume();
    expect(await rowOf(id)).toMatchObject({ status_relatorio: 'concluido', tentativas: 2 });
  });

  it("a stale process whose report was taken over cannot renew the report's lease", async () => {
    const { id, slow, second } = await takenOver('report-allowed');
    const renew = (execution: number) => renewLease(fixture.deps.db, fenceOf({ id, execution }), 60_000);
    expect(await renew(1)).toBe('lost');
    expect(await rowOf(id)).toMatchObject(untouched);
    expect(await renew(2)).toBe('renewed');
    await second.resume();
    await slow.resume();
    expect(await rowOf(id)).toMatchObject({ objeto: expect.stringMatching(/\/2\.csv$/) });
  });

  it("aborts a stale process's work when it loses the lease", async () => {
    const stopped = Promise.withResolvers<unknown>();
    const produce: RunDeps['maker']['produce'] = (_, options) =>
      new Promise((_resolve, reject) => {
        options.signal.addEventListener('abort', () => {
          stopped.resolve(options.signal.reason);
          reject(options.signal.reason as Error);
        });
      });
    const { id, slow, second } = await takenOver('report-allowed', {
      maker: { ...fixture.deps.maker, produce },
      leaseMs: 3_000,
    });
    const resumed = slow.resume();
    expect(await stopped.promise).toMatchObject({ name: 'FenceLostError' });
    await resumed;
    expect(await rowOf(id)).toMatchObject(untouched);
    await second.resume();
  });
});
