import { Socket } from 'node:net';
import { checkServerIdentity, type PeerCertificate } from 'node:tls';
import type pg from 'pg';
import { codeOf, messageOf } from '../../shared/errors.ts';
import { TlsClient } from './tls-client.ts';

type Host = { readonly host: string; readonly port: number };

const probeMs = 3_000;

/** For each list of database hosts, the host that most recently accepted writes. It is tried first. */
const lastWritable = new Map<string, Host>();

/** Returns why a host cannot be written to, or undefined if it accepts writes. */
const whyNotWritable = async (options: pg.ClientConfig, host: Host): Promise<string | undefined> => {
  const client = new TlsClient({
    ...options,
    ...host,
    connectionTimeoutMillis: probeMs,
    query_timeout: probeMs,
  });
  try {
    await client.connect();
    const { rows } = await client.query<{ transaction_read_only: string }>('SHOW transaction_read_only');
    return rows[0]?.transaction_read_only === 'off' ? undefined : 'read-only';
  } catch (error) {
    return messageOf(error) || codeOf(error);
  } finally {
    client.end().catch(() => {});
  }
};

const findWritable = async (options: pg.ClientConfig, hosts: readonly Host[]): Promise<Host> => {
  const key = JSON.stringify(hosts);
  const last = lastWritable.get(key);
  const isLast = ({ host, port }: Host): number => Number(host === last?.host && port === last.port);
  const reasons: string[] = [];
  for (const host of hosts.toSorted((one, other) => isLast(other) - isLast(one))) {
    const reason = await whyNotWritable(options, host);
    if (reason === undefined) {
      lastWritable.set(key, host);
      return host;
    }
    reasons.push(`${host.host}:${host.port} (${reason})`);
  }
  // 08001: the client is unable to establish a connection.
  throw Object.assign(new Error(`no host accepts writes: ${reasons.join(', ')}`), { code: '08001' });
};

/**
 * Returns client options that direct each new connection to the host that accepts writes, like libpq's
 * `target_session_attrs=read-write`. The host is chosen in the socket's `connect`, because pg-boss and the
 * replication code create their own clients from these options.
 */
export const withFallbackHosts = (options: pg.ClientConfig, fallbacks: string): pg.ClientConfig => {
  const hosts = [
    { host: options.host ?? 'localhost', port: options.port ?? 5432 },
    ...fallbacks.split(',').map((text) => {
      const { hostname, port } = new URL(`postgres://${text}`);
      return { host: hostname.replace(/^\[|\]$/g, ''), port: Number(port || 5432) };
    }),
  ];
  const { ssl } = options;
  // Accept a certificate for any listed host. The driver would compare every certificate with the first
  // host's name.
  const isListed = (_: string, certificate: PeerCertificate): Error | undefined => {
    const errors = hosts.map(({ host }) => checkServerIdentity(host, certificate));
    return errors.includes(undefined) ? undefined : errors[0];
  };
  return {
    ...options,
    ...(ssl ? { ssl: { checkServerIdentity: isListed, ...(ssl === true ? {} : ssl) } } : {}),
    stream: () => {
      const socket = new Socket();
      const connect = socket.connect.bind(socket);
      socket.connect = () => {
        findWritable(options, hosts).then(
          ({ host, port }) => socket.destroyed || connect(port, host),
          (error: Error) => socket.destroy(error),
        );
        return socket;
      };
      return socket;
    },
  };
};
