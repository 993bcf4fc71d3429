import { Socket } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import helmet from '@fastify/helmet';
import Fastify, { type FastifyBaseLogger, type FastifyReply, LogController } from 'fastify';
import type { ZodTypeProvider } from 'fastify-type-provider-zod';
import { newId } from '../../shared/ids.ts';
import { yieldAfter } from '../event-loop.ts';
import type { App } from './app.ts';
import type { Principal, Scope } from './auth.ts';
import { openBodyPacer, openClientSerializer } from './client-pacing.ts';
import { checkBySchema, refuseConnection } from './errors.ts';
import { acceptConnectionsFirst } from './hooks/accept-first.ts';
import { type GuardDeps, guardRoutes } from './hooks/guard.ts';
import { type HealthDeps, serveHealth } from './hooks/health.ts';
import { readJsonBody, threadBodyBytes } from './hooks/json-body.ts';
import { explainProblems, handleErrors, sendProblem } from './hooks/problem-responses.ts';
import { takeTurns } from './hooks/take-turns.ts';
import { observeRequests, traceRequests } from './hooks/telemetry.ts';
import { describeApi } from './openapi.ts';
import { Problem } from './problem.ts';
import { keepAliveTimeoutMs } from './timeouts.ts';

/**
 * Who may call a route. `public`: anyone. `probe`: anyone, without a rate limit. `loopback`: local callers, or others
 * with `ops:read`. `token`: any valid token; the route checks permissions itself. Otherwise the required scope.
 */
export type Access = 'public' | 'probe' | 'loopback' | 'token' | Scope;

declare module 'fastify' {
  interface FastifyContextConfig {
    access?: Access;
    /** A scope that admits a token without `access`. The handler must then check what each request may do. */
    orAccess?: Scope;
    /** Handle each client's requests to this route one at a time, because the response is large. */
    serialPerClient?: boolean;
    /** With `serialPerClient`: how many of a client's requests may run at once, if their URLs differ. */
    lanes?: number;
    /** A large JSON body reaches the handler as a Buffer, for it to parse in a thread. */
    parsesInThread?: boolean;
  }
  interface FastifyRequest {
    /** The authenticated caller. It is set before the handler runs, on every route that needs a scope. */
    principal: Principal | undefined;
    /** The caller before `forScope` narrowed it to the route's scope. */
    wholePrincipal: Principal | undefined;
    /**
     * Key of the order that the request concerns, for the access log. If unset, the path's `orderKey` is
     * logged.
     */
    orderKey: string | undefined;
  }
}

/** Dependencies and options of `openHttp`. */
export type HttpDeps = GuardDeps &
  HealthDeps & {
    /** Max bytes of a request body. Default: 1 MiB. */
    bodyLimit?: number;
    /**
     * The API's version. If set, the OpenAPI document, the API reference page and the descriptions of problem
     * types are served.
     */
    version?: string;
  };

/** Body size in bytes above which a client's requests are handled one at a time. */
const ordinaryBody = 16_384;

/**
 * Accepts a client's request id only if it has safe characters, since it ends up in logs and in headers sent
 * to partners.
 */
const requestIdOf = (header: string | string[] | undefined): string =>
  typeof header === 'string' && /^[\w.-]{8,128}$/.test(header) ? header : newId('req', new Date());

const createApp = ({ log, trustedProxies, bodyLimit = 1_048_576 }: HttpDeps) =>
  Fastify({
    loggerInstance: log as FastifyBaseLogger,
    trustProxy: trustedProxies?.length ? [...trustedProxies] : false,
    logController: new LogController({ disableRequestLogging: true }),
    bodyLimit,
    genReqId: (request) => requestIdOf(request.headers['x-request-id']),
    routerOptions: { maxParamLength: 128 },
    // Time out idle callers, so that they cannot hold a connection forever.
    connectionTimeout: 60_000,
    requestTimeout: 30_000,
    keepAliveTimeout: keepAliveTimeoutMs,
    forceCloseConnections: 'idle',
    clientErrorHandler: refuseConnection,
    // `refuseUnsupported` rejects a missing Host header (RFC 9112, section 3.2) instead, since Node's own
    // response gives no reason.
    http: { requireHostHeader: false },
    // Handles URLs that cannot be routed, which reach no hook or error handler.
    frameworkErrors: (error, request, reply: FastifyReply) => {
      const problem = new Problem('not-found', `The URL is not valid (${error.code}).`);
      void sendProblem(reply.header('x-request-id', request.id), problem, request.id);
    },
  }).withTypeProvider<ZodTypeProvider>();

/**
 * Creates the HTTP server without any feature's routes. It provides tokens and scopes, rate limits, security
 * headers, request ids, problem+json, health, metrics and OpenAPI. A route that does not declare its `access`
 * fails at start-up, so that no route is left unprotected by mistake.
 */
