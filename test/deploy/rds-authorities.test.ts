import { execFile } from 'node:child_process';
import { X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { rootCertificates } from 'node:tls';
import { promisify } from 'node:util';
import { expect, it } from 'vitest';

const script = join(import.meta.dirname, '../../infra/image/rds-authorities.js');
const authorities = (url: string) => promisify(execFile)(process.execPath, [script, url], { env: {} });

it("the image's rds.pem has the three current authorities of São Paulo and its standby regions, and no others' roots", async () => {
  const { stdout: bundle } = await authorities('');
  const certificates = bundle.split(/(?=-----BEGIN)/).map((pem) => new X509Certificate(pem));
  const names = certificates.map(({ subject }) => /^CN=(.*)$/m.exec(subject)?.[1] ?? '');

  for (const region of ['sa-east-1', 'us-east-1', 'us-east-2', 'us-west-2'])
    for (const key of ['RSA2048', 'RSA4096', 'ECC384'])
      expect(names).toContain(`Amazon RDS ${region} Root CA ${key} G1`);
  expect(names.filter((name) => !name.startsWith('Amazon RDS '))).toEqual([]);
  expect(certificates.filter(({ validToDate }) => validToDate.getFullYear() < 2060)).toEqual([]);
});

it('adds a bundle that can be read, and warns about one that cannot', async () => {
  const added = String(new X509Certificate(rootCertificates[0] ?? ''));
  await using server = createServer((request, response) => {
    if (request.url === '/cut') request.socket.destroy();
    else response.end(request.url === '/bundle' ? added + added : '<h1>Sign in</h1>');
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const base = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;

  const extended = await authorities(`${base}/bundle`);
  expect(extended.stderr).toBe('');
  for (const path of ['/cut', '/login']) {
    const { stdout, stderr } = await authorities(base + path);
    expect(stderr).toContain('was not added to rds.pem');
    expect(extended.stdout).toBe(stdout + added);
  }
});
