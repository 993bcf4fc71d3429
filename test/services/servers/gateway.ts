import { once } from 'node:events';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import { createServer as createSecureServer, type ServerOptions } from 'node:https';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';

export type Seen = { path: string; headers: IncomingMessage['headers']; body: string };

/**
 * An API gateway with a token endpoint at `/token` (RFC 6749, section 4.4; client `desk-1`, secret `s3cret.x`). Paths below
 * `/api` need one of its tokens (RFC 6750); all others are open.
 */
export const startGateway = async (
  handle: (request: Seen, response: ServerResponse) => void = (_, response) =>
    response.setHeader('content-type', 'application/json').end('{"result":[]}'),
  tls?: ServerOptions,
) => {
  const valid = new Set<string>();
  const seen: Seen[] = [];
  let issued = 0;
  const listener = async (request: IncomingMessage, response: ServerResponse): Promise<unknown> => {
    const { url: path = '', headers } = request;
    const body = await text(request);
    const json = (status: number, value: object) =>
      response.writeHead(status, { 'content-type': 'application/json' }).end(JSON.stringify(value));
    if (path === '/token') {
      const form = new URLSearchParams(body);
      const login = headers.authorization
        ? atob(headers.authorization.slice(6))
        : `${form.get('client_id')}:${form.get('client_secret')}`;
      if (login !== 'desk-1:s3cret.x')
        return json(401, { error: 'invalid_client', error_description: login });
      if (form.get('grant_type') !== 'client_credentials')
        return json(400, { error: 'unsupported_grant_type' });
      valid.add(`t${++issued}`);
      return json(200, { access_token: `t${issued}`, token_type: 'Bearer', expires_in: 1_800 });
    }
    if (path.startsWith('/api') && !valid.has(headers.authorization?.slice(7) ?? ''))
      return json(401, { error: 'invalid_token' });
    seen.push({ path, headers, body });
    return handle({ path, headers, body }, response);
  };
  const server = (tls ? createSecureServer(tls, listener) : createServer(listener)).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const url = `http${tls ? 's' : ''}://127.0.0.1:${(server.address() as AddressInfo).port}`;
  return {
    url,
    seen,
    auth: { type: 'oauth', tokenUrl: `${url}/token`, clientId: 'desk-1', clientSecret: 's3cret.x' } as const,
    issued: () => issued,
    accepts: (token: string) => valid.has(token),
    expireTokens: () => valid.clear(),
    [Symbol.asyncDispose]: async () => {
      server.close().closeAllConnections();
      await once(server, 'close');
    },
  };
};
