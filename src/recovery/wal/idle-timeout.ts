import type { Socket } from 'node:net';
import type pg from 'pg';
import type { Wire } from '../../platform/postgres/replication-protocol.ts';

/**
 * Closes a replication connection that is waiting for the server and receives nothing for `timeoutMs`. A lost machine,
 * or a firewall that drops a connection, closes nothing, and TCP takes a quarter of an hour to notice.
 */
export const closeWhenIdle = (client: pg.Client, wire: Wire, timeoutMs: number): Disposable => {
  const socket = wire.stream as Socket;
  const checks = 4;
  let [bytes, silent] = [socket.bytesRead, 0];
  // Count checks rather than elapsed time, so that a suspended process does not mistake its own pause for the
  // server's.
  const timer = setInterval(() => {
    const isIdle = 'readyForQuery' in client && client.readyForQuery === true;
    silent = isIdle || socket.isPaused() || socket.bytesRead !== bytes ? 0 : silent + 1;
    bytes = socket.bytesRead;
    if (silent >= checks) socket.destroy(new Error(`the server sent nothing for ${timeoutMs / 1_000} s`));
  }, timeoutMs / checks);
  return { [Symbol.dispose]: () => clearInterval(timer) };
};
