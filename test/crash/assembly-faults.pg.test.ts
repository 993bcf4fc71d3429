import fc from 'fast-check';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { assemble, assemblyFailpoints } from '../../src/orders/assembly/assembly.ts';
import { notificationFailpoints, notifyParticipants } from '../../src/orders/assembly/notification.ts';
import { openDecisions } from '../../src/quorum/quorum.ts';
import { type Desk, openDesk } from '../services/builders/desk.ts';
import { times } from '../services/runner/times.ts';
import { callbackUrl, decidable } from './decidable-orders.ts';
import { type Ends, expectFinalizedOnce } from './invariants.ts';

// Simulates crashes in-process: a job throws at random failpoints and is rerun, sometimes concurrently with a
// duplicate. lost-machines.crash.test.ts kills real processes.

class Crash extends Error {}

const points = [...assemblyFailpoints, ...notificationFailpoints];
const decisions = openDecisions();
let desk: Desk;
beforeAll(async () => {
  desk = await openDesk({ worker: false });
});
afterAll(async () => {
  await decisions.close();
  await desk.close();
});

const crashAt = (point: string | undefined) => (passed: string) => {
  if (passed === point) throw new Crash(passed);
};

/** Runs a job once per entry of `crashes`, crashing at that failpoint, and then once without a crash. */
const runThrough = async (
  job: (reached: (point: string) => void) => Promise<void>,
  crashes: readonly string[],
): Promise<void> => {
  for (const point of [...crashes, undefined])
    await job(crashAt(point)).catch((error: unknown) => {
      if (!(error instanceof Crash)) throw error;
    });
};

const jobDeps = () => {
  const { db, jobs, partners, clock, log, keys, orders } = desk.parts;
  return { db, jobs, partners, clock, log, keys, decisions, idOf: orders.idOf };
};
const context = { signal: new AbortController().signal };

const assembleThrough = (orderKey: string, crashes: readonly string[]): Promise<void> =>
  runThrough(
    (reached) =>
      assemble({ ...jobDeps(), reached }, { orderKey, requestId: 'req_crashtest', attempt: 0 }, context),
    crashes,
  );

describe('order jobs interrupted at failpoints', () => {
  it('decides an interrupted order once, with one message and one notification per person', async () => {
    const expected = new Map<string, Ends>();
    const scenario = fc.record({
      which: fc.nat(decidable.length - 1),
      crashes: fc.array(fc.constantFrom(...points), { maxLength: 4 }),
      twins: fc.boolean(),
      callback: fc.boolean(),
    });
    await fc.assert(
      fc.asyncProperty(scenario, async ({ which, crashes, twins, callback }) => {
        const chosen = decidable[which];
        if (!chosen) throw new Error('no such case');
        const { orderKey } = await desk.place(callback ? { ...chosen.request, callbackUrl } : chosen.request);
        const { verdict, failureReason = null } = chosen.ends;
        expected.set(orderKey, { verdict, failureReason });
        const runs = twins ? [crashes, crashes.toReversed()] : [crashes];
        await Promise.all(runs.map((at) => assembleThrough(orderKey, at)));
        await runThrough(
          (reached) =>
            notifyParticipants({ ...jobDeps(), reached }, { orderKey, requestId: 'req_crashtest' }, context),
          crashes,
        );
      }),
      { numRuns: times(8, 300), seed: 20_261_122 },
    );
    await expectFinalizedOnce(desk.db, desk.sandbox, expected);
  });

  it('asks the partners again in each attempt, and stores an unchanged response only once', async () => {
    const joint = decidable[0];
    if (!joint) throw new Error('no case');
    const { orderKey } = await desk.place(joint.request);
    await assembleThrough(orderKey, ['evidence-kept', 'decided', 'outcome-written']);
    const { rows } = await desk.db.query(
      `SELECT parceiro, 1 + cardinality(repetida_em) AS answers FROM evidencias
       WHERE envelope_id = $1 AND parceiro IN ('powers', 'registry') ORDER BY parceiro`,
      [orderKey],
    );
    expect(rows).toEqual([
      { parceiro: 'powers', answers: 3 },
      { parceiro: 'registry', answers: 3 },
    ]);
  });
});
