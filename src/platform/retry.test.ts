import { expect, it, vi } from 'vitest';
import { retry } from './retry.ts';

const failing = () => vi.fn((attempt: number) => Promise.reject(new Error(`attempt ${attempt}`)));

it('waits between attempts, and throws the last error', async () => {
  const sleep = vi.fn(async (_ms: number) => {});

  await expect(retry({ attempts: 3, waitMs: (attempt) => 10 * attempt, sleep }, failing())).rejects.toThrow(
    'attempt 3',
  );
  expect(sleep.mock.calls).toEqual([[10], [20]]);
});

it('throws the first error that is not transient', async () => {
  const isTransient = (error: unknown) => !String(error).endsWith('2');
  await expect(retry({ isTransient }, failing())).rejects.toThrow('attempt 2');
});

it('retries a result that is a failure, and returns the last one', async () => {
  const work = async (attempt: number) => attempt;

  expect(await retry({ isFailure: (result) => result < 2 }, work)).toBe(2);
  expect(await retry({ attempts: 3, isFailure: () => true }, work)).toBe(3);
});

it('an abort ends the delay and the attempts', async () => {
  const work = failing();
  const policy = { waitMs: () => 3_600_000, signal: AbortSignal.timeout(20) };

  await expect(retry(policy, work)).rejects.toMatchObject({ name: 'AbortError' });
  expect(work).toHaveBeenCalledOnce();
});
