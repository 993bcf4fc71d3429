// @module-tag slow
import { createServer, type RequestListener } from 'node:http';
import type { AddressInfo } from 'node:net';
import { afterEach, expect, it } from 'vitest';
import { type PlainS3Options, startPlainS3 } from '../../../test/services/servers/s3.ts';
import { type BulkObject, type BulkRead, openS3Bulk, type S3Bulk } from './s3-bulk.ts';
import { s3Location } from './s3-location.ts';

const closers: (() => Promise<void>)[] = [];
afterEach(async () => {
  for (const close of closers.splice(0)) await close();
});

const credentials = {
  accessKeyId: 'AKIDEXAMPLE',
  secretAccessKey: 'wJalrXUtnFEMI/K7MDENG+bPxRfiCYEXAMPLEKEY',
};

const openBulk = (endpoint: string, connections = 8, current = () => credentials): S3Bulk => {
  const region = 'sa-east-1';
  const location = s3Location('s3://lastro-test/in', { region, endpoint });
  const clock = (): Date => new Date();
  const bulk = openS3Bulk({ location, region, credentials: current, connections, clock });
  closers.push(bulk.close);
  return bulk;
};

const standIn = async (options: PlainS3Options = {}) => {
  const server = await startPlainS3(options);
  closers.push(server.close);
  return server;
};

/** Starts a server with the test's own request handler, and returns its URL. */
const serve = async (listener: RequestListener): Promise<string> => {
  const server = createServer(listener).listen(0, '127.0.0.1');
  await new Promise((resolve) => server.once('listening', resolve));
  closers.push(async () => {
    server.closeAllConnections();
    await new Promise((resolve) => server.close(resolve));
  });
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
};

const readAll = async (
  bulk: S3Bulk,
  objects: readonly BulkObject[],
  options: Partial<BulkRead> = {},
): Promise<{ contents: Map<string, string>; failures: Map<string, string> }> => {
  const contents = new Map<string, string>();
  const failures = new Map<string, string>();
  const key = (index: number): string => objects[index]?.key ?? '';
  await bulk.read({
    count: objects.length,
    object: (index) => objects[index] as BulkObject,
    maxBytes: 1_000_000,
    onContent: (index, bytes, length) => {
      contents.set(key(index), bytes.toString('utf8', 0, length));
      // The callback may overwrite the content and the byte after it.
      bytes.fill(0xff, 0, length + 1);
    },
    onFailure: (index, error) => failures.set(key(index), `${error.name}: ${error.message}`),
    ...options,
  });
  return { contents, failures };
};

it('reads many objects with unusual names, in concurrent calls with signed requests', async () => {
  const server = await standIn();
  const names = Array.from({ length: 300 }, (_, n) => `hour=${n % 24}/orders+0+${n}.json`);
  names.push('área de crédito/1 2.json', "a+b=c&d'(e)!*~,;@$%25#?.txt", 'empty.json', 'large.json');
  const textOf = (name: string): string =>
    name === 'empty.json'
      ? ''
      : name === 'large.json'
        ? 'x'.repeat(700_000)
        : `{"name":${JSON.stringify(name)}}`;
  for (const name of names) server.objects.set(`lastro-test/in/${name}`, Buffer.from(textOf(name)));
  const objects = names.map((key) => ({ key, size: Buffer.byteLength(textOf(key)) }));
  const bulk = openBulk(server.endpoint);
  const halves = [objects.slice(0, 100), objects.slice(100), []];
  const read = await Promise.all(halves.map((half) => readAll(bulk, half)));
  const contents = new Map(read.flatMap((each) => [...each.contents]));
  expect(contents).toEqual(new Map(names.map((name) => [name, textOf(name)])));
  expect(read.flatMap(({ failures }) => [...failures])).toEqual([]);
});

it('retries throttling, server errors, resets and truncated responses, then reports the cause', async () => {
  let count = 0;
  const body = 'x'.repeat(5_000);
  const endpoint = await serve((request, response) => {
    count++;
    if (request.url?.includes('always')) response.writeHead(503).end('<Code>SlowDown</Code>');
    else if (count % 5 === 0) response.writeHead(500).end();
    else if (count % 5 === 1) request.socket.destroy();
    else if (count % 5 === 2) {
      response.writeHead(200, { 'content-length': body.length });
      response.write(body.slice(0, 1_000), () => request.socket.destroy());
    } else if (count % 5 === 3) {
      // Without Content-Length, only the listed size reveals the truncation.
      response.writeHead(200, { connection: 'close' });
      response.end(body.slice(0, 2_000));
    } else response.end(body);
  });
  const hopeless = readAll(openBulk(endpoint), [{ key: 'always', size: 3 }]);
  const objects = Array.from({ length: 16 }, (_, n) => ({ key: `k${n}`, size: body.length }));
  // An object may by chance fail all six attempts, so read the failed objects again, as a real caller would
  // later.
  const found = new Map<string, string>();
  for (let turn = 0; turn < 10 && found.size < objects.length; turn++) {
    const left = objects.filter(({ key }) => !found.has(key));
    for (const [key, text] of (await readAll(openBulk(endpoint, objects.length), left)).contents)
      found.set(key, text);
  }
  expect(found.size).toBe(objects.length);
  expect(new Set(found.values())).toEqual(new Set([body]));
  const { failures } = await hopeless;
  expect(failures.get('always')).toMatch(
    /could not read "always" from s3:\/\/lastro-test\/in in 6 attempts: .*503 SlowDown/,
  );
});

