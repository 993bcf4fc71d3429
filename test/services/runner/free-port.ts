import { randomInt } from 'node:crypto';
import { createSocket } from 'node:dgram';
import { type EventEmitter, once } from 'node:events';
import { listenError } from '../../../src/entry/ports.ts';

const firstPort = 12_000;
const portCount = 20_000;

const startsListening = async (socket: EventEmitter): Promise<boolean> => {
  try {
    await once(socket, 'listening');
    return true;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'EADDRINUSE') {
      return false;
    }
    throw error;
  }
};

/**
 * Reserves a port among all test processes, until this one ends. The lock is a UDP socket, which the kernel releases
 * even after a kill. It has another number than the port, because some programs listen on both TCP and UDP.
 */
const reserve = async (port: number): Promise<boolean> => {
  const lock = createSocket('udp4').unref();

  const isReserved = await startsListening(lock.bind(port + portCount, '127.0.0.1'));
  if (!isReserved) {
    lock.close();
  }

  return isReserved;
};

const isUnused = async (port: number): Promise<boolean> => {
  const error = await listenError('127.0.0.1', port);
  if (error !== undefined && error.code !== 'EADDRINUSE') {
    throw error;
  }

  return error === undefined;
};

/**
 * A port on which nothing listens now, for a program that cannot choose one itself. It is below the ephemeral range,
 * so the kernel does not give it to another socket before the program has started.
 */
export const freePort = async (): Promise<number> => {
  for (;;) {
    const port = firstPort + randomInt(portCount);
    if ((await reserve(port)) && (await isUnused(port))) {
      return port;
    }
  }
};
