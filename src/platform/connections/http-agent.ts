import { isIP } from 'node:net';
import { Agent, type buildConnector } from 'undici';
import { openEgress } from '../egress.ts';
import { AddressRefused, guardedLookup, isInNetworks } from '../networks.ts';
import type { HttpConnection } from './definition.ts';
import { connectionErrorOf } from './errors.ts';
import { tlsOptionsOf } from './secrets.ts';

export type ClientOptions = {
  /** Max sockets for each origin. Default 8. */
  readonly sockets?: number;
  /** Which IP addresses may be reached, if the connection lists no networks. Default: all. */
  readonly isAllowed?: ((address: string) => boolean) | undefined;
  /** If true, the public certificate authorities are trusted in addition to `tls.ca`. */
  readonly publicToo?: boolean;
};

/** How often certificate files are reloaded, so that new connections use renewed certificates. */
const certificateReloadMs = 60_000;

const openConnector = (
  { tls, connectTimeoutMs: timeout, allowedNetworks }: Omit<HttpConnection, 'url'>,
  options: ClientOptions,
): buildConnector.connector => {
  const isAllowed = allowedNetworks
    ? (address: string) => isInNetworks(address, allowedNetworks)
    : options.isAllowed;
  const lookup = isAllowed && guardedLookup(isAllowed);
  let current: { connect: buildConnector.connector; until: number } | undefined;
  return (target, callback) => {
    try {
      // Check an IP address here: Node does no DNS lookup for it, so the check in `lookup` would not run.
      const host = target.hostname.replace(/^\[|\]$/g, '');
      if (isAllowed && isIP(host) !== 0 && !isAllowed(host)) throw new AddressRefused(host);
      if (!current || performance.now() > current.until)
        current = {
          connect: openEgress({ timeout, lookup, tls: tls && tlsOptionsOf(tls, options) }),
          until: tls ? performance.now() + certificateReloadMs : Number.POSITIVE_INFINITY,
        };
    } catch (error) {
      return queueMicrotask(() => callback(connectionErrorOf(error), null));
    }
    current.connect({ ...target, ...(tls?.serverName ? { servername: tls.serverName } : {}) }, callback);
  };
};

/** The sockets of an HTTP client, with a connection's TLS settings, network limits and proxy. */
export const openAgent = (connection: Omit<HttpConnection, 'url'>, options: ClientOptions): Agent =>
  new Agent({
    connections: options.sockets ?? 8,
    // Idle sockets are closed before common servers close them, so that a request never meets a closing one.
    keepAliveTimeout: 4_000,
    headersTimeout: 0,
    bodyTimeout: 0,
    connect: openConnector(connection, options),
  });
