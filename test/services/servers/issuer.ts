import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { exportJWK, generateKeyPair, type JWTPayload, SignJWT } from 'jose';

const newKey = async (kid: string) => {
  const { publicKey, privateKey } = await generateKeyPair('ES256');
  return { kid, privateKey, jwk: { ...(await exportJWK(publicKey)), kid, use: 'sig' } };
};

/** An issuer that publishes its keys (OpenID Connect Discovery) and signs whatever claims a test gives it. */
export const startIssuer = async () => {
  let current = await newKey('key-0');
  const published = [current.jwk];
  let keyFetches = 0;
  const server = createServer((request, response) => {
    if (request.url === '/keys') keyFetches += 1;
    const body = request.url === '/keys' ? { keys: published } : { issuer: url, jwks_uri: `${url}/keys` };
    response.setHeader('content-type', 'application/json').end(JSON.stringify(body));
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  return {
    url,
    token: (claims: JWTPayload, kid = current.kid): Promise<string> =>
      new SignJWT({ iat: Math.floor(Date.now() / 1_000), ...claims })
        .setProtectedHeader({ alg: 'ES256', kid })
        .setIssuer(url)
        .setExpirationTime('1h')
        .sign(current.privateKey),
    rotate: async (): Promise<void> => {
      current = await newKey(`key-${published.length}`);
      published.push(current.jwk);
    },
    keyFetches: () => keyFetches,
    close: async (): Promise<void> => {
      server.close().closeAllConnections();
      await once(server, 'close');
    },
  };
};

export type StandInIssuer = Awaited<ReturnType<typeof startIssuer>>;
