import { parseCookie, type SetCookie, stringifySetCookie } from 'cookie';
import type { FastifyReply, FastifyRequest } from 'fastify';
import type { Pool } from 'pg';
import { z } from 'zod';
import { messageOf } from '../../../shared/errors.ts';
import { recordCallers } from '../../identity/known-callers.ts';
import {
  type Authenticate,
  isLimitedToCustomers,
  nullIfSignedOut,
  type SessionAuthorization,
  scopes,
} from '../auth.ts';
import { Problem } from '../problem.ts';
import type { Routes } from '../routes.ts';
import { type OpenIssuerClient, SignInRefused, type Tokens } from './issuer.ts';
import { createSession, endSessions, readSession, refreshSession, type Session } from './store.ts';

export type SessionDeps = {
  readonly db: Pool;
  readonly clock: () => Date;
  readonly issuer: OpenIssuerClient;
  /** The portal's public URL, without a trailing slash. Default: the request's protocol and host. */
  readonly publicUrl?: string | undefined;
  /** Max session lifetime in hours, regardless of activity. */
  readonly hours: number;
  /** Whether a consórcio database exists. The portal's consórcio pages need one. */
  readonly hasConsorcio: () => Promise<boolean>;
};

/**
 * The `__Host-` prefix restricts the cookie to HTTPS, this exact host and the path `/` (RFC 6265bis,
 * 4.1.3.2).
 */
const cookieName = '__Host-lastro';
const pendingName = (state: string): string => `${cookieName}-${state.slice(0, 8)}`;

const setCookie = (reply: FastifyReply, cookie: SetCookie): void => {
  void reply.header(
    'set-cookie',
    stringifySetCookie({ path: '/', secure: true, httpOnly: true, sameSite: 'strict', ...cookie }),
  );
};

const secretOf = ({ headers }: Pick<FastifyRequest, 'headers'>): string | undefined =>
  parseCookie(headers.cookie ?? '')[cookieName];

/**
 * CSRF protection: accepts only requests from the portal's own pages, judged by `Sec-Fetch-Site`, which pages
 * cannot set, or by `Origin` in older browsers. Reads are also allowed from a typed address or a bookmark
 * (`none`).
 * @throws Problem `forbidden`
 */
export const requireSameOrigin = ({
  method,
  headers,
  host,
}: Pick<FastifyRequest, 'method' | 'headers' | 'host'>): void => {
  const reads = method === 'GET' || method === 'HEAD';
  const { origin, 'sec-fetch-site': site } = headers;
  const isOwn =
    site === undefined
      ? origin === undefined
        ? reads
        : URL.canParse(origin) && new URL(origin).host === host
      : site === 'same-origin' || (reads && site === 'none');
  if (!isOwn)
    throw new Problem(
      'forbidden',
      "Session cookies are accepted only from the portal's pages. Other clients must send a bearer token.",
    );
};

/** A token is refreshed this long before it expires. */
const staleMs = 30_000;
const isStale = ({ expiresAt }: Tokens): boolean => expiresAt - staleMs < Date.now();

/**
 * Returns the request's session, refreshing its tokens if needed. Returns null if there is none or the issuer
 * has ended it.
 */
const sessionOf = async (
  { db, clock, issuer }: Pick<SessionDeps, 'db' | 'clock' | 'issuer'>,
  request: FastifyRequest,
): Promise<Session | null> => {
  const secret = secretOf(request);
  if (secret === undefined) return null;
  requireSameOrigin(request);
  const now = clock();
  const session = await readSession(db, secret, { now });
  if (!session?.tokens.refresh || !isStale(session.tokens)) return session;
  try {
    return await refreshSession(db, secret, { now, isStale, refresh: issuer.refresh });
  } catch (error) {
    if (!(error instanceof SignInRefused)) throw error;
    await endSessions(db, secret, { everywhere: false, now, requestId: request.id });
    return null;
  }
};

export const sessionAuthorization =
  (deps: Pick<SessionDeps, 'db' | 'clock' | 'issuer'>): SessionAuthorization =>
  async (request) => {
    const session = await sessionOf(deps, request);
    return session ? `Bearer ${session.tokens.access}` : undefined;
  };

/**
 * Returns the page to open after sign-in, falling back to the portal's home for anything outside the portal.
 * The URL is parsed as a browser would (`//host` is another host).
 */
export const safeReturn = (wanted: string | undefined): string => {
  const here = 'http://portal.invalid';
  const home = '/portal/';
  if (wanted === undefined || !URL.canParse(wanted, here)) return home;
  const { origin, pathname, search, hash } = new URL(wanted, here);
  return origin === here && pathname.startsWith(home) ? pathname + search + hash : home;
};

