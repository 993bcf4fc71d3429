import type { FastifyReply, FastifyRequest } from 'fastify';
import { callerKey, type Principal } from '../platform/http/auth.ts';
import { principalOf, whileConnected } from '../platform/http/routes.ts';
import type { Decisions, DecisionToExplain, Explained, Language } from '../quorum/quorum.ts';
import type { Actor } from './model.ts';

/** The authenticated caller and the request id. */
export type Caller = {
  principal: Principal;
  requestId: string;
  /** Aborted when the client disconnects. If absent, the work always runs to completion. */
  signal?: AbortSignal | undefined;
  /** Set if the request's calls to partners belong to a comparison with another system, not to any order. */
  purpose?: 'comparison' | undefined;
};

/** A caller that reads orders, with the language in which decisions are explained. */
export type Reader = Caller & { explain: Explain; language: Language };

export const actorOf = ({ principal, requestId }: Caller): Actor => ({
  author: principal.subject,
  requestId,
});

/**
 * Returns the request's caller. With `reply`, the work is aborted when the client disconnects, so pass it
 * only for read-only requests.
 */
export const callerOf = (request: FastifyRequest, reply?: FastifyReply): Caller => ({
  principal: principalOf(request),
  requestId: request.id,
  signal: reply && whileConnected(reply),
});

/**
 * Like `callerOf`, for responses that contain orders. The language defaults to the request's
 * `Accept-Language`.
 */
export const readerOf = (
  { decisions }: { decisions: Pick<Decisions, 'explain'> },
  request: FastifyRequest,
  reply?: FastifyReply,
  language = languageOf(request),
): Reader => {
  const caller = callerOf(request, reply);
  const explain: Explain = (decision) =>
    decisions.explain(callerKey(caller.principal), { ...decision, language }, caller.signal);
  return { ...caller, explain, language };
};

/** Returns the language of explanations: Portuguese, unless `Accept-Language` (RFC 9110) prefers English. */
const languageOf = (request: FastifyRequest): Language => {
  const weights: Record<string, number> = { en: 0, pt: 0 };
  for (const wanted of (request.headers['accept-language'] ?? '').split(',')) {
    // Split and trim instead of matching optional spaces with a regex, which would take a second on a header
    // full of spaces.
    const [range = '', parameter = ''] = wanted.split(';', 2).map((part) => part.trim());
    const [, language = ''] = /^([a-z]+)(?:-[\w-]+)?$/i.exec(range) ?? [];
    const [, weight = '1'] = /^q=([\d.]+)$/i.exec(parameter) ?? [];
    const key = language.toLowerCase();
    weights[key] = Math.max(weights[key] ?? 0, Number(weight));
  }
  return (weights.en ?? 0) > (weights.pt ?? 0) ? 'en' : 'pt-BR';
};

/** Explains a party's decision in the reader's language. */
export type Explain = (decision: Omit<DecisionToExplain, 'language'>) => Promise<Explained>;
