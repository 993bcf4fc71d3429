import { createHash, createHmac } from 'node:crypto';
import { SignatureV4 } from '@smithy/signature-v4';
import { expect, it } from 'vitest';
import { mskToken } from './client.ts';

function Sha256(key?: Uint8Array) {
  return key ? createHmac('sha256', key) : createHash('sha256');
}

// The token's form is that of aws/aws-msk-iam-sasl-signer-js; the signature is compared with the AWS SDK's own.
it("signs MSK's IAM token as the AWS SDK does", async () => {
  const credentials = { accessKeyId: 'AKIDEXAMPLE', secretAccessKey: 'secret', sessionToken: 'a/b+c=' };
  const [region, hostname, now] = [
    'sa-east-1',
    'kafka.sa-east-1.amazonaws.com',
    new Date('2026-11-22T12:00:00Z'),
  ];
  const signer = new SignatureV4({
    credentials,
    region,
    service: 'kafka-cluster',
    sha256: Sha256,
  });
  const { query } = await signer.presign(
    {
      method: 'GET',
      protocol: 'https:',
      hostname,
      path: '/',
      headers: { host: hostname },
      query: { Action: 'kafka-cluster:Connect' },
    },
    { expiresIn: 900, signingDate: now },
  );
  const url = new URL(Buffer.from(await mskToken(region, credentials, now), 'base64url').toString());
  expect(url.origin).toBe(`https://${hostname}`);
  expect(Object.fromEntries(url.searchParams)).toEqual({ ...query, 'User-Agent': 'lastro' });
});