/**
 * Why a sign-in failed, passed to the portal in the URL: it was declined, it is worth a retry, or the
 * configuration is wrong.
 */
type Outcome = 'recusada' | 'falhou' | 'configuracao';

const withOutcome = (page: string, outcome: Outcome): string => {
  const url = new URL(page, 'http://portal.invalid');
  url.searchParams.set('entrada', outcome);
  return url.pathname + url.search + url.hash;
};

const declinedCodes = ['access_denied', 'login_required', 'consent_required', 'interaction_required'];
const transientCodes = ['invalid_grant', 'server_error', 'temporarily_unavailable'];

const outcomeOf = (error: unknown): Outcome => {
  if (error instanceof SignInRefused) {
    if (error.code === undefined || transientCodes.includes(error.code)) return 'falhou';
    return declinedCodes.includes(error.code) ? 'recusada' : 'configuracao';
  }
  if (error instanceof Problem && error.type === 'unavailable') return 'falhou';
  if (error instanceof Problem && error.type === 'unauthenticated') return 'configuracao';
  throw error;
};

/**
 * Logs why a sign-in failed. The user is shown only the kind of failure, since anyone can put text into a
 * callback URL.
 */
const reportFailure = (request: FastifyRequest, error: unknown): Outcome => {
  const outcome = outcomeOf(error);
  const cause = error instanceof Error && error.cause !== undefined ? messageOf(error.cause) : undefined;
  request.log.warn({ requestId: request.id, reason: messageOf(error), cause }, 'sign-in failed');
  return outcome;
};

const explainRefusal = (error: unknown): never => {
  if (error instanceof Problem && error.headers['www-authenticate']?.includes('invalid_request'))
    throw new Problem('unauthenticated', 'The issuer returned an access token that is not a JWT.');
  throw error;
};

const pendingSignInSchema = z.object({
  state: z.string(),
  nonce: z.string(),
  verifier: z.string(),
  returnTo: z.string(),
});
type PendingSignIn = z.output<typeof pendingSignInSchema>;

/**
 * Reads the cookie of the unfinished sign-in that has this OAuth `state` parameter. Returns undefined if the
 * cookie is missing or invalid.
 */
const pendingSignInOf = (request: FastifyRequest, state: string | null): PendingSignIn | undefined => {
  const text = state === null ? '' : (parseCookie(request.headers.cookie ?? '')[pendingName(state)] ?? '');
  try {
    return pendingSignInSchema.parse(JSON.parse(text));
  } catch {
    return undefined;
  }
};

const personSchema = z.object({
  id: z.string(),
  name: z.string(),
  scopes: z.array(z.string()),
  areas: z.array(z.string()).describe('`*`: every area.'),
  clients: z.array(z.string()).describe('CPFs or CNPJs of the clients that the user represents.'),
  expiresAt: z.string(),
  hasConsorcio: z.boolean().describe('Whether a consórcio database is configured.'),
});

const sessionSchema = z.object({ person: personSchema.nullable() }).meta({
  title: 'Session',
  examples: [
    {
      person: {
        id: 'ana.operadora',
        name: 'Ana Moreira',
        scopes: ['orders:read'],
        areas: ['CRD01'],
        clients: [],
        expiresAt: '2026-11-22T20:00:00.000Z',
        hasConsorcio: false,
      },
    },
  ],
});

const endedSchema = z
  .object({ location: z.string().describe('URL to open to end the session at the issuer.') })
  .meta({ title: 'SessionEnded', examples: [{ location: 'https://login.bank.example/session/end' }] });

/**
 * Routes for portal sessions, as a backend for frontend: the server talks to the issuer and stores the
 * tokens, and the browser gets only an HttpOnly cookie.
 */
