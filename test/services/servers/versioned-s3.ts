import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { createServer, type IncomingMessage } from 'node:http';
import type { AddressInfo } from 'node:net';

/** A version without a body is a delete marker. */
type Version = { id: number; body: Buffer | undefined; at: Date; metadata: Record<string, string> };
type Reply = { status: number; body?: string | Buffer; headers?: Record<string, string> };

export type VersionedS3 = {
  readonly endpoint: string;
  /** Object versions by `bucket/key`, newest first. */
  readonly versions: ReadonlyMap<string, readonly Version[]>;
  /** Adds a version, or a delete marker. */
  readonly add: (path: string, body: Buffer | undefined) => void;
  readonly close: () => Promise<void>;
};

const xml = (name: string, value: unknown): string =>
  `<${name}>${String(value).replaceAll('&', '&amp;').replaceAll('<', '&lt;')}</${name}>`;
const etagOf = (body: Buffer): string => `"${createHash('md5').update(body).digest('hex')}"`;
const refusal = (status: number, code: string): Reply => ({
  status,
  body: `<Error>${xml('Code', code)}</Error>`,
});

/**
 * S3 with versioning, written from its API reference: delete markers, paged listings of objects and of versions,
 * conditional puts. `replication` maps a bucket to its replica, which gets new versions and delete markers, and, as on
 * AWS, never the deletion of a version. Signatures are not checked.
 */
export const startVersionedS3 = async ({
  pageSize = 1_000,
  replication = {},
}: {
  pageSize?: number;
  replication?: Record<string, string>;
} = {}): Promise<VersionedS3> => {
  const versions = new Map<string, Version[]>();
  let serial = 0;
  const add = (path: string, body: Buffer | undefined, metadata: Record<string, string> = {}): void => {
    const [bucket = ''] = path.split('/');
    const replica = replication[bucket];
    for (const target of [path, ...(replica ? [`${replica}${path.slice(bucket.length)}`] : [])])
      versions.set(target, [
        { id: ++serial, body, at: new Date(), metadata },
        ...(versions.get(target) ?? []),
      ]);
  };
  const server = createServer(async (request, response) => {
    const body = Buffer.concat(await Array.fromAsync<Buffer>(request));
    const reply = serve({ versions, add, pageSize, replication }, request, body);
    const length = Buffer.byteLength(reply.body ?? '');
    response.writeHead(reply.status, { 'content-length': length, ...reply.headers }).end(reply.body);
  });
  server.keepAliveTimeout = 600_000;
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return {
    endpoint: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    versions,
    add,
    close: async () => {
      server.closeAllConnections();
      await once(server.close(), 'close');
    },
  };
};

type State = {
  versions: Map<string, Version[]>;
  add: (path: string, body: Buffer | undefined, metadata?: Record<string, string>) => void;
  pageSize: number;
  replication: Record<string, string>;
};

const replicationRules = (replica: string | undefined): Reply => {
  if (replica === undefined) {
    return refusal(404, 'ReplicationConfigurationNotFoundError');
  }

  const destination = `<Destination>${xml('Bucket', `arn:aws:s3:::${replica}`)}</Destination>`;
  const rule = `<Rule>${xml('Status', 'Enabled')}<Filter/>${destination}</Rule>`;
  return { status: 200, body: `<ReplicationConfiguration>${rule}</ReplicationConfiguration>` };
};

