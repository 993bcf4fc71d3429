import type { CliContext } from '../../src/platform/cli/context.ts';
import { ExpectedError } from '../../src/platform/errors.ts';
import { type RetryPolicy, retry } from '../../src/platform/retry.ts';
import { portalLink, sandboxOrigin } from '../../src/platform/sandbox.ts';
import { secretFor } from '../secret.ts';

/** Calls the API as a signed-in person. @throws ExpectedError for an error response */
export type Session = <Body>(method: string, path: string, body?: object) => Promise<Body>;

class SignInFailed extends ExpectedError {}

/** Sign-ins are retried, because on a busy machine the API's request to the sandbox's token issuer can time out. */
const signInRetries: RetryPolicy = {
  attempts: 8,
  isTransient: (error) => error instanceof SignInFailed,
  waitMs: (attempt) => 500 * attempt,
};

type Desk = { readonly api: string; readonly context: Pick<CliContext, 'config'> };

/** Returns the link that opens the portal of a desk that runs with the sandbox. */
export const linkOf = async ({ api, context }: Desk): Promise<string> =>
  portalLink(api, await secretFor(sandboxOrigin(context.config()), context.config().LASTRO_HOME));

/** Signs a demo person in at the portal, as a browser would. */
export const signIn = async (desk: Desk, person: string): Promise<Session> => {
  const { api } = desk;
  const link = await linkOf(desk);
  const cookies = new Map<string, string>();
  const send = async (url: string, { headers, ...init }: RequestInit = {}): Promise<Response> => {
    const cookie = [...cookies].map(([name, value]) => `${name}=${value}`).join('; ');
    const response = await fetch(url, { ...init, redirect: 'manual', headers: { ...headers, cookie } }).catch(
      () => {
        throw new ExpectedError(
          `cannot connect to ${new URL(url).origin}: start "npx lastro up" with the same settings first`,
          1,
        );
      },
    );
    for (const line of response.headers.getSetCookie()) {
      const [, name = '', value = ''] = /^([^=]+)=([^;]*)/.exec(line) ?? [];
      cookies.set(name, value);
    }
    return response;
  };
  const follow = async (url: string, init?: RequestInit): Promise<string> => {
    const response = await send(url, init);
    await response.arrayBuffer();
    const next = response.headers.get('location');
    if (next === null) return url;

    // A failed sign-in returns no HTTP error. It redirects to the portal, with the reason in the parameter `entrada`.
    const { href, searchParams } = new URL(next, url);
    if (searchParams.has('entrada'))
      throw new SignInFailed(
        `${person} could not sign in: the sandbox's issuer refused, or did not answer in time. The API's log has the cause.`,
        1,
      );
    return follow(href);
  };

  await retry(signInRetries, async () => {
    cookies.clear();
    await follow(link);
    const choicePage = await follow(`${api}/session/start`);
    await follow(choicePage, { method: 'POST', body: new URLSearchParams({ person }) });
  });

  return async <Body>(method: string, path: string, body?: object) => {
    const headers = { origin: api, ...(body && { 'content-type': 'application/json' }) };
    const response = await send(api + path, { method, headers, body: JSON.stringify(body) });
    if (!response.ok)
      throw new ExpectedError(`${method} ${path} failed for ${person}: ${await response.text()}`, 1);
    return (await response.json()) as Body;
  };
};
