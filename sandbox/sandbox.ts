import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { handleApis } from './apis/api-services.ts';
import { type Changes, createChanges } from './apis/changes.ts';
import { createCalls } from './calls.ts';
import { type ControlDeps, handleControl } from './control.ts';
import { openDirectory } from './directory.ts';
import { createFaults, type Faults } from './faults.ts';
import { json, readBody, sendResponse } from './http-response.ts';
import { type Issuer, openIssuer } from './issuer.ts';
import { type MailSink, startMailSink } from './mail.ts';
import { handlePartners } from './partner-services.ts';
import { loadSecret, ownSecrets } from './secret.ts';
import { createSentNotifications, type SentNotification } from './sent-notifications.ts';
import { createWebhooks } from './webhooks.ts';

export type SandboxOptions = {
  /** The port to listen on. 0 picks a free port. */
  port: number;
  /** The host to listen on. It must be loopback, because the sandbox has no TLS. */
  host?: string;
  /** The folder for the sandbox's secret and the issuer's keys. */
  home: string;
  /** The same seed gives the same companies. */
  seed?: number;
  /** Number of companies to generate, besides the predefined demo companies. */
  companies?: number;
  /** Latency of every partner and public API, in milliseconds. */
  latencyMs?: number;
  clock?: () => Date;
  log?: { info(fields: object, message: string): void };
};

export type Sandbox = {
  /** The base URL, for `PARTNERS_URL`. */
  readonly url: string;
  /** The issuer URL, for `OIDC_ISSUER`. */
  readonly issuer: string;
  /** The mail sink's URL, for `SMTP_URL`. */
  readonly smtp: string;
  readonly secret: string;
  /** The headers that the `/sandbox` HTTP API requires. */
  readonly headers: Record<string, string>;
  /** The address that lets a browser sign in from then on. */
  readonly entrance: string;
  /** Direct access to the controls of the `/sandbox` HTTP API, for tests in this process. */
  readonly faults: Faults;
  readonly changes: Changes;
  readonly calls: ControlDeps['calls'];
  readonly notifications: () => SentNotification[];
  readonly mail: MailSink;
  close(): Promise<void>;
};

const loopback = new Set(['127.0.0.1', '::1', 'localhost']);

const listen = (server: Server, port: number, host: string): Promise<number> =>
  new Promise((resolve, reject) => {
    server.once('error', reject);
    server.listen(port, host, () => {
      server.off('error', reject);
      resolve((server.address() as AddressInfo).port);
    });
  });

const control = async (deps: ControlDeps, request: IncomingMessage, response: ServerResponse) => {
  const url = new URL(request.url ?? '/', 'http://sandbox');
  const asked = {
    method: request.method ?? 'GET',
    path: url.pathname,
    query: url.searchParams,
    text: await readBody(request),
    headers: request.headers,
  };
  sendResponse(response, handleControl(deps, asked));
};

/**
 * Starts the stand-ins for the bank's partners, its identity provider and the public APIs on one loopback
 * port.
 * @throws Error if `host` is not loopback, or the port is in use (`EADDRINUSE`)
 */
export const startSandbox = async (options: SandboxOptions): Promise<Sandbox> => {
  const { host = '127.0.0.1', seed = 20_261_122, companies = 1_000 } = options;
  if (!loopback.has(host)) {
    throw new Error(`the sandbox must listen on a loopback address, because it has no TLS; found ${host}`);
  }
  const secret = await loadSecret(options.home);
  const deps = {
    secret,
    directory: openDirectory(seed, companies),
    faults: createFaults(),
    changes: createChanges(),
    calls: createCalls(),
    sent: createSentNotifications(),
    webhooks: createWebhooks(),
    mail: await startMailSink(host === 'localhost' ? '127.0.0.1' : host),
    latencyMs: options.latencyMs ?? 0,
    clock: options.clock ?? (() => new Date()),
  };
  let issuer: Issuer | undefined;
  const route = async (request: IncomingMessage, response: ServerResponse): Promise<void> => {
    if (await handlePartners(deps, request, response)) return;
    if (await handleApis(deps, request, response)) return;
    if (issuer && /^\/oidc(?:[/?]|$)/.test(request.url ?? '/')) issuer.handle(request, response);
    else await control(deps, request, response);
  };
  const server = createServer((request, response) => {
    route(request, response).catch((error: unknown) => {
      if (response.headersSent) response.destroy();
      else sendResponse(response, json(500, { error: error instanceof Error ? error.message : 'failed' }));
    });
  });
  // Longer than any client keeps an idle connection, so that the sandbox never closes one that is about to be used.
  server.keepAliveTimeout = 60_000;
  const port = await listen(server, options.port, host).catch(async (error: unknown) => {
    await deps.mail.close();
    throw error;
  });
  const url = `http://${host === '::1' ? '[::1]' : host}:${port}`;
  ownSecrets.set(url, secret);
  const close = async (): Promise<void> => {
    ownSecrets.delete(url);
    await deps.mail.close();
    await new Promise<void>((resolve) => {
      server.close(() => resolve());
      server.closeAllConnections();
    });
  };
  try {
    issuer = await openIssuer(url, options.home, secret);
  } catch (error) {
    await close();
    throw error;
  }
  options.log?.info({ url, issuer: issuer.url }, 'sandbox listening');
  return {
    url,
    issuer: issuer.url,
    smtp: deps.mail.url,
    secret,
    headers: { authorization: `Bearer ${secret}` },
    entrance: `${issuer.url}/enter?secret=${secret}`,
    mail: deps.mail,
    faults: deps.faults,
    changes: deps.changes,
    calls: deps.calls,
    notifications: deps.sent.list,
    close,
  };
};
