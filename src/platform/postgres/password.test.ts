import { describe, expect, it } from 'vitest';
import { iamToken, passwordFrom } from './password.ts';

describe('Amazon RDS IAM tokens', () => {
  it("a generated RDS IAM token matches the AWS SDK's token for the same credentials, address and time", async () => {
    const token = await iamToken(
      {
        host: 'desk.cluster-abc.sa-east-1.rds.amazonaws.com',
        port: 5432,
        user: 'lastro desk',
        region: 'sa-east-1',
      },
      { accessKeyId: 'AKIAEXAMPLE', secretAccessKey: 'secret/+=', sessionToken: 'tok/en+==' },
      new Date('2026-12-17T20:00:00Z'),
    );
    expect(token).toBe(
      'desk.cluster-abc.sa-east-1.rds.amazonaws.com:5432/?Action=connect&DBUser=lastro%20desk' +
        '&X-Amz-Algorithm=AWS4-HMAC-SHA256' +
        '&X-Amz-Credential=AKIAEXAMPLE%2F20261217%2Fsa-east-1%2Frds-db%2Faws4_request' +
        '&X-Amz-Date=20261217T200000Z&X-Amz-Expires=900&X-Amz-Security-Token=tok%2Fen%2B%3D%3D' +
        '&X-Amz-Signature=7aa6f60149858d361dc8e3d6da3d5ccda8cb60607ba8a1c96267bfff0843226f' +
        '&X-Amz-SignedHeaders=host',
    );
  });

  it('rejects aws-iam for a non-RDS host, and unknown password sources', () => {
    expect(() => passwordFrom('aws-iam', { host: 'db.example' })).toThrow(
      'rds.amazonaws.com, found db.example',
    );
    expect(() => passwordFrom('vault', {})).toThrow('expected aws-iam or file:///path, found vault');
  });
});