it('reports objects that changed since the listing, are missing or are denied', async () => {
  const etag = '"0123456789abcdef0123456789abcdef"';
  const asked: (string | undefined)[] = [];
  const endpoint = await serve((request, response) => {
    asked.push(request.headers['if-match']);
    const key = request.url?.split('/').at(-1);
    if (key === 'checks') response.writeHead(request.headers['if-match'] === etag ? 200 : 412).end('{}');
    else if (key === 'ignores') response.writeHead(200, { etag: '"other"' }).end('{}');
    else if (key === 'longer') response.end('{"a":1}');
    else if (key === 'chunked') {
      response.write('{"a":');
      response.end('1}');
    } else if (key === 'gone') response.writeHead(404).end('<Code>NoSuchKey</Code>');
    else if (key === 'denied') response.writeHead(403).end('<Code>AccessDenied</Code><Message>no</Message>');
    else response.writeHead(200, { etag }).end('{}');
  });
  const listed = etag.replaceAll('"', '');
  const changed = (key: string): string =>
    `ObjectChangedError: "${key}" in s3://lastro-test/in was written again since it was listed`;
  const { contents, failures } = await readAll(openBulk(endpoint, 1), [
    { key: 'same', size: 2, etag: listed },
    { key: 'checks', size: 2, etag: 'older' },
    { key: 'ignores', size: 2, etag: listed },
    { key: 'longer', size: 2 },
    { key: 'chunked', size: 2 },
    { key: 'gone', size: 2 },
    { key: 'denied', size: 2 },
    { key: 'untagged', size: 2 },
  ]);
  expect([...contents.keys()]).toEqual(['same', 'untagged']);
  expect(asked[0]).toBe(etag);
  for (const key of ['checks', 'ignores', 'longer', 'chunked']) expect(failures.get(key)).toBe(changed(key));
  expect(failures.get('gone')).toContain('ObjectNotFoundError');
  expect(failures.get('denied')).toContain('refused to read "denied": 403 AccessDenied no');
});

it('fetches only maxBytes of a larger object', async () => {
  const server = await standIn();
  server.objects.set('lastro-test/in/huge', Buffer.alloc(3_000_000, 'h'));
  const { contents } = await readAll(openBulk(server.endpoint), [{ key: 'huge', size: 3_000_000 }], {
    maxBytes: 1_001,
  });
  expect(contents.get('huge')).toBe('h'.repeat(1_001));
});

it('a bulk read rejects with the error that its per-object callback throws, without affecting a concurrent bulk read', async () => {
  const endpoint = await serve((_, response) => response.end('{}'));
  const bulk = openBulk(endpoint, 4);
  const objects = Array.from({ length: 50 }, (_, n) => ({ key: `k${n}`, size: 2 }));
  let taken = 0;
  const full = readAll(bulk, objects, {
    onContent: () => {
      if (++taken === 10) throw new Error('no space left');
    },
  });
  const other = readAll(bulk, objects);
  await expect(full).rejects.toThrow('no space left');
  expect(taken).toBe(10);
  expect((await other).contents.size).toBe(50);
});

it('aborts reads in progress on close', async () => {
  let asked = 0;
  const endpoint = await serve(() => void asked++);
  const bulk = openBulk(endpoint, 4);
  const reading = readAll(
    bulk,
    Array.from({ length: 20 }, (_, n) => ({ key: `k${n}`, size: 2 })),
  );
  const broken = expect(reading).rejects.toThrow('reading s3://lastro-test/in was broken off');
  while (asked < 4) await new Promise((resolve) => setTimeout(resolve, 5));
  await bulk.close();
  await broken;
  expect(asked).toBe(4);
});

it('signs each request with the current credentials', async () => {
  const server = await standIn();
  server.objects.set('lastro-test/in/a', Buffer.from('{}'));
  let secretAccessKey = 'expired';
  const bulk = openBulk(server.endpoint, 1, () => ({ ...credentials, secretAccessKey }));
  const object = { key: 'a', size: 2 };
  expect((await readAll(bulk, [object])).failures.get('a')).toContain('403 SignatureDoesNotMatch');
  ({ secretAccessKey } = credentials);
  expect((await readAll(bulk, [object])).contents.get('a')).toBe('{}');
});

it('says that an object in Glacier must be restored first, and does not retry it', async () => {
  let requests = 0;
  const server = createServer((_request, response) => {
    requests++;
    response
      .writeHead(403)
      .end('<Error><Code>InvalidObjectState</Code><StorageClass>GLACIER</StorageClass></Error>');
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  closers.push(async () => server.close().closeAllConnections());
  const messages: string[] = [];
  await openBulk(`http://127.0.0.1:${(server.address() as AddressInfo).port}`).read({
    count: 1,
    object: () => ({ key: 'old.json', size: 2 }),
    maxBytes: 10,
    onContent: () => {},
    onFailure: (_index, { message }) => messages.push(message),
  });
  expect([messages, requests]).toEqual([[expect.stringContaining('must be restored first')], 1]);
});
