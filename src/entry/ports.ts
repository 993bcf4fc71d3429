import { createServer } from 'node:net';
import { ExpectedError } from '../platform/errors.ts';
import type { App } from '../platform/http/app.ts';
import type { UpRecord } from './home-lock.ts';

/** Why a server cannot listen at this address, or undefined if it can. Port 0 is always free. */
export const listenError = (host: string, port: number): Promise<NodeJS.ErrnoException | undefined> =>
  new Promise((resolve) => {
    const server = createServer();
    server.once('error', resolve);
    server.listen({ host, port, exclusive: true }, () => server.close(() => resolve(undefined)));
  });

/** A server's listen address, its purpose, and the setting to change if listening fails. */
export type ListenAddress = { host: string; port: number; what: string; advice: string };

const words: Record<string, string> = {
  EADDRINUSE: 'is in use by another program',
  EACCES: 'requires privileges that this user does not have',
  EADDRNOTAVAIL: 'is not an address of this machine',
  ENOTFOUND: 'has a host name that does not resolve',
};

/** Formats a host and port as in a URL, with an IPv6 address in brackets. */
const shown = (host: string, port: number): string => `${host.includes(':') ? `[${host}]` : host}:${port}`;

/** Explains a failure to listen, and what to do about it. */
export const describePortError = (
  { code = '', message }: NodeJS.ErrnoException,
  { host, port, what, advice }: ListenAddress,
): ExpectedError => {
  const hostIsWrong = code === 'EADDRNOTAVAIL' || code === 'ENOTFOUND';
  const todo = hostIsWrong
    ? 'Set LASTRO_HOST to an address of this machine.'
    : `Set ${advice}, or stop the program that listens there.`;
  return new ExpectedError(
    `${shown(host, port)}, the address for ${what}, ${words[code] ?? message}. ${todo}`,
    1,
  );
};

/** The URL at which this machine reaches a server that listens at the address. */
export const localUrl = (host: string, port: number): string =>
  `http://${shown(host === '0.0.0.0' || host === '::' ? '127.0.0.1' : host, port)}`;

/** Whether the server at a URL answers the liveness probe as Lastro does. */
export const isLastroAt = (url: string): Promise<boolean> =>
  fetch(`${url}/livez`, { signal: AbortSignal.timeout(3_000) })
    .then(async (response) => response.ok && (await response.text()) === '{"status":"ok"}')
    .catch(() => false);

/**
 * Whether the `lastro up` recorded in `up.json` currently responds on this port. That file may be left over
 * from a killed process.
 */
export const servesPort = async (record: UpRecord | undefined, port: number): Promise<boolean> =>
  record !== undefined && Number(new URL(record.api).port) === port && isLastroAt(record.api);

/**
 * Starts listening and returns the server's URL.
 * @throws ExpectedError with advice if the address is unavailable
 */
export const listenAt = (app: App, address: ListenAddress): Promise<string> =>
  app.listen({ host: address.host, port: address.port }).catch((error: NodeJS.ErrnoException) => {
    throw error.code !== undefined && error.code in words ? describePortError(error, address) : error;
  });
