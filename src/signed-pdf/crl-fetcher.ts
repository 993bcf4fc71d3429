import type { RevocationConnection } from '../platform/connections/definition.ts';

const limits = { addresses: 16, bytes: 32 * 1_048_576, timeoutMs: 10_000, cached: 32 };
const keepMs = { found: 10 * 60_000, failed: 30_000 };

const download = async (connection: RevocationConnection, url: string): Promise<Uint8Array[]> => {
  const [{ openHttpClient }, { isPublicAddress }, { derValuesOf }] = await Promise.all([
    import('../platform/connections/http-client.ts'),
    import('../platform/messaging/webhooks.ts'),
    import('./pki/trust-store.ts'),
  ]);
  const client = openHttpClient(connection, { isAllowed: isPublicAddress });
  try {
    const { status, body } = await client.send({
      method: 'GET',
      url,
      timeoutMs: limits.timeoutMs,
      maxBytes: limits.bytes,
    });
    return status === 200 ? derValuesOf(body).slice(0, 1) : [];
  } catch {
    // The caller reports the CRL as missing.
    return [];
  } finally {
    await client.close();
  }
};

/**
 * Downloads CRLs through a connection; without one, nothing is requested. Redirects are not followed. The results are
 * not verified yet, and failed downloads are left out.
 */
export const openCrlFetcher = (
  connectionOf: () => RevocationConnection | undefined,
): ((addresses: readonly string[]) => Promise<Uint8Array[]>) => {
  const cache = new Map<string, { crls: Promise<Uint8Array[]>; until: number }>();
  const cached = async (connection: RevocationConnection, url: string): Promise<Uint8Array[]> => {
    const known = cache.get(url);
    if (known && performance.now() < known.until) return known.crls;
    const entry = { crls: download(connection, url), until: performance.now() + keepMs.found };
    cache.delete(url);
    cache.set(url, entry);
    for (const oldest of [...cache.keys()].slice(0, -limits.cached)) cache.delete(oldest);
    if ((await entry.crls).length === 0) entry.until = performance.now() + keepMs.failed;
    return entry.crls;
  };
  return async (addresses) => {
    const revocation = connectionOf();
    if (!revocation) return [];
    const urls = [...new Set(addresses)]
      .filter((url) => /^https?:\/\//i.test(url))
      .slice(0, limits.addresses);
    return (await Promise.all(urls.map((url) => cached(revocation, url)))).flat();
  };
};
