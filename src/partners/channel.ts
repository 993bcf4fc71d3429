import { SpanKind, SpanStatusCode, trace } from '@opentelemetry/api';
import { isStorableText } from '../shared/storable-text.ts';
import type { BreakerState, Call, FinishedCall, PartnerResult, RecordedResult } from './contract.ts';
import { codeOf, type Exchange, type ExchangeDeps, exchangeOnce, type Reply } from './exchange.ts';
import type { PartnerMetrics } from './partner-metrics.ts';
import { openGuard, type ResilienceOptions } from './resilience.ts';
import { asMalformed, PartnerUnavailable } from './unavailable.ts';

export type Channel = {
  /**
   * Sends a request and parses the response with `read`, which throws if the JSON violates the contract. That
   * failure is `malformed`. It is not retried and does not count towards the circuit breaker, since one
   * company's bad record must not block all the others.
   */
  ask<T>(
    operation: string,
    exchange: Exchange,
    call: Call,
    read: (reply: Reply) => T,
  ): Promise<PartnerResult<T>>;
  /**
   * Runs one partner call that may send several requests. Metrics count it as one call, but each request has
   * its own retries and timeout.
   */
  converse<T>(
    operation: string,
    call: Call,
    work: (send: (exchange: Exchange) => Promise<Reply>) => Promise<Omit<PartnerResult<T>, 'receivedAt'>>,
  ): Promise<PartnerResult<T>>;
  state(): BreakerState;
  /** Closes connections and timers. In-flight calls fail. */
  close(): Promise<void>;
};

export type ChannelDeps = ExchangeDeps & {
  /** The health check request. Any response within the timeout counts as healthy. */
  readonly health: Exchange;
  readonly metrics: PartnerMetrics;
  readonly clock: () => Date;
  readonly onStateChange: (state: BreakerState, lastFailure: string) => void;
  readonly onCall?: ((call: FinishedCall) => void) | undefined;
};

const tracer = trace.getTracer('lastro.partners');

/**
 * Rebuilds a partner's reply from recorded evidence, which has no HTTP status. The status is 404 if the
 * body's `codigo` is the request's "not found" code, and 200 otherwise.
 */
const replyAgain = (exchange: Exchange, { raw, sha256 }: RecordedResult): Reply => {
  const json: unknown = JSON.parse(raw);
  const found = exchange.notFound === undefined || codeOf(json) !== exchange.notFound;
  return { found, status: found ? 200 : 404, headers: {}, json, raw, sha256 };
};

const holdsUnstorable = (value: unknown): boolean =>
  typeof value === 'string'
    ? !isStorableText(value)
    : typeof value === 'object' && value !== null && Object.values(value).some(holdsUnstorable);

/**
 * Rejects text that PostgreSQL cannot store, which would fail every job of its order. Such text can arrive
 * only as a JSON escape.
 */
const refuseUnstorable = ({ raw, json }: Pick<Reply, 'raw' | 'json'>): void => {
  if (/\\u(?:0000|d[89a-f])/i.test(raw) && holdsUnstorable(json))
    throw new Error('text contains U+0000 or a lone surrogate');
};

/**
 * Opens the channel to one partner: requests with retries and a circuit breaker, response parsing, metrics
 * and tracing.
 */
export const openChannel = (deps: ChannelDeps, options: ResilienceOptions): Channel => {
  const { partner, metrics, health, clock } = deps;
  const guard = openGuard(
    {
      partner,
      probe: (signal) => exchangeOnce(deps, health, `probe-${partner}`, signal),
      onRetry: () => metrics.retries.inc({ partner }),
      onStateChange: (state, lastFailure) => {
        metrics.breakerState(partner, state);
        deps.onStateChange(state, lastFailure);
      },
    },
    options,
  );
  metrics.breakerState(partner, 'closed');

  const readAnswer = <T>(reply: Reply, read: (reply: Reply) => T, receivedAt: string): PartnerResult<T> => {
    const { raw, sha256 } = reply;
    try {
      refuseUnstorable(reply);
      return { value: read(reply), partner, raw, sha256, receivedAt, fromCache: false };
    } catch (cause) {
      throw asMalformed(partner, cause);
    }
  };

  const measured = async <T>(operation: string, { account }: Call, work: () => Promise<T>): Promise<T> =>
    tracer.startActiveSpan(
      `partner.${partner}.${operation}`,
      { kind: SpanKind.CLIENT, attributes: { 'lastro.partner': partner } },
      async (span) => {
        const started = performance.now();
        let outcome = 'ok';
        try {
          return await work();
        } catch (error) {
          outcome = error instanceof PartnerUnavailable ? error.reason : 'cancelled';
          if (error instanceof PartnerUnavailable) metrics.errors.inc({ partner, reason: error.reason });
          span.setStatus({ code: SpanStatusCode.ERROR, message: outcome });
          throw error;
        } finally {
          const milliseconds = performance.now() - started;
          metrics.duration.observe({ partner, outcome }, milliseconds / 1000);
          metrics.callEnded(partner, outcome);
          deps.onCall?.({ partner, outcome, milliseconds, account });
          span.setAttribute('lastro.partner.outcome', outcome);
          span.end();
        }
      },
    );

  const send = (exchange: Exchange, { requestId, signal: caller }: Call): Promise<Reply> =>
    guard.run((signal) => exchangeOnce(deps, exchange, requestId, signal), caller);

  return {
    ask: async (operation, exchange, call, read) => {
      // Replaying evidence does not call the partner, so it is not measured.
      const { recorded } = call;
      if (recorded) return readAnswer(replyAgain(exchange, recorded), read, recorded.receivedAt);

      return measured(operation, call, async () => {
        const reply = await send(exchange, call);
        return readAnswer(reply, read, clock().toISOString());
      });
    },
    converse: (operation, call, work) =>
      measured(operation, call, async () => {
        const answer = await work((exchange) => send(exchange, call));
        try {
          refuseUnstorable({ raw: answer.raw, json: answer.value });
        } catch (cause) {
          throw asMalformed(partner, cause);
        }
        return { ...answer, receivedAt: clock().toISOString() };
      }),
    state: guard.state,
    close: () => {
      guard.close();
      return deps.http.close();
    },
  };
};
