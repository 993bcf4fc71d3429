import { TruncatedError } from './s3-responses.ts';
import type { StoredObject } from './store.ts';

export type ListRequest = {
  /** The key prefix to list. */
  readonly prefix: string;
  /**
   * If true, keys with a slash after the prefix are returned as folders instead of being listed one by one.
   */
  readonly byFolder?: boolean;
  /** The continuation token of the previous page. */
  readonly token?: string;
};

export type ListPage = {
  readonly objects: readonly StoredObject[];
  /** The subfolders found, as key prefixes that end in a slash. Filled only if the request set `byFolder`. */
  readonly folders: readonly string[];
  /** The continuation token, present if there are more pages. */
  readonly token?: string;
};

/** The query of `ListObjectsV2`. */
export const listParameters = ({ prefix, byFolder, token }: ListRequest): Record<string, string> => ({
  'list-type': '2',
  prefix,
  ...(byFolder ? { delimiter: '/' } : {}),
  ...(token === undefined ? {} : { 'continuation-token': token }),
});

/**
 * Parses a `ListObjectsV2` response. S3's XML has no attributes, comments or CDATA, so searching for tags is
 * enough and no tree is built. It runs in linear time on any input.
 * @throws TruncatedError if the end is missing; Error if it is not a listing
 */
export const parseListPage = (xml: string): ListPage => {
  if (!/^(?:<\?xml[^>]*\?>\s*)?<ListBucketResult[\s>]/.test(xml)) {
    throw new Error(`expected a listing of S3, found ${JSON.stringify(xml.slice(0, 200))}`);
  }
  if (!xml.trimEnd().endsWith('</ListBucketResult>')) throw new TruncatedError('a whole listing', xml.length);
  const objects = elements(xml, 'Contents').map((entry): StoredObject => {
    const etag = textOf(entry, 'ETag')?.replaceAll('"', '');
    return {
      key: required(entry, 'Key'),
      size: Number(required(entry, 'Size')),
      lastModified: new Date(textOf(entry, 'LastModified') ?? 0),
      etag,
    };
  });
  const token = textOf(xml, 'NextContinuationToken');
  const more = textOf(xml, 'IsTruncated') === 'true';
  if (more && !token) throw new Error('a truncated S3 listing has no continuation token');
  return {
    objects,
    folders: elements(xml, 'CommonPrefixes').map((entry) => required(entry, 'Prefix')),
    ...(more && token ? { token } : {}),
  };
};

/** Returns the contents of each element with this name, in order. */
const elements = (xml: string, name: string): string[] => {
  const [open, close] = [`<${name}>`, `</${name}>`];
  const found: string[] = [];
  for (let at = xml.indexOf(open); at >= 0; ) {
    const end = xml.indexOf(close, at);
    if (end < 0) break;
    found.push(xml.slice(at + open.length, end));
    at = xml.indexOf(open, end);
  }
  return found;
};

const textOf = (xml: string, name: string): string | undefined => {
  const open = `<${name}>`;
  const from = xml.indexOf(open);
  if (from < 0) return undefined;
  const end = xml.indexOf('<', from + open.length);
  return plainText(xml.slice(from + open.length, end < 0 ? undefined : end));
};

const required = (entry: string, name: string): string => {
  const text = textOf(entry, name);
  if (text === undefined)
    throw new Error(`an S3 listing has an entry without ${name}: ${JSON.stringify(entry)}`);
  return text;
};

const entities: Readonly<Record<string, string>> = { amp: '&', lt: '<', gt: '>', quot: '"', apos: "'" };

const plainText = (text: string): string =>
  text.includes('&')
    ? text.replaceAll(/&(?:#x([0-9a-f]{1,6})|#(\d{1,7})|([a-z]+));/gi, (whole, hex, decimal, name) =>
        name === undefined
          ? String.fromCodePoint(hex === undefined ? Number(decimal) : Number.parseInt(hex, 16))
          : (entities[name] ?? whole),
      )
    : text;
