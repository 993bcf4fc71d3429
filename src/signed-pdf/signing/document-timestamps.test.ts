// @module-tag slow
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import PDFDocument from 'pdfkit';
import { afterAll, beforeEach, expect, it } from 'vitest';
import { objectOf, streamOf, updatePdf } from '../../../test/services/builders/signed-pdfs.ts';
import { crlOf, inDays, issue, testAuthority } from '../../../test/services/builders/signing-authority.ts';
import { openTimestampServer, pkcs12Of } from '../../../test/services/servers/timestamp-server.ts';
import { parseConfig } from '../../platform/config.ts';
import { examinePdf } from '../examine.ts';
import { checkIssuedPdf } from '../issued-pdf.ts';
import { openDocumentSigning } from './document-signing.ts';
import { signaturePlaceholder } from './placeholder.ts';

const authority = testAuthority();
const server = await openTimestampServer(authority.tsa);
const home = await mkdtemp(join(tmpdir(), 'lastro-timestamps-'));
const ca = issue('AC do Banco', authority.root, { ca: true, key: 2_048 });
const bank = issue('Banco', ca, { key: 2_048, until: inDays(10), crlUrl: `${server.url}/bank.crl` });
await authority.writeTrust(join(home, 'trust'));
await writeFile(join(home, 'trust', 'bank-ca.cer'), ca.certificate);

beforeEach(() => {
  server.fault = undefined;
  server.files.set('/bank.crl', crlOf(ca));
});
afterAll(() => Promise.all([server[Symbol.asyncDispose](), rm(home, { recursive: true })]));

const signatures = {
  timestamps: { url: `${server.url}/tsa` },
  revocation: { allowedNetworks: ['127.0.0.1/32'] },
};

const issuePdf = async (
  env: Record<string, string> = {},
  onIncomplete?: (missing: readonly string[]) => void,
) => {
  const config = parseConfig({
    LASTRO_HOME: home,
    DOCUMENT_CERTIFICATE: pkcs12Of(bank),
    SIGNATURE_TRUST: join(home, 'trust'),
    LASTRO_CONNECTIONS: JSON.stringify({ signatures }),
    ...env,
  });
  const document = new PDFDocument().text('Decisão');
  signaturePlaceholder(document, { at: new Date(), reason: 'Decisão' });
  document.end();
  return (await openDocumentSigning(config, undefined, onIncomplete)).sign(
    await buffer(document),
    new Date(),
  );
};

it('a timestamped PDF verifies with only the root certificate trusted, even after the signing certificate has expired', async () => {
  const trust = { certificates: [authority.root.certificate], crls: [], skipped: [] };
  const [pdf, later] = [await issuePdf(), { trust, now: inDays(700) }];
  const today = await examinePdf(pdf, { trust, now: new Date() });
  expect(today.check).toMatchObject({ status: 'valid', caveats: [] });
  // Only the timestamp authority's chain needs newer CRLs than those in the file.
  const crls = [authority.root, authority.ca].map((by) =>
    crlOf(by, { from: inDays(699), until: inDays(701) }),
  );
  const { check } = await examinePdf(pdf, { ...later, trust: { ...trust, crls } });
  expect(check).toMatchObject({ status: 'valid', signatures: [{ timeSource: 'timestamp' }] });
  const plain = await issuePdf({ LASTRO_CONNECTIONS: '{}' });
  const withCa = { ...trust, certificates: [...trust.certificates, ca.certificate] };
  expect((await examinePdf(plain, { ...later, trust: withCa })).check.code).toBe('expired');
});

it('only validation data may follow the signature of an issued PDF', async () => {
  const pdf = await issuePdf();
  expect(await checkIssuedPdf(pdf)).toHaveProperty('signer');
  const numberOf = (key: string) =>
    Number(new RegExp(`/${key} (\\d+) 0 R`).exec(pdf.toString('latin1'))?.[1]);
  const info = numberOf('Info');
  const trailer = `/Info ${info} 0 R`;
  expect(await checkIssuedPdf(updatePdf(pdf, { [info]: objectOf(pdf, info) }, { trailer }))).toHaveProperty(
    'signer',
  );
  for (const changed of [
    updatePdf(pdf, { [numberOf('Contents')]: streamOf('') }, { trailer }),
    updatePdf(pdf, { [info]: '<< /Title (Outro) >>' }, { trailer }),
    Buffer.concat([pdf, Buffer.from('x')]),
  ])
    expect(await checkIssuedPdf(changed)).toEqual({ problem: 'the PDF was changed after it was signed' });
});

it.for(['down', 'refuses', 'replays', 'other content', 'slow clock', 'html'] as const)(
  'no PDF is issued if the timestamp authority fails: %s',
  async (fault) => {
    server.fault = fault;
    await expect(issuePdf()).rejects.toThrow(/^Cannot issue the PDF: the timestamp authority failed/);
  },
);

it('a missing CRL is reported, and blocks issuing the PDF if revocation data is required', async () => {
  server.files.clear();
  const reported: string[] = [];
  await issuePdf({}, (missing) => reported.push(...missing));
  expect(reported).toEqual(['a current CRL of "AC do Banco"']);
  await expect(issuePdf({ SIGNATURE_REVOCATION: 'required' })).rejects.toThrow(/add a current CRL of/);
});

it('no PDF is issued with a revoked certificate', async () => {
  server.files.set('/bank.crl', crlOf(ca, { revoked: [{ identity: bank, at: inDays(-2) }] }));
  await expect(issuePdf()).rejects.toThrow(/"Banco" is revoked/);
});
