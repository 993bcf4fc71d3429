import type { IncomingMessage } from 'node:http';
import { type Handler, json } from '../scripted-api.ts';

// Stand-ins for the list endpoints of three public APIs, based on their documentation. Each rejects the same
// requests as the real service.

const urlOf = (request: IncomingMessage): URL => new URL(request.url ?? '', `http://${request.headers.host}`);

export type Charge = { id: string; amount: number; currency: string; status: string; created: number };

/** Stripe's `GET /v1/charges`: newest first, by `starting_after` and `has_more` (docs.stripe.com/api/pagination). */
export const stripe =
  (key: string, charges: readonly Charge[]): Handler =>
  (request, response) => {
    const { pathname, searchParams: query } = urlOf(request);
    const refuse = (status: number, message: string): void =>
      json(response, { error: { type: 'invalid_request_error', message } }, status);
    if (request.headers.authorization !== `Bearer ${key}`) return refuse(401, 'invalid API key');
    if (pathname !== '/v1/charges') return refuse(404, 'unrecognized URL');
    for (const [name, value] of query) {
      if (!/^(limit|starting_after|created\[(gte|lt)\])$/.test(name))
        return refuse(400, `unknown parameter ${name}`);
      if (value === '') return refuse(400, `${name} must not be empty`);
      if (name !== 'starting_after' && !/^\d+$/.test(value)) return refuse(400, `${name} must be an integer`);
    }
    const limit = Number(query.get('limit') ?? 10);
    if (limit < 1 || limit > 100) return refuse(400, 'limit must be between 1 and 100');
    const [from, to] = [Number(query.get('created[gte]') ?? 0), Number(query.get('created[lt]') ?? Infinity)];
    const all = charges
      .filter(({ created }) => created >= from && created < to)
      .sort((a, b) => b.created - a.created);
    const start = all.findIndex(({ id }) => id === query.get('starting_after')) + 1;
    if (query.has('starting_after') && start === 0) return refuse(400, 'no such charge');
    const data = all
      .slice(start, start + limit)
      .map((charge) => ({ ...charge, object: 'charge', metadata: {} }));
    json(response, { object: 'list', url: pathname, has_more: start + limit < all.length, data });
  };

export type Issue = {
  id: number;
  number: number;
  title: string;
  state: string;
  updated_at: string;
  comments: number;
};

/**
 * GitHub's issues of `acme/app` and their comments: by the `Link` header, with `per_page` silently limited to 100, and
 * `since` (docs.github.com/rest/guides/using-pagination-in-the-rest-api).
 */
export const github =
  (token: string, issues: readonly Issue[]): Handler =>
  (request, response) => {
    const url = urlOf(request);
    const query = url.searchParams;
    if (!request.headers['user-agent']) return json(response, { message: 'a User-Agent is required' }, 403);
    if (request.headers.authorization !== `Bearer ${token}`)
      return json(response, { message: 'Bad credentials' }, 401);
    const [, below, number] =
      /^\/(?:repos\/acme\/app|repositories\/42)(\/issues(?:\/(\d+)\/comments)?)$/.exec(url.pathname) ?? [];
    const parent = issues.find((issue) => String(issue.number) === number);
    if (!below || (number && !parent)) return json(response, { message: 'Not Found' }, 404);
    const [since, state] = [query.get('since'), query.get('state') ?? 'open'];
    if (since !== null && !/^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\dZ$/.test(since))
      return json(response, { message: 'Validation Failed' }, 422);
    const all = parent
      ? Array.from({ length: parent.comments }, (_, at) => ({
          id: parent.id * 1_000 + at,
          body: `comment ${at}`,
        }))
      : issues
          .filter((issue) => (state === 'all' || issue.state === state) && issue.updated_at >= (since ?? ''))
          .sort((a, b) => b.number - a.number);
    const [size, page] = [Math.min(100, Number(query.get('per_page') ?? 30)), Number(query.get('page') ?? 1)];
    const last = Math.ceil(all.length / size);
    const link = (to: number, rel: string): string => {
      query.set('page', String(to));
      return `<${url.origin}/repositories/42${below}?${query}>; rel="${rel}"`;
    };
    const links = [
      ...(page > 1 ? [link(page - 1, 'prev')] : []),
      ...(page < last ? [link(page + 1, 'next'), link(last, 'last')] : []),
    ];
    if (links.length > 0) response.setHeader('link', links.join(', '));
    json(
      response,
      all.slice((page - 1) * size, page * size).map((each) => ({ ...each, user: { login: 'octocat' } })),
    );
  };

export type Payment = { id: string; dateCreated: string; customer: string; value: number; status: string };

/** Asaas's `GET /v3/payments`: by `offset` and a `limit` of at most 100, with `totalCount` and `hasMore` (docs.asaas.com). */
export const asaas =
  (key: string, payments: readonly Payment[]): Handler =>
  (request, response) => {
    const { pathname, searchParams: query } = urlOf(request);
    const refuse = (status: number, code: string): void => json(response, { errors: [{ code }] }, status);
    if (request.headers['access_token'] !== key) return refuse(401, 'invalid_access_token');
    if (!request.headers['user-agent']) return refuse(400, 'user_agent_not_informed');
    if (Number(request.headers['content-length'] ?? 0) > 0) return refuse(403, 'body_not_allowed');
    if (pathname !== '/v3/payments') return refuse(404, 'not_found');
    const [offset, limit] = [Number(query.get('offset') ?? 0), Number(query.get('limit') ?? 10)];
    const [from, to] = [
      query.get('dateCreated[ge]') ?? '0000-01-01',
      query.get('dateCreated[le]') ?? '9999-12-31',
    ];
    if (
      !(offset >= 0 && limit >= 1 && limit <= 100) ||
      ![from, to].every((day) => /^\d{4}-\d\d-\d\d$/.test(day))
    )
      return refuse(400, 'invalid_parameter');
    const all = payments.filter(({ dateCreated }) => dateCreated >= from && dateCreated <= to);
    const data = all.slice(offset, offset + limit).map((payment) => ({ object: 'payment', ...payment }));
    json(response, {
      object: 'list',
      hasMore: offset + limit < all.length,
      totalCount: all.length,
      limit,
      offset,
      data,
    });
  };
