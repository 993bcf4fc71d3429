import { expect, it, onTestFinished, vi } from 'vitest';
import { openDesk } from '../../test/services/builders/desk.ts';
import { signIn } from './session.ts';

it('signs in again if the issuer was too slow for the API, as on a very busy machine', async () => {
  const desk = await openDesk({ worker: false });
  onTestFinished(() => desk.close());
  const realFetch = fetch;
  let exchanges = 0;
  vi.stubGlobal('fetch', (url, init) =>
    String(url).endsWith('/token') && ++exchanges === 1
      ? Promise.reject(new DOMException('timed out', 'TimeoutError'))
      : realFetch(url, init),
  );

  const ana = await signIn({ api: desk.url, context: { config: () => desk.parts.config } }, 'ana.operadora');

  expect(await ana('GET', '/v1/orders')).toMatchObject({ items: [] });
  expect(exchanges).toBe(2);
});
