import { request as httpRequest } from 'node:http';
import { request as httpsRequest } from 'node:https';
import { isIPv6, type LookupFunction, type Socket } from 'node:net';
import type { SecureContext } from 'node:tls';
import { buildConnector } from 'undici';
import { proxyOf } from './proxy.ts';

export type Egress = {
  /** Timeout in milliseconds, applied to the proxy's response and then to the connection. */
  readonly timeout?: number | undefined;
  /**
   * Replaces the system's DNS lookup. With a proxy, the tunnel is opened to the resolved address, because the
   * proxy could resolve the name differently.
   */
  readonly lookup?: LookupFunction | undefined;
  /** The TLS certificates to use instead of the defaults. */
  readonly tls?: { readonly secureContext: SecureContext } | undefined;
};

/** Makes connections for undici, as `connect` of its agents and clients: direct, or through the proxy. */
export const openEgress = ({ timeout = 10_000, lookup, tls }: Egress = {}): buildConnector.connector => {
  const connect = buildConnector({ timeout, lookup, ...tls });
  return (target, callback) => {
    const proxy = proxyOf(target);
    if (!proxy) return connect(target, callback);
    const isSecure = target.protocol === 'https:';
    addressOf(target.hostname, lookup)
      .then((host) => openTunnel(proxy, `${host}:${target.port || (isSecure ? 443 : 80)}`, timeout))
      .then(
        (httpSocket) =>
          isSecure ? connect({ ...target, httpSocket }, callback) : callback(null, httpSocket),
        (error: Error) => callback(error, null),
      );
  };
};

const addressOf = async (hostname: string, lookup: LookupFunction | undefined): Promise<string> => {
  const found = Promise.withResolvers<string>();
  if (lookup)
    lookup(hostname, {}, (error, address) => (error ? found.reject(error) : found.resolve(String(address))));
  else found.resolve(hostname);
  const host = await found.promise;
  return isIPv6(host) ? `[${host}]` : host;
};

/** Opens an HTTP CONNECT tunnel through the proxy (RFC 9110, section 9.3.6). */
const openTunnel = (proxy: URL, path: string, timeout: number): Promise<Socket> =>
  new Promise((resolve, reject) => {
    const user = decodeURIComponent(`${proxy.username}:${proxy.password}`);
    const authorization = { 'proxy-authorization': `Basic ${Buffer.from(user).toString('base64')}` };
    const sendRequest = proxy.protocol === 'https:' ? httpsRequest : httpRequest;
    sendRequest(proxy, {
      method: 'CONNECT',
      path,
      agent: false,
      signal: AbortSignal.timeout(timeout),
      headers: { host: path, ...(proxy.username ? authorization : {}) },
    })
      .once('error', reject)
      .once('connect', ({ statusCode }, socket: Socket) => {
        if (statusCode === 200) return resolve(socket);
        socket.destroy();
        reject(new Error(`the proxy ${proxy.host} refused the tunnel to ${path} (status ${statusCode})`));
      })
      .end();
  });
