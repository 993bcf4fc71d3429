import { describe, expect, it } from 'vitest';
import { openSyncPolicy, type ReceiverState, type Step } from './supervisor.ts';

const near: ReceiverState = { waits: false, connected: true, behindBytes: 0, stored: '0/100' };
const gone: ReceiverState = { waits: true, connected: false, behindBytes: null, stored: null };

/**
 * Runs the synchronous commit policy with a 5 s timeout, feeding it one receiver state per second, and
 * returns its decisions.
 */
const judged = (situations: readonly ReceiverState[]): Step[] => {
  const decide = openSyncPolicy(5);
  return situations.map((situation, second) => decide(situation, second));
};
const times = (count: number, situation: ReceiverState): ReceiverState[] =>
  Array.from({ length: count }, () => situation);

describe('the synchronous commit policy', () => {
  it('makes commits wait for a receiver once it has caught up', () => {
    expect(judged([{ ...near, behindBytes: 1e9 }, near])).toEqual([undefined, 'wait']);
  });

  it('makes commits wait for a receiver that follows a busy database, but not for one that has confirmed nothing', () => {
    const busy = { ...near, behindBytes: 100 };
    expect(judged(times(3, busy))).toEqual([undefined, undefined, undefined]);
    expect(judged([busy, { ...busy, stored: '0/200' }])).toEqual([undefined, 'wait']);
  });

  it('never makes commits wait if there is no receiver', () => {
    expect(judged(times(9, { ...gone, waits: false, connected: null }))).toEqual(Array(9).fill(undefined));
  });

  it('commits stop waiting for a WAL receiver that has been disconnected for five seconds, even if it was absent at process start', () => {
    expect(judged(times(7, gone)).indexOf('go on')).toBe(5);
    expect(judged([{ ...near, waits: true }, ...times(6, gone)]).indexOf('go on')).toBe(5);
  });

  it('commits keep waiting for a slow WAL receiver that makes progress', () => {
    const steps = judged(
      times(20, near).map((one, at) => ({ ...one, waits: true, behindBytes: 100, stored: `0/${at >> 2}` })),
    );
    expect(steps.every((step) => step === undefined)).toBe(true);
  });

  it('commits keep waiting for the WAL receiver while it briefly restarts', () => {
    const steps = judged([...times(3, gone), { ...near, waits: true }, ...times(4, gone)]);
    expect(steps.every((step) => step === undefined)).toBe(true);
  });

  it('commits stop waiting for a connected but stalled WAL receiver, and do not wait for it again for a minute', () => {
    const slow = { ...near, waits: true, behindBytes: 100 };
    const steps = judged([...times(6, slow), ...times(70, near)]);
    expect(steps.indexOf('go on')).toBe(5);
    expect(steps.indexOf('wait')).toBe(65);
  });
});
