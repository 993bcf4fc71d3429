// @module-tag slow
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import ipaddr from 'ipaddr.js';
import { afterAll, describe, expect, it, vi } from 'vitest';
import { ZipFile } from 'yazl';
import { contractPdf, signPdf, withCrls } from '../../test/services/builders/signed-pdfs.ts';
import {
  crlOf,
  der,
  inDays,
  integer,
  issue,
  oid,
  pem,
  sequence,
  testAuthority,
} from '../../test/services/builders/signing-authority.ts';
import { openTimestampServer } from '../../test/services/servers/timestamp-server.ts';
import { runMutations } from '../../test/services/suites/pdf-mutations.ts';
import { parseConfig } from '../platform/config.ts';
import { checkPdf, openPdfChecker } from './check-pdf.ts';
import { pdfLimits } from './contract.ts';
import { readTrustStore } from './pki/trust-store.ts';
import { summaryOf } from './pki/trust-summary.ts';

const { root, ca, tsa, trust, trustPem, person } = testAuthority();
const folder = await mkdtemp(join(tmpdir(), 'lastro-trust-'));
afterAll(() => rm(folder, { recursive: true }));

const written = async (name: string, data: string | Buffer): Promise<string> => {
  await writeFile(join(folder, name), data);
  return join(folder, name);
};

describe('the trust store', () => {
  const files = {
    'root.crt': root.certificate,
    'ca.cer': ca.certificate.toString('base64'),
    'a.crl': crlOf(root),
    'b.crl': crlOf(ca),
  };
  const zipped = (): Promise<Buffer> => {
    const zip = new ZipFile();
    for (const [name, data] of Object.entries({ ...files, 'notes.txt': 'Leia-me' }))
      zip.addBuffer(Buffer.from(data), `ac/${name}`);
    zip.end();
    return buffer(zip.outputStream);
  };
  const inFolder = async (): Promise<string> => {
    await mkdir(join(folder, 'chains'));
    for (const [name, data] of Object.entries({ ...files, 'cut.zip': 'PK\x03\x04' }))
      await written(`chains/${name}`, data);
    return join(folder, 'chains');
  };
  const body = sequence(
    integer(1),
    der(0x31),
    sequence(oid('1.2.840.113549.1.7.1')),
    der(0xa0, ...trust.certificates),
    der(0xa1, ...trust.crls),
    der(0x31),
  );
  const bundle = sequence(oid('1.2.840.113549.1.7.2'), der(0xa0, body));

  it.for<[string, number, () => Promise<string>]>([
    [
      'PEM with a damaged block',
      1,
      () => written('a.pem', pem('CERTIFICATE', root.certificate.subarray(0, 99)) + trustPem),
    ],
    [
      'PEM in UTF-16',
      0,
      () => written('b.pem', Buffer.from(`\ufeff${trustPem.replaceAll('\n', '\r\n')}`, 'utf16le')),
    ],
    ['PKCS#7', 0, () => written('a.p7b', bundle)],
    ['PKCS#7 in PEM', 0, () => written('b.p7b', pem('PKCS7', bundle))],
    ['a zip with a text file', 1, async () => written('a.zip', await zipped())],
    ['a folder with a damaged zip', 1, inFolder],
  ])('the trust store can be read from %s', async ([, skipped, path]) => {
    const store = await readTrustStore(await path());
    expect(summaryOf(store, new Date())).toEqual({
      roots: 1,
      authorities: 1,
      unchained: 0,
    });
    expect(store.skipped).toHaveLength(skipped);
  });

  it('the trust store is rejected if it is missing or has no certificate', async () => {
    for (const path of [join(folder, 'none'), await written('empty.pem', '')])
      await expect(readTrustStore(path)).rejects.toThrow(/^SIGNATURE_TRUST: expected certificates/);
  });
});

it('a CRL is fetched only within the allowed networks, and for a trusted certificate', async () => {
  await using server = await openTimestampServer(tsa);
  const crlUrl = `${server.url}/ca.crl`;
  const helena = person('HELENA', '90000030163', { crlUrl });
  server.files.set('/ca.crl', crlOf(ca, { revoked: [{ identity: helena, at: inDays(-1) }] }));
  const SIGNATURE_TRUST = await written(
    'chain.pem',
    trust.certificates.map((one) => pem('CERTIFICATE', one)).join(''),
  );
  const checker = (signatures: object) =>
    openPdfChecker(
      parseConfig({
        SIGNATURE_TRUST,
        LASTRO_CONNECTIONS: JSON.stringify({ signatures }),
      }),
    );
  const fetching = checker({ revocation: { allowedNetworks: ['127.0.0.1/32'] } });
  const pdf = signPdf(contractPdf(), helena);
  expect((await checker({ revocation: { allowedNetworks: ['192.0.2.0/24'] } })(pdf)).code).toBe(
    'revocation_unknown',
  );
  expect((await fetching(signPdf(contractPdf(), issue('Stranger', undefined, { crlUrl })))).code).toBe(
    'untrusted',
  );
  const unknown = issue('AC Desconhecida', undefined, { ca: true });
  const foreign = signPdf(contractPdf(), issue('Stranger', unknown, { crlUrl }), { chain: [unknown] });
  expect((await fetching(foreign)).code).toBe('untrusted');
  // Without any setting, the download is attempted. Only public addresses are reached, and this server's is not one.
  using addressCheck = vi.spyOn(ipaddr, 'process');
  expect((await checker({})(pdf)).code).toBe('revocation_unknown');
  expect(addressCheck).toHaveBeenCalledWith('127.0.0.1');
  expect(server.requests).toEqual([]);
  expect([(await fetching(pdf)).code, (await fetching(pdf)).code]).toEqual(['revoked', 'revoked']);
  const withOlderCrls = withCrls(pdf, [
    ...trust.crls.slice(0, 1).map((one) => Buffer.from(one)),
    crlOf(ca, { from: inDays(-5) }),
  ]);
  expect((await fetching(withOlderCrls)).code).toBe('revoked');
  expect(server.requests).toEqual(['/ca.crl']);
});

it('checkPdf rejects a file above the size limit', async () => {
  expect((await checkPdf(Buffer.alloc(pdfLimits.bytes + 1), { trust, now: new Date() })).code).toBe(
    'limit_exceeded',
  );
});

it('checking randomly mutated signed PDFs never crashes, hangs or reports a signature over altered content as valid', async () => {
  const counts = await runMutations(checkPdf, { runs: 150, seed: 1 });
  expect(Object.keys(counts)).toEqual(expect.arrayContaining(['altered', 'changed_after', 'unreadable']));
});
