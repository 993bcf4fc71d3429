import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { runCommand } from '../../../test/services/builders/command-line.ts';
import { cpfNumber } from '../../../test/services/builders/document-numbers.ts';
import { contractPdf, signPdf } from '../../../test/services/builders/signed-pdfs.ts';
import { issue, pem } from '../../../test/services/builders/signing-authority.ts';
import { register } from './cli.ts';

const rootOf = (name: string) => issue(name, undefined, { ca: true });

it("`lastro signatures check` says ICP-Brasil or gov.br by each signer's trusted root, not by a name that anyone can choose", async () => {
  const folder = await mkdtemp(join(tmpdir(), 'lastro-issuers-'));
  onTestFinished(async () => {
    await rm(folder, { recursive: true });
  });
  const trusted = [
    'Autoridade Certificadora Raiz Brasileira v5',
    'Autoridade Certificadora Raiz do Governo Federal do Brasil v1',
    'Raiz do Banco',
  ].map(rootOf);
  const pdf = [...trusted, rootOf('Autoridade Certificadora Raiz Brasileira v99')].reduce((file, root, n) => {
    const ca = issue(`AC ${n}`, root, { ca: true });
    return signPdf(file, issue('ANA', ca, { serialNumber: cpfNumber(n) }), { chain: [ca, root] });
  }, contractPdf());
  const [file, trust] = [join(folder, 'signed.pdf'), join(folder, 'trust.pem')];
  await writeFile(file, pdf);
  await writeFile(trust, trusted.map(({ certificate }) => pem('CERTIFICATE', certificate)).join(''));

  const { stdout } = await runCommand(register, ['signatures', 'check', file], {
    env: { SIGNATURE_TRUST: trust },
  });

  expect(stdout.split('\n').filter((line) => line.includes('issued by'))).toEqual([
    '   ICP-Brasil certificate, issued by "AC 0"',
    '   gov.br certificate, issued by "AC 1"',
    '   certificate issued by "AC 2", under "Raiz do Banco"',
    '   unverified certificate, issued by "AC 3"',
  ]);
});
