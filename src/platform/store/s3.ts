import { randomUUID } from 'node:crypto';
import { Readable } from 'node:stream';
import {
  DeleteObjectCommand,
  GetObjectCommand,
  HeadObjectCommand,
  PutObjectCommand,
  S3Client,
  S3ServiceException,
} from '@aws-sdk/client-s3';
import { fromIni } from '@aws-sdk/credential-provider-ini';
import { Upload } from '@aws-sdk/lib-storage';
import { getSignedUrl } from '@aws-sdk/s3-request-presigner';
import { awsRequests } from '../proxy.ts';
import { retry } from '../retry.ts';
import { checkKey } from './keys.ts';
import { checkExpiry, contentDisposition } from './links.ts';
import { checkRange } from './ranges.ts';
import { openS3Get, type S3Get } from './s3-get.ts';
import { type S3Location, s3Location } from './s3-location.ts';
import type { AwsCredentials } from './sigv4.ts';
import { ObjectExistsError, type OpenedStore, type PutBody, type Store, type StoredObject } from './store.ts';

export type S3Options = {
  readonly region: string;
  /** A custom endpoint instead of AWS, such as a local emulator. It implies path-style addressing. */
  readonly endpoint?: string;
  /** AWS credentials. Default: the AWS SDK's provider chain (environment, profile, container, instance). */
  readonly credentials?: AwsCredentials;
  /** The profile of the AWS credentials file to use instead of the default credentials. */
  readonly profile?: string;
  /** Number of connections for bulk reads. */
  readonly connections?: number;
  readonly clock?: () => Date;
};

/** Multipart part size. With S3's limit of 10,000 parts, objects can be up to 78 GiB. */
const partBytes = 8 * 1024 * 1024;
/** Metadata key by which a retried write recognises that its earlier attempt succeeded. */
const writeIdHeader = 'lastro-write-id';

/** Opens `s3://bucket/prefix`: PUT, multipart and DELETE by the SDK, GET and LIST by undici (see s3-get.ts). */
export const openS3Store = (url: string, options: S3Options): OpenedStore => {
  const location = s3Location(url, options);
  const { bucket, prefix, storeUrl } = location;
  const clock = options.clock ?? (() => new Date());
  const client = new S3Client({
    region: options.region,
    forcePathStyle: location.byPath,
    // The SDK's default checksums corrupt streamed uploads on servers that do not know their trailers.
    requestChecksumCalculation: 'WHEN_REQUIRED',
    responseChecksumValidation: 'WHEN_REQUIRED',
    maxAttempts: 5,
    requestHandler: awsRequests(),
    endpoint: options.endpoint,
    // Bypass the SDK's default credential chain. It warns if the environment also has keys (for the main store), and a
    // later SDK version may prefer those keys to the profile.
    credentials: options.profile ? fromIni({ profile: options.profile }) : options.credentials,
  });
  const reader = openS3Get({
    location,
    region: options.region,
    credentials: () => client.config.credentials(),
    clock,
  });
  const bucketOf = { client, bucket, prefix, storeUrl };
  const store: Store = {
    url: storeUrl,
    put: (key, body, put) =>
      putObject(bucketOf, checkKey(key), body, put?.ifNoneMatch ?? false).catch(
        nameRequest('PutObject', storeUrl),
      ),
    get: (key, get) => {
      if (get?.range) checkRange(key, get.range);
      return reader.get(checkKey(key), get);
    },
    list: (under) => listObjects(reader, under),
    remove: async (key) => {
      await client
        .send(new DeleteObjectCommand({ Bucket: bucket, Key: `${prefix}${checkKey(key)}` }))
        .catch(nameRequest('DeleteObject', storeUrl));
    },
  };
  return {
    store,
    signedUrl: (key, { expiresInSeconds, filename }) =>
      getSignedUrl(
        client,
        new GetObjectCommand({
          Bucket: bucket,
          Key: `${prefix}${checkKey(key)}`,
          ...(filename === undefined ? {} : { ResponseContentDisposition: contentDisposition(filename) }),
        }),
        { expiresIn: checkExpiry(expiresInSeconds), signingDate: clock() },
      ),
    close: async () => {
      await reader.close();
      client.destroy();
    },
  };
};

/** S3's own message, such as "Access Denied", names neither the bucket nor the operation. */
const nameRequest =
  (operation: string, storeUrl: string) =>
  (error: unknown): never => {
    if (error instanceof S3ServiceException)
      error.message = `${operation} in ${storeUrl} failed: ${error.message}`;
    throw error;
  };

type Bucket = Pick<S3Location, 'bucket' | 'prefix' | 'storeUrl'> & { readonly client: S3Client };

const putObject = async (
  { client, bucket, prefix, storeUrl }: Bucket,
  key: string,
  body: PutBody,
  ifNoneMatch: boolean,
): Promise<{ size: number }> => {
  const writeId = randomUUID();
  const target = {
    Bucket: bucket,
    Key: `${prefix}${key}`,
    ...(ifNoneMatch ? { IfNoneMatch: '*', Metadata: { [writeIdHeader]: writeId } } : {}),
  };
  let size = 0;
  const send = async (): Promise<void> => {
    if (typeof body === 'string' || body instanceof Uint8Array) {
      size = Buffer.byteLength(body);
      await client.send(new PutObjectCommand({ ...target, Body: body, ContentLength: size }));
      return;
    }
    const counted = Readable.from(countBytes(body, (bytes) => (size += bytes)));
    await new Upload({
      client,
      params: { ...target, Body: counted },
      partSize: partBytes,
      queueSize: 3,
    }).done();
  };
  const whole = typeof body === 'string' || body instanceof Uint8Array;
  // 409: another conditional write of this key is under way; S3 asks to try again.
  const isTransient = (error: unknown): boolean => Boolean(ifNoneMatch) && whole && statusOf(error) === 409;

  try {
    await retry({ attempts: 10, isTransient, waitMs: (attempt) => Math.random() * 20 * attempt }, send);
  } catch (error) {
    if (!ifNoneMatch || statusOf(error) !== 412) throw error;
    // If a PUT's response is lost, the SDK's retry gets 412 for the object that it wrote itself.
    if (!(await wroteItself(client, target, writeId))) throw new ObjectExistsError(key, storeUrl);
  }
  return { size };
};

const statusOf = (error: unknown): number | undefined =>
  error instanceof S3ServiceException ? error.$metadata.httpStatusCode : undefined;

const wroteItself = async (
  client: S3Client,
  { Bucket, Key }: { Bucket: string; Key: string },
  writeId: string,
): Promise<boolean> => {
  const head = await client.send(new HeadObjectCommand({ Bucket, Key }));
  return head.Metadata?.[writeIdHeader] === writeId;
};

async function* countBytes(
  body: AsyncIterable<Uint8Array>,
  count: (bytes: number) => void,
): AsyncIterable<Buffer> {
  for await (const chunk of body) {
    count(chunk.length);
    yield Buffer.from(chunk.buffer, chunk.byteOffset, chunk.byteLength);
  }
}

async function* listObjects(reader: S3Get, under: string): AsyncIterable<StoredObject> {
  const folder = under.slice(0, under.lastIndexOf('/') + 1);
  if (folder !== '') checkKey(folder.slice(0, -1));
  let page = await reader.list({ prefix: under });
  for (;;) {
    yield* page.objects;
    if (page.token === undefined) return;
    page = await reader.list({ prefix: under, token: page.token });
  }
}
