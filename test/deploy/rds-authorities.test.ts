import { execFileSync } from 'node:child_process';
import { X509Certificate } from 'node:crypto';
import { join } from 'node:path';
import { expect, it } from 'vitest';

it("the image's rds.pem has the three current authorities of São Paulo and its standby regions, and no others' roots", () => {
  const script = join(import.meta.dirname, '../../infra/image/rds-authorities.js');
  const bundle = execFileSync(process.execPath, [script], { encoding: 'utf8' });
  const certificates = bundle.split(/(?=-----BEGIN)/).map((pem) => new X509Certificate(pem));
  const names = certificates.map(({ subject }) => /^CN=(.*)$/m.exec(subject)?.[1] ?? '');

  for (const region of ['sa-east-1', 'us-east-1', 'us-east-2', 'us-west-2'])
    for (const key of ['RSA2048', 'RSA4096', 'ECC384'])
      expect(names).toContain(`Amazon RDS ${region} Root CA ${key} G1`);
  expect(names.filter((name) => !name.startsWith('Amazon RDS '))).toEqual([]);
  expect(certificates.filter(({ validToDate }) => validToDate.getFullYear() < 2060)).toEqual([]);
});
