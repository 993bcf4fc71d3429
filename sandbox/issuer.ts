import { randomBytes } from 'node:crypto';
import { mkdir, readFile, rename, writeFile } from 'node:fs/promises';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { join } from 'node:path';
import { exportJWK, generateKeyPair, type JWK } from 'jose';
import Provider, { type AdapterPayload, type ClientMetadata, type Configuration } from 'oidc-provider';
import { areaClient, type SandboxClient, sandboxClients, staffScopes } from './clients.ts';
import { demoPerson } from './demo-people.ts';
import {
  documentsParameter,
  finalClientDocuments,
  finalClientId,
  finalClientScopes,
  isFinalClientId,
} from './final-client.ts';
import {
  handleEntrance,
  handleSignIn,
  memoryAdapter,
  portalClient,
  portalClientId,
  portalScopes,
  signInConfiguration,
  signOutPage,
} from './sign-in.ts';

/** The resource indicator and the audience of issued tokens. */
const resource = 'urn:lastro:api';
export const audience = 'lastro';

/** The token lifetime: one working day, so that a token copied in the morning still works in the evening. */
const tokenSeconds = 8 * 3_600;

type Secrets = { keys: JWK[]; cookieKeys: string[] };

const makeSecrets = async (): Promise<Secrets> => {
  // RS256, because the API verifies a token's signature on every request, and RSA verification is several
  // times faster than RSA signing.
  const { privateKey } = await generateKeyPair('RS256', { extractable: true });
  const key = {
    ...(await exportJWK(privateKey)),
    kid: randomBytes(8).toString('hex'),
    alg: 'RS256',
    use: 'sig',
  };
  return { keys: [key], cookieKeys: [randomBytes(32).toString('hex')] };
};

/**
 * Loads or creates the token issuer's keys in the folder `home`, so that tokens survive a sandbox restart.
 */
const loadSecrets = async (home: string): Promise<Secrets> => {
  const file = join(home, 'sandbox-issuer.json');
  try {
    return JSON.parse(await readFile(file, 'utf8')) as Secrets;
  } catch (error) {
    if (!(error instanceof Error && 'code' in error && error.code === 'ENOENT')) throw error;
  }
  const secrets = await makeSecrets();
  await mkdir(home, { recursive: true });
  // Write and rename, so that a crash leaves no partial key file.
  await writeFile(`${file}.new`, JSON.stringify(secrets), { mode: 0o600 });
  await rename(`${file}.new`, file);
  return secrets;
};

const oidcClient = ({ id, scopes }: Omit<SandboxClient, 'areas'>, secret: string) => ({
  client_id: id,
  client_secret: secret,
  grant_types: ['client_credentials'],
  redirect_uris: [],
  response_types: [],
  scope: scopes.join(' '),
});

/**
 * Resolves an OAuth client that is not preregistered: that of a customer, whose id is derived from its CPFs
 * or CNPJs, or that of a bank department (area).
 */
const findClient = (id: string, secret: string) => {
  const client = isFinalClientId(id) ? { id, scopes: finalClientScopes } : areaClient(id);
  return client && (oidcClient(client, secret) as AdapterPayload);
};

const configuration = (url: string, secrets: Secrets, secret: string): Configuration => ({
  ...signInConfiguration(url, resource),
  adapter: memoryAdapter((model, id) => (model === 'Client' ? findClient(id, secret) : undefined)),
  jwks: { keys: secrets.keys },
  cookies: { keys: secrets.cookieKeys },
  clients: [portalClient, ...sandboxClients.map((client) => oidcClient(client, secret))].map(
    (client) => ({ ...client }) as ClientMetadata,
  ),
  scopes: ['openid', ...staffScopes],
  features: {
    devInteractions: { enabled: false },
    clientCredentials: { enabled: true },
    rpInitiatedLogout: {
      enabled: true,
      logoutSource: (ctx, form) => {
        ctx.body = signOutPage(form);
      },
    },
    resourceIndicators: {
      enabled: true,
      defaultResource: () => resource,
      useGrantedResource: () => true,
      getResourceServerInfo: (_, __, client) => ({
        scope: client.clientId === portalClientId ? portalScopes.join(' ') : (client.scope ?? ''),
        audience,
        accessTokenFormat: 'jwt',
        accessTokenTTL: tokenSeconds,
        jwt: { sign: { alg: 'RS256' } },
      }),
    },
  },
  extraTokenClaims: ({ oidc }, token) => {
    const { clientId = '' } = token;
    const person = 'accountId' in token ? demoPerson(token.accountId) : undefined;
    if (person)
      return { areas: [...person.areas], clients: [...person.clients], idtyp: 'user', scopes_filtered: true };
    // The OAuth client of a department's staff gets a token marked as a person's (`idtyp: user`) instead of
    // an application's, so that order reviews can be tried from a terminal.
    const idtyp = clientId.startsWith('staff-') && oidc.body?.system === undefined ? 'user' : 'app';
    return isFinalClientId(clientId)
      ? { areas: [], clients: documentsOf(clientId, oidc.body) }
      : { areas: areaClient(clientId)?.areas ?? [], idtyp, scopes_filtered: true };
  },
  ttl: {
    ClientCredentials: tokenSeconds,
    AccessToken: tokenSeconds,
    IdToken: tokenSeconds,
    Session: tokenSeconds,
    RefreshToken: 14 * 86_400,
    Grant: tokenSeconds,
    Interaction: 600,
    AuthorizationCode: 60,
  },
});

/**
 * Returns the CPFs and CNPJs in a token request if they hash to the OAuth client's id, otherwise an empty
 * list.
 */
const documentsOf = (clientId: string, body: Record<string, unknown> | undefined): string[] => {
  const documents = finalClientDocuments(String(body?.[documentsParameter] ?? ''));
  return documents && finalClientId(documents) === clientId ? documents : [];
};

export type Issuer = {
  readonly url: string;
  handle(request: IncomingMessage, response: ServerResponse): void;
};

/**
 * Opens a local OpenID provider under `/oidc`, with discovery, keys, client credentials and interactive
 * sign-in.
 */
export const openIssuer = async (baseUrl: string, home: string, secret: string): Promise<Issuer> => {
  const url = `${baseUrl}/oidc`;
  const provider = new Provider(url, configuration(url, await loadSecrets(home), secret));
  const callback = provider.callback();
  return {
    url,
    handle: (request, response) => {
      // Mimic a framework's mounting: the provider derives its base path from `originalUrl` and `url`.
      const original = request.url ?? '/';
      if (/^\/oidc\/enter(\?|$)/.test(original)) return handleEntrance(secret, request, response);
      if (original.startsWith('/oidc/interaction/'))
        return void handleSignIn({ provider, secret }, request, response);
      Object.assign(request, { originalUrl: original, url: original.slice('/oidc'.length) || '/' });
      void callback(request, response);
    },
  };
};
