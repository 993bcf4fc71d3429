import { expect, it, vi } from 'vitest';
import { sampleRequest } from './ready-text.ts';

it('`lastro up` leaves out its example order if the sandbox does not answer in time', async () => {
  using _fetch = vi.spyOn(globalThis, 'fetch').mockRejectedValue(new DOMException('late', 'TimeoutError'));

  expect(await sampleRequest('http://sandbox.invalid')).toBeUndefined();
});
