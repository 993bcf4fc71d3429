import type { Server } from 'node:net';
import { setImmediate as nextTurn } from 'node:timers/promises';

/** Requests wait for at most this many connections, so that a steady stream of them starves none. */
const maxTurns = 128;

/**
 * Returns a hook that holds new requests while connections are being accepted. Node accepts one connection in each
 * turn of the event loop, and requests make the turns long. A client that connects behind another's 64 connections
 * would otherwise wait for 64 rounds of that client's requests.
 */
export const acceptConnectionsFirst = (server: Server): (() => Promise<void>) => {
  let accepted = 0;
  let draining: Promise<void> | undefined;

  const drain = async (): Promise<void> => {
    for (let turn = 0; turn <= accepted && turn < maxTurns; turn++) await nextTurn();
    accepted = 0;
    draining = undefined;
  };

  server.on('connection', () => {
    accepted++;
    draining ??= drain();
  });
  return async () => draining;
};
