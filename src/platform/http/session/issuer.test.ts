import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { expect, it } from 'vitest';
import { parseConfig } from '../../config.ts';
import { readIdentity } from '../identity-file.ts';
import { openIssuerClient } from './issuer.ts';

it('token refreshes fail immediately for a short time after the issuer did not respond', async () => {
  let asked = 0;
  const server = createServer((request) => {
    asked++;
    request.socket.destroy();
  }).listen(0, '127.0.0.1');
  await new Promise((resolve) => server.once('listening', resolve));
  const issuer = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const { refresh } = openIssuerClient({ issuer, clientId: 'portal', scope: 'openid' });
  const tokens = { access: 'a', id: 'i', refresh: 'r', expiresAt: 0 };
  await expect(refresh(tokens)).rejects.toMatchObject({ type: 'unavailable' });
  const before = asked;
  await expect(refresh(tokens)).rejects.toMatchObject({ type: 'unavailable' });
  expect([before > 0, asked]).toEqual([true, before]);
  await new Promise((resolve) => server.close(resolve));
});

const secret = 'k3_Zr-9.w';
const held = { access: 'a', id: 'i', refresh: 'r', expiresAt: 0 };

/**
 * Starts a fake issuer that does not URL-decode Basic credentials, and returns the portal's OAuth client for
 * it.
 */
const startVendor = async ({
  preset = 'generic',
  methods = ['client_secret_basic', 'client_secret_post'],
  given = secret,
}) => {
  const server = createServer(async (request, response) => {
    const json = (status: number, body: object) =>
      response.writeHead(status, { 'content-type': 'application/json' }).end(JSON.stringify(body));
    if (request.url !== '/token')
      return json(200, {
        issuer,
        token_endpoint: `${issuer}/token`,
        end_session_endpoint: `${issuer}/logout`,
        token_endpoint_auth_methods_supported: methods,
      });
    const form = new URLSearchParams(await text(request));
    const login = methods.includes('client_secret_basic')
      ? atob(request.headers.authorization?.slice(6) ?? '')
      : `${form.get('client_id')}:${form.get('client_secret')}`;
    if (login !== `lastro-portal:${secret}`)
      return json(400, { error: 'invalid_client', error_description: login });
    if (form.has('scope') !== (preset === 'entra')) return json(400, { error: 'invalid_request' });
    return json(200, { token_type: 'Bearer', access_token: 'renewed' });
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const issuer: string = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const config = parseConfig({
    PORTAL_CLIENT_ID: 'lastro-portal',
    PORTAL_CLIENT_SECRET: given,
    OIDC_IDENTITY_FILE: JSON.stringify({ issuers: [{ preset }] }),
  });
  return {
    ...openIssuerClient(readIdentity(config, issuer).portal),
    [Symbol.dispose]: () => server.close().closeAllConnections(),
  };
};

it.each([
  ['an issuer that does not decode Basic credentials', {}],
  ['an issuer that offers only client_secret_post', { methods: ['client_secret_post'] }],
  ['Entra ID, which needs the scope', { preset: 'entra' }],
])("refreshes a session's tokens despite an identity provider's quirks: %s", async (_, vendor) => {
  using client = await startVendor(vendor);
  expect(await client.refresh(held)).toMatchObject({ access: 'renewed' });
});

it("masks the client secret if the issuer's error message repeats it", async () => {
  using client = await startVendor({ given: 'wrong+secret' });
  await expect(client.refresh(held)).rejects.toThrow(/invalid_client: lastro-portal:\*\*\*$/);
});

it.each([
  ['cognito', { logout_uri: 'https://desk.example/' }],
  ['keycloak', { id_token_hint: 'i', post_logout_redirect_uri: 'https://desk.example/' }],
])('builds the logout URL with the parameters that %s expects', async (preset, expected) => {
  using client = await startVendor({ preset });
  const { searchParams } = new URL(await client.endAddress('i', 'https://desk.example/'));
  expect(Object.fromEntries(searchParams)).toEqual({ client_id: 'lastro-portal', ...expected });
});
