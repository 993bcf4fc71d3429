import { spawnSync } from 'node:child_process';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { openDesk, orderOf } from '../../../test/services/builders/desk.ts';
import { pdfOf } from '../../../test/services/builders/presented.ts';
import { pythonPrograms } from '../../../test/services/runner/python.ts';

const validate = `
import json, sys
from pyhanko.keys import load_cert_from_pemder
from pyhanko.pdf_utils.reader import PdfFileReader
from pyhanko.sign.validation import validate_pdf_signature
from pyhanko_certvalidator import ValidationContext
signature = PdfFileReader(open('order.pdf', 'rb'), strict=True).embedded_signatures[0]
status = validate_pdf_signature(signature, ValidationContext(trust_roots=[load_cert_from_pemder('root.pem')]))
print(json.dumps({
  'accepted': status.bottom_line, 'coverage': status.coverage.name, 'subFilter': signature.sig_object['/SubFilter'],
  'attributes': sorted(one['type'].native for one in signature.signer_info['signed_attrs']),
}))`;

// A root with an EC key, and a PKCS#12 file with OpenSSL 3's default encryption, as a bank's own authority would issue them.
const issue = `
openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout root.key -out root.pem -days 9 -utf8 -subj "/CN=AC Raiz Araçá" -addext keyUsage=keyCertSign
openssl req -x509 -newkey rsa:3072 -nodes -keyout bank.key -out bank.pem -days 5 -utf8 -subj "/C=BR/CN=Banco Araçá" -CA root.pem -CAkey root.key -addext basicConstraints=CA:FALSE -addext keyUsage=digitalSignature,nonRepudiation
openssl pkcs12 -export -inkey bank.key -in bank.pem -certfile root.pem -passout pass:segredo -out bank.pfx`;

it.for(['generated', 'configured'])(
  'pyHanko accepts a PDF signed with a %s certificate as PAdES B-B',
  async (source, { skip }) => {
    const programs = await pythonPrograms('pyhanko', '0.38.1').catch(() =>
      skip('pyHanko could not be installed'),
    );
    const cwd = await mkdtemp(join(tmpdir(), 'lastro-pades-'));
    await using stack = new AsyncDisposableStack();
    stack.defer(() => rm(cwd, { recursive: true }));
    if (source === 'configured' && spawnSync('sh', ['-ec', issue], { cwd }).status !== 0)
      skip('OpenSSL 3 is not installed');
    const configured = {
      DOCUMENT_CERTIFICATE: join(cwd, 'bank.pfx'),
      DOCUMENT_CERTIFICATE_PASSWORD: 'segredo',
    };
    const desk = await openDesk({ env: source === 'configured' ? configured : {} });
    stack.defer(desk.close);
    await writeFile(
      join(cwd, 'order.pdf'),
      await pdfOf(desk, (await desk.decide(orderOf('joint'))).orderKey),
    );
    if (source === 'generated') {
      const pem = await readFile(join(desk.home, 'document-certificate.pem'), 'utf8');
      await writeFile(join(cwd, 'root.pem'), pem.slice(pem.indexOf('-----BEGIN CERTIFICATE')));
    }
    const { stdout, stderr } = spawnSync(join(programs, 'python'), ['-c', validate], {
      cwd,
      encoding: 'utf8',
    });
    expect(JSON.parse(stdout || 'null'), stderr).toEqual({
      accepted: true,
      coverage: 'ENTIRE_FILE',
      subFilter: '/ETSI.CAdES.detached',
      attributes: ['content_type', 'message_digest', 'signing_certificate_v2'],
    });
  },
);