export const openHttp = async (deps: HttpDeps): Promise<App> => {
  const app = createApp(deps);
  app.removeAllContentTypeParsers();
  // JSON bodies are parsed later, once the request leaves its client's queue. This set tells them apart from
  // buffers of routes with their own parser.
  const unread = new WeakSet<object>();
  app.addContentTypeParser('application/json', { parseAs: 'buffer' }, async (_: unknown, body: Buffer) => {
    unread.add(body);
    return body;
  });
  app.setValidatorCompiler(checkBySchema);
  const paceBody = openBodyPacer();
  app.addHook('preParsing', (request, _, body) => paceBody(request, body));
  const waitInClientQueue = openClientSerializer();
  app.addHook('preValidation', async (request, reply) => {
    const { body, routeOptions } = request;
    const isUnread = Buffer.isBuffer(body) && unread.has(body);
    if (isUnread && body.length > ordinaryBody) await waitInClientQueue(request, reply);
    else if (routeOptions.config.serialPerClient)
      await waitInClientQueue(request, reply, routeOptions.config.lanes);
    if (!isUnread || (routeOptions.config.parsesInThread && body.length > threadBodyBytes)) return;

    // Many clients send a JSON content type with every request, also to routes that need no body.
    const { schema } = routeOptions;
    const isAbsent = body.length === 0 && schema !== undefined && (!schema.body || schema['x-optional-body']);
    request.body = isAbsent ? undefined : await yieldAfter(() => readJsonBody(body));
  });
  // Responses are not validated: our own typed code builds them, so the check would not be worth its cost.
  app.setSerializerCompiler(() => (data) => JSON.stringify(data));

  traceRequests(app);
  // Registered before any hook that rejects requests, so that error responses get the security headers too.
  await app.register(helmet, { contentSecurityPolicy: false });
  app.addHook('onRequest', acceptConnectionsFirst(app.server));
  await guardRoutes(app, deps);
  app.addHook('onRequest', takeTurns());
  refuseUnsupported(app);
  endUnusedConnections(app);
  observeRequests(app, deps);
  handleErrors(app);
  answerUnknownPathsEarly(app);
  if (deps.version !== undefined) {
    await describeApi(app, deps.version);
    explainProblems(app);
  }
  serveHealth(app, deps);
  return app;
};

/**
 * Destroys connections that never sent a request when the server closes. Browsers open them speculatively,
 * and Node does not count them as idle, so shutdown would wait a minute.
 */
const endUnusedConnections = (app: App): void => {
  const unused = new Set<Socket>();
  let isClosing = false;
  app.server.on('connection', (socket) => {
    unused.add(socket);
    socket.once('close', () => unused.delete(socket));
  });
  app.server.on('request', ({ socket }) => unused.delete(socket));
  app.addHook('preClose', async () => {
    isClosing = true;
    for (const socket of unused) socket.destroy();
  });
  // Node would also wait for the keep-alive connection of a request that was running when the server closed.
  app.addHook('onSend', (_request, { raw }, _payload, done) => {
    if (!app.server.listening) raw.shouldKeepAlive = false;
    done();
  });
  // A download may have sent its headers before that.
  app.addHook('onResponse', ({ socket }, _reply, done) => {
    if (isClosing && socket instanceof Socket) socket.destroySoon();
    done();
  });
};

/** Refuses requests without a Host header, and compressed bodies, which no route can read. */
const refuseUnsupported = (app: App): void => {
  app.addHook('onRequest', async ({ headers, raw }) => {
    if (headers.host === undefined && raw.httpVersion === '1.1')
      throw new Problem('malformed-request', 'The request has no Host header.');
    const coding = headers['content-encoding'] ?? 'identity';
    if (coding.toLowerCase() !== 'identity')
      throw new Problem(
        'unsupported-media-type',
        'Content-Encoding is not supported. Send the body uncompressed.',
      );
  });
};

/** Runs the not-found handler before the body is read. Fastify would first buffer a body that nobody uses. */
const answerUnknownPathsEarly = (app: App): void => {
  app.addHook('onRequest', (request, reply, done) => {
    if (request.is404) {
      request.routeOptions.handler.call(request.server, request, reply);
    } else {
      done();
    }
  });
};

/**
 * Drains keep-alive connections: every response closes its connection, and this waits up to `ms` for none to
 * be left. Call it before `close`, which resets them, so that a client is not left unsure whether its request
 * was processed.
 */
export const endConnections = async ({ server }: Pick<App, 'server'>, ms = 2_000): Promise<void> => {
  server.prependListener('request', (_request, response) => {
    response.shouldKeepAlive = false;
  });
  const open = (): Promise<number> =>
    new Promise((resolve) => server.getConnections((_error, count) => resolve(count ?? 0)));
  for (const end = performance.now() + ms; performance.now() < end; await sleep(20))
    if ((await open()) === 0) return;
};
