// Own code, because consolidating small files from S3 takes 1.3 times the CPU time with @smithy/signature-v4.

import { createHmac, createSecretKey, hash, type KeyObject } from 'node:crypto';

export type AwsCredentials = {
  readonly accessKeyId: string;
  readonly secretAccessKey: string;
  readonly sessionToken?: string;
};

const emptyHash = hash('sha256', '');
const hmac = (key: string | Buffer, text: string): Buffer => createHmac('sha256', key).update(text).digest();

/** Derives the SigV4 signing key for a day, region and service. */
const signingKey = (secret: string, day: string, region: string, service: string): Buffer =>
  [day, region, service, 'aws4_request'].reduce<string | Buffer>(hmac, `AWS4${secret}`) as Buffer;

/** Percent-encodes everything except letters, digits and `-._~` (RFC 3986). */
const percentEncode = (text: string): string =>
  encodeURIComponent(text).replaceAll(
    /[!'()*]/g,
    (character) => `%${character.charCodeAt(0).toString(16).toUpperCase()}`,
  );

const plainPath = /^[\w.~/-]*$/;

/** Encodes an object's path for the request line and the signature: each segment is percent-encoded once. */
export const encodeS3Path = (path: string): string =>
  plainPath.test(path) ? path : percentEncode(path).replaceAll('%2F', '/');

/** Builds a canonical query string for signing: percent-encoded and sorted by name. */
export const encodeS3Query = (parameters: Readonly<Record<string, string>>): string =>
  Object.entries(parameters)
    .map(([name, value]) => `${percentEncode(name)}=${percentEncode(value)}`)
    .sort()
    .join('&');

/**
 * The headers of a GET of `path`, as a flat list of names and values. Path and query are already encoded
 * (`encodeS3Path`, `encodeS3Query`).
 */
export type SignGet = (credentials: AwsCredentials, now: Date, path: string, query?: string) => string[];

/** The parts of a signature that are shared by all GETs within one second. */
type Moment = {
  readonly second: number;
  readonly credentials: AwsCredentials;
  readonly key: KeyObject;
  /** The part of the canonical request after the query. */
  readonly canonicalEnd: string;
  /** The part of the string to sign before the canonical request's hash. */
  readonly toSign: string;
  /** The part of the Authorization header before the signature. */
  readonly authorization: string;
  readonly headers: readonly string[];
};

const prepare = (
  { region, host }: { region: string; host: string },
  credentials: AwsCredentials,
  second: number,
  keyOf: (secret: string, day: string) => KeyObject,
): Moment => {
  const { accessKeyId, secretAccessKey, sessionToken } = credentials;
  const time = new Date(second * 1_000).toISOString().replaceAll(/[-:]|\.\d{3}/g, '');
  const day = time.slice(0, 8);
  const scope = `${day}/${region}/s3/aws4_request`;
  const signed: [string, string][] = [
    ['host', host],
    ['x-amz-content-sha256', emptyHash],
    ['x-amz-date', time],
  ];
  if (sessionToken !== undefined) signed.push(['x-amz-security-token', sessionToken]);
  const names = signed.map(([name]) => name).join(';');
  const lines = signed.map(([name, value]) => `${name}:${value}\n`).join('');
  return {
    second,
    credentials,
    key: keyOf(secretAccessKey, day),
    canonicalEnd: `\n${lines}\n${names}\n${emptyHash}`,
    toSign: `AWS4-HMAC-SHA256\n${time}\n${scope}\n`,
    authorization: `AWS4-HMAC-SHA256 Credential=${accessKeyId}/${scope}, SignedHeaders=${names}, Signature=`,
    headers: signed.flat(),
  };
};

const sameCredentials = (a: AwsCredentials, b: AwsCredentials): boolean =>
  a.accessKeyId === b.accessKeyId &&
  a.secretAccessKey === b.secretAccessKey &&
  a.sessionToken === b.sessionToken;

/**
 * Signs S3 GET requests with AWS Signature Version 4, in a header. The signing key is cached per day, and
 * everything but the path and query per second, so a request costs two digests. The SDK derives four HMACs
 * per request and runs its middleware, which limits it to about 1,000 requests a second on one core.
 */
export const getSigner = (place: { readonly region: string; readonly host: string }): SignGet => {
  let cached: { id: string; key: KeyObject } | undefined;
  let moment: Moment | undefined;
  const keyOf = (secret: string, day: string): KeyObject => {
    const id = `${day}/${secret}`;
    if (cached?.id !== id) {
      // Cached as a KeyObject, since raw bytes would be imported for each request, at six times the cost of
      // the digest.
      cached = { id, key: createSecretKey(signingKey(secret, day, place.region, 's3')) };
    }
    return cached.key;
  };
  return (credentials, now, path, query = '') => {
    const second = Math.floor(now.getTime() / 1_000);
    if (moment?.second !== second || !sameCredentials(moment.credentials, credentials)) {
      moment = prepare(place, credentials, second, keyOf);
    }
    const canonical = hash('sha256', `GET\n${path}\n${query}${moment.canonicalEnd}`);
    const signature = createHmac('sha256', moment.key)
      .update(moment.toSign + canonical)
      .digest('hex');
    return [...moment.headers, 'authorization', moment.authorization + signature];
  };
};
