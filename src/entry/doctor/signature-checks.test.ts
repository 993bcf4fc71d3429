import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import {
  crlOf,
  type Identity,
  inDays,
  issue,
  pem,
  testAuthority,
} from '../../../test/services/builders/signing-authority.ts';
import { openTimestampServer, pkcs12Of } from '../../../test/services/servers/timestamp-server.ts';
import { parseConfig } from '../../platform/config.ts';
import { configFileChecks } from './config-files.ts';
import type { Finding } from './finding.ts';
import { signatureChecks } from './signature-checks.ts';

const { root, ca, tsa, trustPem } = testAuthority();
const folder = await mkdtemp(join(tmpdir(), 'lastro-doctor-trust-'));
const trust = join(folder, 'signature-trust');
await mkdir(trust);
afterAll(() => rm(folder, { recursive: true }));

const certificates = (...all: Identity[]) => all.map((one) => pem('CERTIFICATE', one.certificate)).join('');
const crl = (by: Identity, ...revoked: Identity[]) =>
  pem('X509 CRL', crlOf(by, { revoked: revoked.map((identity) => ({ identity, at: inDays(-2) })) }));
const chain = certificates(root, ca);

const configWith = async (store: string, env: object) => {
  await writeFile(join(trust, 'store.pem'), store);
  return parseConfig({ LASTRO_HOME: folder, SIGNATURE_TRUST: trust, ...env });
};

it.for<[string, Finding['status'], string]>([
  ['a chain and its CRLs', 'ok', trustPem],
  ['no CRLs, which are downloaded', 'ok', chain],
  ['an unreadable entry', 'warn', `${trustPem}${pem('CERTIFICATE', Buffer.from('x'))}`],
  ['no root', 'fail', certificates(ca)],
  ["only a server's self-signed certificate", 'fail', certificates(issue('localhost', undefined))],
])(
  'doctor rates a PDF signature trust store with %s as %s, whether it is set by SIGNATURE_TRUST or in the configuration folder',
  async ([, status, store]) => {
    const config = await configWith(store, {});
    const finding = await signatureChecks(config)['signature trust']?.();
    expect(finding?.status).toBe(status);
    const inFolder = await configFileChecks(
      { ...config, LASTRO_CONFIG: folder },
      { LASTRO_CONFIG_ROOT: folder, SIGNATURE_TRUST: trust },
    );
    expect(await inFolder['signature-trust']?.()).toEqual(finding);
  },
);

it('the timestamp authority check passes only if a timestamped PDF could be issued', async () => {
  await using server = await openTimestampServer(tsa);
  const connections = join(folder, 'tsa.yaml');
  await writeFile(connections, `signatures: { timestamps: { url: '${server.url}/tsa' } }`);
  const statusWith = async (store: string, env = {}) => {
    const config = await configWith(store, { LASTRO_CONNECTIONS: connections, ...env });
    return (await signatureChecks(config).timestamps?.())?.status;
  };
  const bank = issue('Banco', ca, { key: 2_048 });
  const own = { DOCUMENT_CERTIFICATE: pkcs12Of(bank) };
  expect(await statusWith(trustPem, own)).toBe('ok');
  expect(await statusWith(chain)).toBe('warn');
  expect(await statusWith(chain, { SIGNATURE_REVOCATION: 'required' })).toBe('fail');
  expect(await statusWith(trustPem + crl(ca, tsa))).toBe('fail');
  expect(await statusWith(trustPem + crl(ca, bank), own)).toBe('fail');
  server.fault = 'down';
  expect(await statusWith(trustPem)).toBe('fail');
});
