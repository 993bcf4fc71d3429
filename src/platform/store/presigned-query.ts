import { createHash, createHmac } from 'node:crypto';
import { type AwsCredentials, encodeS3Query } from './sigv4.ts';

/** Node's SHA-256, or its HMAC if there is a key, in the form that the signer takes. */
class Sha256 {
  readonly #hash: ReturnType<typeof createHash | typeof createHmac>;

  constructor(key?: unknown) {
    this.#hash = key ? createHmac('sha256', key as string | Uint8Array) : createHash('sha256');
  }

  update(data: unknown): void {
    this.#hash.update(data as string | Uint8Array);
  }

  async digest(): Promise<Uint8Array> {
    return this.#hash.digest();
  }
}

/** The query of `GET /` at a host, signed for 15 minutes (AWS Signature Version 4). RDS and MSK take it as a token. */
export const presignedQuery = async (
  {
    host,
    region,
    service,
    parameters,
  }: { host: string; region: string; service: string; parameters: Record<string, string> },
  credentials: AwsCredentials,
  now: Date,
): Promise<string> => {
  // Imported lazily, since every command that opens a database loads this module.
  const { SignatureV4 } = await import('@smithy/signature-v4');
  const signer = new SignatureV4({ credentials, region, service, sha256: Sha256 });

  const { query } = await signer.presign(
    { method: 'GET', protocol: 'https:', hostname: host, path: '/', headers: { host }, query: parameters },
    { expiresIn: 900, signingDate: now },
  );
  return encodeS3Query(query as Record<string, string>);
};
