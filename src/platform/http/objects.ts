import { hash } from 'node:crypto';
import type { IncomingHttpHeaders } from 'node:http';
import { z } from 'zod';
import {
  contentDisposition,
  type LinkKeys,
  linkPath,
  type SignedPath,
  verifySignedPath,
} from '../store/links.ts';
import { ObjectNotFoundError, type Store } from '../store/store.ts';
import { Problem } from './problem.ts';
import type { Routes } from './routes.ts';

const contentTypes: Record<string, string> = {
  csv: 'text/csv; charset=utf-8',
  json: 'application/json',
  ndjson: 'application/x-ndjson',
  parquet: 'application/vnd.apache.parquet',
  pdf: 'application/pdf',
  xlsx: 'application/vnd.openxmlformats-officedocument.spreadsheetml.sheet',
};

const contentTypeOf = (key: string): string =>
  contentTypes[key.slice(key.lastIndexOf('.') + 1)] ?? 'application/octet-stream';

export type ByteRange = { start: number; end: number };

/**
 * Parses a `Range` header into `[start, end)`, or null for the whole object. Anything but a single byte range
 * is ignored, as RFC 9110 (section 14.2) allows.
 * @throws Problem `range-not-satisfiable` if the range starts beyond the end
 */
export const requestedRange = (header: string | undefined, size: number): ByteRange | null => {
  const [, first = '', last = ''] = /^bytes=(\d{0,15})-(\d{0,15})$/.exec(header ?? '') ?? [];
  if (first === '' && last === '') return null;
  const start = first === '' ? Math.max(0, size - Number(last)) : Number(first);
  const end = first === '' || last === '' ? size : Math.min(size, Number(last) + 1);
  if (first !== '' && last !== '' && Number(last) < Number(first)) return null;
  if (start >= size || (first === '' && Number(last) === 0))
    throw new Problem('range-not-satisfiable', `The object has ${size} bytes.`, {
      headers: { 'content-range': `bytes */${size}` },
    });
  return { start, end };
};

const checkLink = (signed: SignedPath): Exclude<SignedPath, string> => {
  if (signed === 'expired')
    throw new Problem(
      'link-expired',
      'Links expire after a few minutes. Request a new one from the endpoint that issued it.',
    );
  if (signed === 'invalid') throw new Problem('link-invalid', 'Use the link exactly as it was issued.');
  return signed;
};

/** Objects are never replaced, so the ETag can be derived from the key alone. */
const etagOf = (key: string): string => `"${hash('sha256', key).slice(0, 32)}"`;

const rangeOf = (headers: IncomingHttpHeaders, etag: string, size: number): ByteRange | null => {
  const ifRange = headers['if-range'];
  return ifRange === undefined || ifRange === etag ? requestedRange(headers.range, size) : null;
};

const bytes = { '*/*': { schema: z.string().meta({ format: 'binary' }) } };

/**
 * Serves signed download links for an object store in a local directory; S3 serves its own links. The
 * signature is the only authorisation: it grants one object until the link expires or its holder's rights are
 * withdrawn. Unsigned paths are rejected.
 */
export const objectRoutes =
  ({
    store,
    keys,
    isWithdrawn,
  }: {
    store: Store;
    keys: LinkKeys;
    isWithdrawn: (holder: string) => boolean;
  }): Routes =>
  (app) => {
    app.route({
      method: ['GET', 'HEAD'],
      url: `${linkPath}*`,
      config: { access: 'public' },
      schema: {
        tags: ['objects'],
        operationId: 'getObject',
        problems: ['not-found', 'link-invalid', 'link-expired', 'range-not-satisfiable'],
        summary: 'Download an object through a signed link',
        description:
          'Other endpoints issue these links, which expire after a few minutes. Range requests are supported.',
        security: [],
        response: {
          200: { description: 'The object.', content: bytes },
          206: { description: 'The requested byte range.', content: bytes },
        },
      },
      handler: async (request, reply) => {
        const { key, filename, holder } = checkLink(verifySignedPath(keys, request.raw.url ?? ''));
        if (holder !== undefined && isWithdrawn(holder))
          throw new Problem(
            'link-expired',
            'Permissions were withdrawn after this link was issued. Request a new one.',
          );
        const found = async (range?: ByteRange) =>
          store.get(key, range ? { range } : {}).catch((error: unknown) => {
            if (!(error instanceof ObjectNotFoundError)) throw error;
            throw new Problem('not-found', 'The object no longer exists.');
          });
        const { size } = await found();
        const etag = etagOf(key);
        const range = rangeOf(request.headers, etag, size);
        void reply.headers({
          'content-type': contentTypeOf(key),
          'content-disposition': contentDisposition(filename ?? key.slice(key.lastIndexOf('/') + 1)),
          'accept-ranges': 'bytes',
          etag,
          'cache-control': 'private, no-store',
          'referrer-policy': 'no-referrer',
          'content-length': String(range ? range.end - range.start : size),
          ...(range ? { 'content-range': `bytes ${range.start}-${range.end - 1}/${size}` } : {}),
        });
        void reply.code(range ? 206 : 200);
        if (request.method === 'HEAD') return reply.send(undefined as never);
        // The cast is needed because the schema describes the response bytes, not the stream.
        return reply.send((await found(range ?? undefined)).stream() as never);
      },
    });
  };
