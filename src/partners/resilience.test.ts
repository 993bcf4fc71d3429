import { expect, it, vi } from 'vitest';
import { openGuard } from './resilience.ts';
import { PartnerUnavailable } from './unavailable.ts';

it('a guard that is closed during a health check does not check the partner again', async () => {
  vi.useFakeTimers();
  const outage = new PartnerUnavailable('powers', 'connection', 'refused');
  const probe = vi.fn(async () => {
    guard.close();
    throw outage;
  });
  const guard = openGuard(
    { partner: 'powers', probe, onRetry: () => {}, onStateChange: () => {} },
    { timeoutMs: 100, retries: 0, breakAfter: 1, halfOpenAfterMs: 1_000 },
  );

  await expect(guard.run(() => Promise.reject(outage), undefined)).rejects.toBe(outage);
  await vi.advanceTimersByTimeAsync(10_000);

  expect(probe).toHaveBeenCalledOnce();
});
