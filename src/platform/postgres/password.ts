import { readFile } from 'node:fs/promises';
import { fileURLToPath } from 'node:url';
import type pg from 'pg';
import { ExpectedError } from '../errors.ts';
import { presignedQuery } from '../store/presigned-query.ts';
import type { AwsCredentials } from '../store/sigv4.ts';

/**
 * Returns a function that fetches the database password for each new connection, so that it can be rotated
 * without a restart. The source is `file:///run/secrets/database` (the file's trimmed text) or `aws-iam` (a
 * token for the process's role; the user needs `rds_iam` and the role `rds-db:connect`).
 * @throws ExpectedError for any other source, or for `aws-iam` with a non-RDS host
 */
export const passwordFrom = (source: string, address: pg.ClientConfig): (() => Promise<string>) => {
  if (source.startsWith('file:///')) {
    const path = fileURLToPath(source);
    return async () => (await readFile(path, 'utf8')).trim();
  }
  if (source !== 'aws-iam')
    throw new ExpectedError(
      `passwordfrom in the database's URL: expected aws-iam or file:///path, found ${source}`,
    );
  const { host = '', port = 5432, user = '' } = address;
  const region = /\.([a-z0-9-]+)\.rds\.amazonaws\.com(\.cn)?$/.exec(host)?.[1];
  if (region === undefined)
    throw new ExpectedError(
      `passwordfrom=aws-iam requires the database's endpoint at rds.amazonaws.com, found ${host}`,
    );
  // Imported lazily, since the AWS credential chain is slow to load.
  const credentials = import('../store/aws-credentials.ts').then((module) =>
    module.awsCredentials({ region }),
  );
  return async () => iamToken({ host, port, user, region }, await (await credentials)(), new Date());
};

/**
 * Builds an RDS IAM token, valid as a password for 15 minutes: a presigned URL (AWS Signature Version 4,
 * service `rds-db`) without its scheme.
 */
export const iamToken = async (
  { host, port, user, region }: { host: string; port: number; user: string; region: string },
  credentials: AwsCredentials,
  now: Date,
): Promise<string> => {
  const request = {
    host: `${host}:${port}`,
    region,
    service: 'rds-db',
    parameters: { Action: 'connect', DBUser: user },
  };
  return `${request.host}/?${await presignedQuery(request, credentials, now)}`;
};