const serve = (state: State, { method, url = '/', headers }: IncomingMessage, body: Buffer): Reply => {
  const { pathname, searchParams: query } = new URL(url, 'http://s3');
  const path = decodeURIComponent(pathname.slice(1));
  const [bucket = ''] = path.split('/');
  if (query.has('versions')) return listVersions(state, bucket, query);
  if (query.has('replication')) return replicationRules(state.replication[bucket]);
  if (query.has('list-type')) return listObjects(state, bucket, query);
  if (query.has('delete')) return deleteVersions(state, bucket, body.toString());
  const current = state.versions.get(path)?.[0];
  if (method === 'DELETE') {
    state.add(path, undefined);
    return { status: 204 };
  }
  if (method === 'PUT') {
    if (headers['if-none-match'] === '*' && current?.body) return refusal(412, 'PreconditionFailed');
    const metadata = Object.entries(headers).filter(([name]) => name.startsWith('x-amz-meta-'));
    state.add(path, body, Object.fromEntries(metadata) as Record<string, string>);
    return { status: 200, headers: { etag: etagOf(body) } };
  }
  if (method !== 'GET' && method !== 'HEAD') return refusal(501, 'NotImplemented');
  if (!current?.body) return refusal(404, 'NoSuchKey');
  const [, from, to] = /^bytes=(\d+)-(\d*)$/.exec(headers.range ?? '') ?? [];
  const part = current.body.subarray(Number(from ?? 0), to ? Number(to) + 1 : undefined);
  return {
    status: from ? 206 : 200,
    body: part,
    headers: { etag: etagOf(current.body), ...current.metadata },
  };
};

const entriesOf = ({ versions }: State, bucket: string, query: URLSearchParams): [string, Version[]][] =>
  [...versions]
    .filter(([path]) => path.startsWith(`${bucket}/${query.get('prefix') ?? ''}`))
    .map(([path, list]): [string, Version[]] => [path.slice(bucket.length + 1), list])
    .sort(([one], [next]) => (one < next ? -1 : 1));

const listObjects = (state: State, bucket: string, query: URLSearchParams): Reply => {
  const after = query.get('continuation-token') ?? '';
  const all = entriesOf(state, bucket, query).flatMap(([key, [newest]]) =>
    newest?.body && key > after ? [{ key, body: newest.body, at: newest.at }] : [],
  );
  const page = all.slice(0, state.pageSize);
  const contents = page.map(
    ({ key, body, at }) =>
      `<Contents>${xml('Key', key)}${xml('LastModified', at.toISOString())}${xml('ETag', etagOf(body))}${xml('Size', body.length)}</Contents>`,
  );
  const next = all.length > page.length ? xml('NextContinuationToken', page.at(-1)?.key) : '';
  return {
    status: 200,
    body: `<ListBucketResult>${xml('IsTruncated', next !== '')}${next}${contents.join('')}</ListBucketResult>`,
  };
};

const listVersions = (state: State, bucket: string, query: URLSearchParams): Reply => {
  const [afterKey, afterId] = [query.get('key-marker') ?? '', Number(query.get('version-id-marker') ?? 0)];
  const all = entriesOf(state, bucket, query)
    .flatMap(([key, list]) => list.map((version, at) => ({ ...version, key, isLatest: at === 0 })))
    .filter(({ key, id }) => key > afterKey || (key === afterKey && id < afterId));
  const page = all.slice(0, state.pageSize);
  const entries = page.map(({ key, id, isLatest, body }) => {
    const kind = body ? 'Version' : 'DeleteMarker';
    return `<${kind}>${xml('Key', key)}${xml('VersionId', id)}${xml('IsLatest', isLatest)}</${kind}>`;
  });
  const last = all.length > page.length ? page.at(-1) : undefined;
  const next = last ? `${xml('NextKeyMarker', last.key)}${xml('NextVersionIdMarker', last.id)}` : '';
  return {
    status: 200,
    body: `<ListVersionsResult>${xml('IsTruncated', next !== '')}${next}${entries.join('')}</ListVersionsResult>`,
  };
};

const deleteVersions = ({ versions }: State, bucket: string, request: string): Reply => {
  const objects = [...request.matchAll(/<Key>(.*?)<\/Key><VersionId>(.*?)<\/VersionId>/g)];
  if (objects.length === 0 || objects.length > 1_000) return refusal(400, 'MalformedXML');
  for (const [, key = '', id] of objects) {
    const path = `${bucket}/${key.replaceAll('&amp;', '&')}`;
    const left = (versions.get(path) ?? []).filter((version) => version.id !== Number(id));
    if (left.length > 0) versions.set(path, left);
    else versions.delete(path);
  }
  return { status: 200, body: '<DeleteResult/>' };
};
