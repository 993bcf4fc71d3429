import type pg from 'pg';
import { connectionOptions } from './connection.ts';
import { TlsClient } from './tls-client.ts';

// The parts of PostgreSQL's streaming replication protocol that the driver does not implement (see the
// manual, "Streaming Replication Protocol").

/** The undocumented node-postgres internals that replication needs, since no public API exposes them. */
export type Wire = {
  readonly stream: { pause(): void; resume(): void; destroy(error?: Error): void };
  sendCopyFromChunk(chunk: Buffer): void;
  /** `chunk` is a view into the driver's buffer, so copy it at once to keep it. */
  on(event: 'copyData', listener: (message: { chunk: Buffer }) => void): void;
  once(event: 'replicationStart', listener: () => void): void;
};

export const wireOf = (client: pg.Client): Wire => (client as unknown as { connection: Wire }).connection;

/**
 * Runs `work` with a physical replication connection, then destroys the socket, discarding anything the
 * server still sends.
 */
export const withReplication = async <T>(
  url: string,
  { name, onError }: { readonly name: string; readonly onError: (error: Error) => void },
  work: (client: pg.Client, wire: Wire) => Promise<T>,
): Promise<T> => {
  // The driver passes the `replication` option to the server, but its typings omit it.
  const options = { ...connectionOptions(url), replication: 'true', application_name: name };
  const client = new TlsClient(options as pg.ClientConfig);
  client.on('error', onError);
  await client.connect();
  const wire = wireOf(client);
  try {
    return await work(client, wire);
  } finally {
    const ended = client.end();
    wire.stream.destroy();
    await ended.catch(() => {});
  }
};

/**
 * Builds a standby status update: the positions written, flushed and applied, the time, and whether to
 * request an immediate reply. A `flushed` of 0 means received but not yet stored.
 */
export const statusUpdate = (written: bigint, requestReply: boolean, flushed: bigint = written): Buffer => {
  const message = Buffer.alloc(34);
  message.write('r', 0, 'latin1');
  for (const [at, lsn] of [
    [1, written],
    [9, flushed],
    [17, flushed],
  ] as const)
    message.writeBigUInt64BE(lsn, at);
  message.writeBigInt64BE(BigInt(Date.now() - 946_684_800_000) * 1000n, 25);
  message.writeUInt8(requestReply ? 1 : 0, 33);
  return message;
};

/**
 * Whether a message is WAL data (`w`, with a 24-byte header of positions), as opposed to a keepalive (`k`).
 */
export const isLogData = (chunk: Buffer): boolean => chunk[0] === 0x77;
/** Whether a message is a keepalive that requests an immediate reply. */
export const requestsReply = (chunk: Buffer): boolean => chunk[0] === 0x6b && chunk[17] === 1;
