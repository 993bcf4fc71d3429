import { ExpectedError } from '../src/platform/errors.ts';
import { clientsOfArea, type SandboxClient, sandboxClients } from './clients.ts';
import {
  documentsParameter,
  finalClientDocuments,
  finalClientId,
  finalClientScopes,
} from './final-client.ts';
import { secretFor } from './secret.ts';

/**
 * Returns the bank department's least privileged OAuth client that has all the scopes: its application client
 * if possible, otherwise its staff client.
 */
const clientFor = (area: string, scopes: readonly string[], isStored = false): SandboxClient => {
  const ofArea = isStored ? clientsOfArea(area) : sandboxClients.filter(({ areas }) => areas.includes(area));
  if (ofArea.length === 0) {
    const known = [...new Set(sandboxClients.flatMap(({ areas }) => areas))].join(', ');
    throw new ExpectedError(
      `unknown area ${area}; use a sandbox area (${known}) or a stored one (see lastro mandates apply)`,
    );
  }
  const client = ofArea.find((candidate) => scopes.every((scope) => candidate.scopes.includes(scope)));
  if (client) return client;
  const known = new Set(ofArea.flatMap((candidate) => candidate.scopes));
  const unknown = scopes.filter((scope) => !known.has(scope)).join(', ');
  throw new ExpectedError(`unknown scope ${unknown}; the scopes are ${[...known].join(', ')}`);
};

/**
 * Returns the OAuth client for a set of bank customers, after validating their CPFs or CNPJs and the scopes.
 */
const finalClient = (text: string, scopes: readonly string[]) => {
  const documents = finalClientDocuments(text);
  if (!documents)
    throw new ExpectedError('expected a CPF or CNPJ without punctuation, or several separated by commas');
  const unknown = scopes.filter((scope) => !finalClientScopes.includes(scope));
  if (unknown.length > 0)
    throw new ExpectedError(
      `a client of the bank cannot have the scope ${unknown.join(', ')}; the allowed scopes are ${finalClientScopes.join(', ')}`,
    );
  const id = finalClientId(documents);
  return { id, extra: { [documentsParameter]: documents.join(',') } };
};

export type MintedToken = { token: string; expiresIn: number; scope: string; client: string };

/**
 * Gets a token from a running sandbox with the client credentials grant, for a bank department (`area`) or
 * for a bank customer (`client`, a comma-separated list of CPFs or CNPJs). `scope` is a space-separated list.
 * @throws ExpectedError
 */
export const mintToken = async (
  input: {
    issuer: string;
    /** The sandbox's home, which has its secret. Not needed for a sandbox in this process. */
    home?: string;
    scope: string;
    /** Requests an application token, even for scopes that would otherwise yield a user token. */
    system?: boolean;
  } & ({ area: string; isStored?: boolean } | { client: string }),
): Promise<MintedToken> => {
  const scopes = input.scope.split(/\s+/).filter((scope) => scope !== '');
  if (scopes.length === 0) throw new ExpectedError('expected at least one scope, found none');
  const client =
    'client' in input
      ? finalClient(input.client, scopes)
      : { ...clientFor(input.area, scopes, input.isStored), extra: {} };
  const secret = await secretFor(input.issuer, input.home);
  const response = await fetch(`${input.issuer}/token`, {
    method: 'POST',
    headers: {
      authorization: `Basic ${Buffer.from(`${client.id}:${secret}`).toString('base64')}`,
      'content-type': 'application/x-www-form-urlencoded',
    },
    body: new URLSearchParams({
      grant_type: 'client_credentials',
      scope: scopes.join(' '),
      ...client.extra,
      ...(input.system ? { system: 'true' } : {}),
    }),
  }).catch((cause: unknown) => {
    throw new ExpectedError(
      `cannot connect to the sandbox at ${input.issuer}: start it with "npx lastro up"`,
      1,
      { cause },
    );
  });
  const answer = (await response.json().catch(() => ({}))) as {
    access_token?: string;
    expires_in?: number;
    scope?: string;
    error_description?: string;
  };
  if (response.status === 401) {
    throw new ExpectedError(
      `the sandbox at ${input.issuer} belongs to another home than ${input.home}: set LASTRO_HOME to its home`,
      1,
    );
  }
  if (!response.ok || answer.access_token === undefined) {
    throw new ExpectedError(
      `the issuer at ${input.issuer} refused the token request (status ` +
        `${response.status}): ${answer.error_description ?? 'no reason given'}`,
    );
  }
  return {
    token: answer.access_token,
    expiresIn: answer.expires_in ?? 0,
    scope: answer.scope ?? '',
    client: client.id,
  };
};
