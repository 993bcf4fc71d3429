import { execFile } from 'node:child_process';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { promisify } from 'node:util';
import fc from 'fast-check';
import PDFDocument from 'pdfkit';
import { afterAll, expect, it, type TestContext } from 'vitest';
import { contractPdf } from '../../test/services/builders/signed-pdfs.ts';
import {
  crlOf,
  inDays,
  issue,
  testAuthority,
  timeStamping,
} from '../../test/services/builders/signing-authority.ts';
import { pythonPrograms } from '../../test/services/runner/python.ts';
import { openTimestampServer, pkcs12Of } from '../../test/services/servers/timestamp-server.ts';
import { parseConfig } from '../platform/config.ts';
import { checkPdf } from './check-pdf.ts';
import { openDocumentSigning, signaturePlaceholder } from './signed-pdf.ts';

const authority = testAuthority();
const { root, ca, person } = authority;
const cwd = await mkdtemp(join(tmpdir(), 'lastro-pyhanko-'));
afterAll(() => rm(cwd, { recursive: true }));
const write = (name: string, data: string | Buffer) => writeFile(join(cwd, name), data);

const python = async ({ skip }: Pick<TestContext, 'skip'>, ...words: string[]): Promise<unknown> => {
  const programs = await pythonPrograms('pyhanko', '0.38.1').catch(() =>
    skip('pyHanko could not be installed'),
  );
  return JSON.parse((await promisify(execFile)(join(programs, 'python'), words, { cwd })).stdout);
};

const mostly = <Value>(usual: readonly Value[], ...rare: Value[]) =>
  fc.oneof(
    { arbitrary: fc.constantFrom(...usual), weight: 6 },
    { arbitrary: fc.constantFrom(...rare), weight: 1 },
  );

const signing = fc.record({
  kind: fc.constant('sign'),
  by: mostly(['rsa', 'ec', 'govbr'], 'expired', 'revoked', 'stranger', 'encryption'),
  stamp: mostly([null, 'tsa'], 'unknown-tsa'),
  place: mostly([null, 'free'], 'page'),
  certify: mostly([0, 0, 2, 3], 1),
  lock: mostly([false], true),
  digest: fc.constantFrom('sha256', 'sha512'),
  pades: fc.boolean(),
  pss: fc.boolean(),
});
const other = fc.record({
  kind: fc.constantFrom('timestamp', 'timestamp', 'dss', 'dss', 'text', 'annotation', 'rotation'),
});
const cases = fc.sample(
  fc.record({
    streams: fc.boolean(),
    steps: fc
      .tuple(signing, fc.array(fc.oneof(signing, other), { maxLength: 3 }))
      .map(([first, rest]) => [first, ...rest]),
  }),
  { numRuns: 120, seed: 1, unbiased: true },
);

it('Lastro rejects every signature that pyHanko rejects, and rejects others only under its stricter rules', {
  timeout: 600_000,
}, async ({ skip, annotate }) => {
  const cpf = '90000030163';
  const identities = {
    root,
    ca,
    rsa: person('RSA', cpf, { key: 2_048 }),
    ec: person('EC', cpf),
    govbr: person('GOVBR', cpf, { usage: 0x80 }),
    expired: person('EXPIRED', cpf, { until: inDays(-3) }),
    revoked: person('REVOKED', cpf),
    encryption: person('ENCRYPTION', cpf, { usage: 0x20 }),
    stranger: issue('STRANGER', undefined),
    tsa: issue('TSA', ca, { key: 2_048, purposes: [timeStamping] }),
    'unknown-tsa': issue('UNKNOWN', undefined, { key: 2_048, purposes: [timeStamping] }),
  };
  const crls = [crlOf(root), crlOf(ca, { revoked: [{ identity: identities.revoked, at: inDays(-3) }] })];
  for (const [name, { certificate, key }] of Object.entries(identities)) {
    await write(`${name}.cer`, certificate);
    await write(`${name}.key`, key.export({ type: 'pkcs8', format: 'der' }));
  }
  for (const [index, crl] of crls.entries()) await write(`${index}.crl`, crl);
  await write('contract.pdf', contractPdf());
  await write('cases.json', JSON.stringify(cases));
  const script = join(import.meta.dirname, '../../test/services/builders/pyhanko-cases.py');
  const verdicts = (await python({ skip }, script)) as boolean[][];
  const counts: Record<string, number> = {};
  for (const [index, accepted] of verdicts.entries()) {
    const pdf = await readFile(join(cwd, `${index}.pdf`));
    const { signatures } = await checkPdf(pdf, { trust: { ...authority.trust, crls }, now: new Date() });
    const about = JSON.stringify([cases[index], signatures.map(({ reason }) => reason)]);
    expect(signatures, about).toHaveLength(accepted.length);
    for (const [position, { code }] of signatures.entries()) {
      const key = `pyHanko ${accepted[position] ? 'accepts' : 'rejects'}, ${code}`;
      counts[key] = (counts[key] ?? 0) + 1;
      // pyHanko is more lenient in two ways: it does not check whether a visible signature hides page
      // content, and it accepts a signature in a new field after all fields were locked.
      if (accepted[position]) expect.soft(['valid', 'covered', 'change_forbidden'], about).toContain(code);
      else expect.soft(code, about).not.toBe('valid');
    }
  }
  await annotate(JSON.stringify(counts));
  expect(counts['pyHanko accepts, valid']).toBeGreaterThan(50);
  expect(counts['pyHanko rejects, changed_after']).toBeGreaterThan(10);
});

const validateLongTerm = `
import json
from asn1crypto import x509
from pyhanko.pdf_utils.reader import PdfFileReader
from pyhanko.sign.validation import DocumentSecurityStore, validate_pdf_signature
reader = PdfFileReader(open('issued.pdf', 'rb'), strict=True)
root = x509.Certificate.load(open('anchor.der', 'rb').read())
context = DocumentSecurityStore.read_dss(reader).as_validation_context({'trust_roots': [root], 'revocation_mode': 'require'})
status = validate_pdf_signature(reader.embedded_signatures[0], context)
print(json.dumps([status.bottom_line, status.timestamp_validity.trusted, status.modification_level.name]))`;

it("pyHanko accepts Lastro's timestamped PDF with only the root certificate trusted", {
  timeout: 600_000,
}, async ({ skip }) => {
  await using server = await openTimestampServer(authority.tsa);
  const issuer = issue('AC do Banco', root, { ca: true, key: 2_048 });
  const store = join(cwd, 'trust');
  await authority.writeTrust(store);
  await write('trust/bank.cer', issuer.certificate);
  await write('trust/bank.crl', crlOf(issuer));
  await write('anchor.der', root.certificate);
  const { sign } = await openDocumentSigning(
    parseConfig({
      LASTRO_HOME: cwd,
      DOCUMENT_CERTIFICATE: pkcs12Of(issue('Banco', issuer, { key: 2_048 })),
      SIGNATURE_TRUST: store,
      LASTRO_CONNECTIONS: JSON.stringify({ signatures: { timestamps: { url: `${server.url}/tsa` } } }),
    }),
  );
  const document = new PDFDocument().text('Decisão');
  signaturePlaceholder(document, { at: new Date(), reason: 'Decisão' });
  document.end();
  await write('issued.pdf', await sign(await buffer(document), new Date()));
  expect(await python({ skip }, '-c', validateLongTerm)).toEqual([true, true, 'LTA_UPDATES']);
});
