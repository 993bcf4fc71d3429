import { context, propagation, type Span, SpanKind, SpanStatusCode, trace } from '@opentelemetry/api';
import type { FastifyRequest } from 'fastify';
import { Histogram } from 'prom-client';
import type { Log } from '../../log.ts';
import type { Metrics } from '../../metrics.ts';
import type { App } from '../app.ts';

/** Starts a span per request, continuing the caller's W3C trace. Spans are no-ops without `startTelemetry`. */
export const traceRequests = (app: App): void => {
  const tracer = trace.getTracer('lastro.http');
  const spans = new WeakMap<FastifyRequest, Span>();
  app.addHook('onRequest', async (request) => {
    if (request.routeOptions.config.access === 'loopback') return;
    const route = request.routeOptions.url ?? 'unknown';
    const attributes = { 'http.request.method': request.method, 'http.route': route };
    const parent = propagation.extract(context.active(), request.headers);
    spans.set(
      request,
      tracer.startSpan(`${request.method} ${route}`, { kind: SpanKind.SERVER, attributes }, parent),
    );
  });
  // Activate the tracing span only after the request body is read: the body's stream events run in the
  // connection's async context, not the request's.
  app.addHook('preValidation', (request, _reply, done) => {
    const span = spans.get(request);
    if (span) context.with(trace.setSpan(context.active(), span), done);
    else done();
  });
  app.addHook('onResponse', async (request, reply) => {
    const span = spans.get(request);
    span?.setAttribute('http.response.status_code', reply.statusCode);
    if (reply.statusCode >= 500) span?.setStatus({ code: SpanStatusCode.ERROR });
    span?.end();
  });
};

const waitedMs = new WeakMap<object, number>();

/** Runs a wait that the client asked for, and leaves its time out of the request's latency metric. */
export const waitAsAsked = async <T>(
  request: Pick<FastifyRequest, 'id'>,
  wait: () => Promise<T>,
): Promise<T> => {
  const start = performance.now();
  try {
    return await wait();
  } finally {
    waitedMs.set(request, performance.now() - start);
  }
};

/** Records the duration of every request and writes the access log. */
export const observeRequests = (app: App, { metrics, log }: { metrics: Metrics; log: Log }): void => {
  const duration = new Histogram({
    name: 'lastro_http_request_duration_seconds',
    help: 'Time from receiving a request to the end of its response, less the wait that the client asked for.',
    labelNames: ['method', 'route', 'status'] as const,
    buckets: [0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10],
    registers: [metrics],
  });
  app.addHook('onResponse', async (request, reply) => {
    const route = request.routeOptions.url ?? 'unknown';
    const busyMs = Math.max(0, reply.elapsedTime - (waitedMs.get(request) ?? 0));
    duration.observe({ method: request.method, route, status: reply.statusCode }, busyMs / 1_000);
    if (request.routeOptions.config.access === 'loopback') return;
    log.info(
      {
        requestId: request.id,
        method: request.method,
        route,
        status: reply.statusCode,
        ms: Math.round(reply.elapsedTime * 10) / 10,
        clientId: request.principal?.clientId,
        orderKey: request.orderKey ?? (request.params as Record<string, unknown> | undefined)?.orderKey,
      },
      'request',
    );
  });
};
