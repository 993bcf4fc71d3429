import { once } from 'node:events';
import { cp, mkdir, readFile, writeFile } from 'node:fs/promises';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { exportJWK, generateKeyPair, SignJWT } from 'jose';
import { makeCertificates } from '../services/builders/certificates.ts';
import { startExamplePartner } from '../services/servers/example-partner.ts';

/**
 * Source code of a pipeline that reads from the test bank's HTTPS server. A run succeeds only if its process
 * trusts the bank's certificate authority.
 */
const pipeline = (url: string): string => `import { definePipeline } from 'lastro';
export default definePipeline({
  name: 'fees',
  about: 'Fees by product',
  readers: { areas: ['CRD01'] },
  source: {
    kind: 'custom',
    name: 'fees',
    read: async () => ({ body: Buffer.from(await (await fetch('${url}/fees')).text()), address: 'fees', next: null }),
  },
  windows: { full: true, every: 'day', cron: '* * * * *' },
  silver: { columns: { id: { type: 'long' }, fee: { type: 'decimal(18,2)' } }, key: ['id'] },
});
`;

const routes = `receivers:
  operations: { name: Operations, addresses: [{ slack: SLACK_OPERATIONS }] }
routes:
  - { match: { severity: [critical, warning] }, tell: operations, repeat: 1h }
`;

const identity = `issuers:
  - preset: keycloak
    clients:
      credit-system: { scopes: [admin], areas: [CRD01] }
`;

/**
 * The stored mandate requires one director to sign, whereas the example partner's rule for the same company
 * requires two.
 */
const mandates = `areas:
  - { id: CRD01, name: Crédito, notify: false }
companies:
  - cnpj: 12.ABC.345/01DE-35
    name: Aurora Alimentos Ltda.
    people:
      - { cpf: 111.444.777-35, name: Helena Prado, email: helena@aurora.example, role: diretor }
      - { cpf: 529.982.247-25, name: Otávio Lins, email: otavio@aurora.example, role: diretor }
    rules:
      - { power: "*", signers: [{ diretor: 1 }] }
`;

/**
 * Starts a bank's systems under a private certificate authority: a token issuer, a fee API, a Slack hook and
 * the example partner. Writes the files that the production guide expects to `home`/bank.
 */
export const startBank = async (checkout: string, home: string) => {
  const certificates = await makeCertificates();
  const { publicKey, privateKey } = await generateKeyPair('ES256');
  const keys = [{ ...(await exportJWK(publicKey)), kid: 'key', use: 'sig' }];
  const slack: { title: string; body: string; at: number }[] = [];
  const server = createServer(certificates.server, async (request, response) => {
    if (request.method === 'POST' && request.url === '/services/operations') {
      const body = await text(request);
      slack.push({ title: JSON.parse(body).text, body, at: Date.now() });
    }
    const bodies: Record<string, unknown> = {
      '/.well-known/openid-configuration': {
        issuer: url,
        jwks_uri: `${url}/keys`,
        authorization_endpoint: `${url}/authorize`,
        token_endpoint: `${url}/token`,
      },
      '/keys': { keys },
      '/fees': [
        { id: 1, fee: '12.50' },
        { id: 2, fee: '7.25' },
      ],
      '/services/operations': 'ok',
    };
    const body = bodies[request.url ?? ''];
    response.writeHead(body ? 200 : 404, { 'content-type': 'application/json' }).end(JSON.stringify(body));
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const url: string = `https://127.0.0.1:${(server.address() as AddressInfo).port}`;

  const example = join(home, 'partner');
  const partner = await startExamplePartner(join(checkout, 'examples/partner'), example, 3_600);
  const connections = await readFile(join(example, 'connections.yml'), 'utf8');
  await cp(join(example, 'adapters'), join(home, 'bank/config/partners'), { recursive: true });
  await cp(join(example, 'certs'), join(home, 'bank/config/files'), { recursive: true });
  for (const folder of ['tls', 'config/pipelines']) await mkdir(join(home, 'bank', folder));
  const files = {
    'tls/cert.pem': certificates.server.cert,
    'tls/key.pem': certificates.server.key,
    'config/authorities.pem': certificates.server.ca,
    'config/connections.yml': connections.replaceAll('certs/', 'files/'),
    'config/identity.yml': identity,
    'config/alert-routes.yml': routes,
    'config/pipelines/fees.ts': pipeline(url),
    'mandates.yaml': mandates,
  };
  for (const [path, content] of Object.entries(files)) await writeFile(join(home, 'bank', path), content);

  return {
    url,
    authority: certificates.client.ca,
    /** The messages that the Slack hook has received. */
    slack,
    token: (): Promise<string> =>
      new SignJWT({ typ: 'Bearer', azp: 'credit-system', client_id: 'credit-system', sub: 'credit-system' })
        .setProtectedHeader({ alg: 'ES256', kid: 'key' })
        .setIssuer(url)
        .setAudience('lastro')
        .setIssuedAt()
        .setExpirationTime('1h')
        .sign(privateKey),
    [Symbol.asyncDispose]: async (): Promise<void> => {
      server.close().closeAllConnections();
      await partner[Symbol.asyncDispose]();
      await certificates.remove();
    },
  };
};
