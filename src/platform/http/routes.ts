// What a feature's routes need. Commands import features too, so this module must not load the server.
import type { FastifyReply, FastifyRequest } from 'fastify';
import type { App } from './app.ts';
import type { Principal } from './auth.ts';

/** Registers the HTTP routes of one feature. */
export type Routes = (app: App) => void | Promise<void>;

/** Returns the request's authenticated caller. Only for routes that require a token. */
export const principalOf = (request: FastifyRequest): Principal => {
  if (!request.principal)
    throw new Error(`route ${request.routeOptions.url} was reached without a principal`);
  return request.principal;
};

/** Returns a signal that aborts when the response closes, such as on a client disconnect. */
export const whileConnected = ({ raw }: Pick<FastifyReply, 'raw'>): AbortSignal => {
  const gone = new AbortController();
  if (raw.closed) gone.abort();
  else raw.once('close', () => gone.abort());
  return gone.signal;
};