export const sessionRoutes =
  (deps: SessionDeps & { readonly authenticate: Authenticate }): Routes =>
  (app) => {
    const { db, clock, issuer, hours, authenticate } = deps;
    const originOf = ({ protocol, host }: FastifyRequest): string =>
      deps.publicUrl ?? `${protocol}://${host}`;
    const callbackOf = (request: FastifyRequest): string => `${originOf(request)}/session/callback`;
    const tags = ['session'];
    const access = { config: { access: 'public' } } as const;

    app.get(
      '/session',
      {
        ...access,
        schema: {
          tags,
          security: [],
          operationId: 'getSession',
          summary: 'Get the current portal session',
          response: { 200: sessionSchema },
        },
      },
      async (request, reply) => {
        void reply.header('cache-control', 'no-store');
        const session = await sessionOf(deps, request);
        const principal =
          session &&
          (await authenticate(`Bearer ${session.tokens.access}`, { session: true }).catch(nullIfSignedOut));
        if (!session || !principal) return { person: null };
        const [{ rows }, hasConsorcio] = await Promise.all([
          db.query<{ nome: string }>('SELECT nome FROM usuarios_portal WHERE usuario_id = $1', [
            session.subject,
          ]),
          deps.hasConsorcio(),
        ]);
        const end = session.tokens.refresh ? session.expiresAt : new Date(session.tokens.expiresAt);
        return {
          person: {
            id: principal.subject,
            name: rows[0]?.nome ?? session.subject,
            scopes: [...principal.scopes],
            areas: [...principal.areas],
            clients: [...principal.clients],
            expiresAt: end.toISOString(),
            hasConsorcio,
          },
        };
      },
    );

    app.get(
      '/session/start',
      {
        ...access,
        schema: { hide: true, querystring: z.object({ returnTo: z.string().max(2_000).optional() }) },
      },
      async (request, reply) => {
        const returnTo = safeReturn(request.query.returnTo);
        void reply.header('cache-control', 'no-store');
        try {
          const { url, pending } = await issuer.start(callbackOf(request));
          const pendingSignIn: PendingSignIn = { ...pending, returnTo };
          // One cookie per sign-in attempt, so that tabs do not collide. It is SameSite=Lax, since it must be
          // sent on the redirect from the issuer.
          setCookie(reply, {
            name: pendingName(pending.state),
            value: JSON.stringify(pendingSignIn),
            maxAge: 600,
            sameSite: 'lax',
          });
          return reply.redirect(url, 302);
        } catch (error) {
          return reply.redirect(withOutcome(returnTo, reportFailure(request, error)), 302);
        }
      },
    );

    app.get('/session/callback', { ...access, schema: { hide: true } }, async (request, reply) => {
      const answer = new URL(request.url, 'http://portal.invalid').searchParams;
      const state = answer.get('state');
      const pendingSignIn = pendingSignInOf(request, state);
      void reply.header('cache-control', 'no-store');
      // This browser did not start this sign-in. It may be login CSRF, which signs the user in as somebody
      // else.
      if (!pendingSignIn || state === null) return reply.redirect(withOutcome('/portal/', 'falhou'), 302);
      setCookie(reply, { name: pendingName(state), value: '', maxAge: 0, sameSite: 'lax' });
      try {
        const signedIn = await issuer.finish(answer, pendingSignIn, callbackOf(request));
        const now = clock();
        const { tokens } = signedIn;
        const principal = await authenticate(`Bearer ${tokens.access}`, { session: true }).catch(
          explainRefusal,
        );
        const { clientId, subject } = principal;
        await recordCallers(db, [
          { clientId, subject, names: [...signedIn.names, ...(principal.names ?? [])] },
        ]);
        if (!scopes.some((scope) => principal.scopes.has(scope)))
          request.log.warn(
            { subject },
            'user signed in without any permissions; see docs/operations/identity.md to map roles',
          );
        const longest = now.getTime() + hours * 3_600_000;
        const expiresAt = new Date(tokens.refresh ? longest : Math.min(longest, tokens.expiresAt));
        const secret = await createSession(db, {
          ...signedIn,
          subject,
          now,
          expiresAt,
          requestId: request.id,
          ...(principal.areas.size > 0 &&
            !isLimitedToCustomers(principal) && {
              staff: { scopes: [...principal.scopes], areas: [...principal.areas] },
            }),
        });
        setCookie(reply, { name: cookieName, value: secret });
        return reply.redirect(safeReturn(pendingSignIn.returnTo), 302);
      } catch (error) {
        const outcome = reportFailure(request, error);
        return reply.redirect(withOutcome(safeReturn(pendingSignIn.returnTo), outcome), 302);
      }
    });

    app.post(
      '/session/end',
      {
        ...access,
        schema: {
          tags,
          security: [],
          operationId: 'endSession',
          problems: ['forbidden'],
          summary: 'Sign out of this session or all sessions',
          body: z
            .strictObject({
              everywhere: z.boolean().default(false).describe("End the user's sessions in all browsers."),
            })
            .meta({ title: 'EndSession', examples: [{ everywhere: false }] }),
          response: { 200: endedSchema },
        },
      },
      async (request, reply) => {
        requireSameOrigin(request);
        const secret = secretOf(request);
        const home = `${originOf(request)}/portal/`;
        const now = clock();
        const session = secret === undefined ? null : await readSession(db, secret, { now });
        if (secret !== undefined)
          await endSessions(db, secret, { everywhere: request.body.everywhere, now, requestId: request.id });
        setCookie(reply, { name: cookieName, value: '', maxAge: 0 });
        return { location: session ? await issuer.endAddress(session.tokens.id, home) : home };
      },
    );
  };
