import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { pipeline } from 'node:stream/promises';
import { setTimeout as sleep } from 'node:timers/promises';

/** The conditions of a link, which may be changed at any time, and its counts for the GETs of Parquet files. */
export type Traffic = {
  latencyMs: number;
  bytesPerSecond: number;
  /** Whether to break the connection before the response to this request is complete. */
  cuts: (request: number) => boolean;
  requests: number;
  bytes: number;
};

export type SlowLink = Disposable & { readonly endpoint: string; readonly traffic: Traffic };

/** How far a link may catch up after a late timer. */
const burstMs = 20;

/** Starts a TCP proxy in front of an S3 server. All connections share its bandwidth. */
export const startSlowLink = async (endpoint: string): Promise<SlowLink> => {
  const { hostname: host, port } = new URL(endpoint);
  const traffic: Traffic = {
    latencyMs: 0,
    bytesPerSecond: Infinity,
    cuts: () => false,
    requests: 0,
    bytes: 0,
  };
  const clients = new Set<Socket>();
  let freeAt = 0;

  const proxy = createServer({ noDelay: true }, (client) => {
    let isData = false;
    let isCut = false;

    async function* requests(chunks: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
      for await (const chunk of chunks) {
        const line = /^[A-Z]+ \S+ HTTP/.exec(chunk.toString('latin1', 0, 2_000))?.[0];
        if (line) {
          isData = /^GET .*\.parquet/.test(line);
          if (isData) traffic.requests++;
          isCut = isData && traffic.cuts(traffic.requests);
          if (traffic.latencyMs > 0) await sleep(traffic.latencyMs);
        }
        yield chunk;
      }
    }

    async function* responses(chunks: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
      for await (const chunk of chunks) {
        if (isCut) return yield chunk.subarray(0, -1);
        if (isData) traffic.bytes += chunk.length;

        const now = performance.now();
        freeAt = Math.max(freeAt, now - burstMs) + (chunk.length / traffic.bytesPerSecond) * 1000;
        if (freeAt > now) await sleep(freeAt - now);
        yield chunk;
      }
    }

    const server = connect({ host, port: Number(port), noDelay: true });
    clients.add(client);
    void Promise.allSettled([pipeline(client, requests, server), pipeline(server, responses, client)]).then(
      () => clients.delete(client),
    );
  });
  await once(proxy.listen(0, '127.0.0.1'), 'listening');

  return {
    endpoint: `http://127.0.0.1:${(proxy.address() as AddressInfo).port}`,
    traffic,
    [Symbol.dispose]: () => {
      proxy.close();
      for (const client of clients) client.destroy();
    },
  };
};
