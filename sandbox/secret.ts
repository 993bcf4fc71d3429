// Every local user can reach the sandbox's port. It gives tokens, sign-ins, captured messages and control only to
// those who can read a secret in its home.

import { hash, randomBytes, timingSafeEqual } from 'node:crypto';
import type { IncomingMessage } from 'node:http';
import { ExpectedError } from '../src/platform/errors.ts';
import { readSandboxSecret, sandboxSecretFile } from '../src/platform/sandbox.ts';
import { homeSecret } from '../src/platform/security/home-secret.ts';

export const loadSecret = (home: string): Promise<string> =>
  homeSecret(sandboxSecretFile(home), () => randomBytes(24).toString('hex'));

/** The secrets of the sandboxes that run in this process, by origin. Their callers here need not know the home. */
export const ownSecrets = new Map<string, string>();

/** Returns the secret for a request to the sandbox at `url`. @throws ExpectedError if `home` has none */
export const secretFor = async (url: string, home: string | undefined): Promise<string> => {
  const secret = ownSecrets.get(URL.parse(url)?.origin ?? '') ?? (home && (await readSandboxSecret(home)));
  if (!secret) {
    throw new ExpectedError(
      `cannot read the sandbox's secret in ${home ?? 'its home'}: start the sandbox with "npx lastro up", or set LASTRO_HOME to the home of the one that is running`,
      1,
    );
  }
  return secret;
};

export const isSecret = (given: string | null | undefined, secret: string): boolean =>
  timingSafeEqual(hash('sha256', given ?? '', 'buffer'), hash('sha256', secret, 'buffer'));

/** Browsers share cookies among the ports of a host, so each sandbox names its own. */
const cookieName = ({ socket }: IncomingMessage): string => `lastro-sandbox-${socket.localPort}`;

const cookieSeconds = 365 * 86_400;

/** The `Set-Cookie` value that lets a browser sign in from now on. */
export const secretCookie = (request: IncomingMessage, secret: string): string =>
  `${cookieName(request)}=${secret}; Path=/oidc; Max-Age=${cookieSeconds}; HttpOnly; SameSite=Lax`;

export const hasSecretCookie = (request: IncomingMessage, secret: string): boolean =>
  isSecret(
    new RegExp(`(?:^|; *)${cookieName(request)}=([^;]*)`).exec(request.headers.cookie ?? '')?.[1],
    secret,
  );
