/**
 * The loopback server from which DuckDB reads byte ranges, so that it needs neither the store's address nor its
 * credentials. A process has one, because a DuckDB session cannot change the address that it is confined to.
 */
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import type { IncomingMessage, ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { openOnce } from '../../platform/concurrency.ts';
import { messageOf } from '../../shared/errors.ts';
import type { Range } from './ranges.ts';
import type { SizedFile } from './whole-files.ts';

type ReadRange = (file: SizedFile, range: Range) => AsyncIterable<Buffer>;

/** The files of one running statement. */
type Offer = {
  readonly files: readonly SizedFile[];
  readonly read: ReadRange;
  readonly responses: Set<ServerResponse>;
};

const offers = new Map<string, Offer>();

/** The store's latest errors, by token. They outlive their offers, since a statement's error is handled after its end. */
const failures = new Map<string, unknown>();
const maxFailures = 100;

const recordFailure = (token: string, error: unknown): void => {
  if (!failures.has(token)) failures.set(token, error);

  const [oldest] = failures.keys();
  if (failures.size > maxFailures && oldest !== undefined) failures.delete(oldest);
};

const parseRange = (header: string | undefined, size: number): Range | undefined => {
  const [, first, last] = /^bytes=(\d+)-(\d+)$/.exec(header ?? '') ?? [];
  const range = { start: Number(first), end: Number(last) + 1 };
  return range.start < range.end && range.end <= size ? range : undefined;
};

const respond = async (request: IncomingMessage, response: ServerResponse): Promise<void> => {
  // DuckDB sends absolute URLs, because this server is also its proxy.
  const path = request.url?.replace(`http://127.0.0.1:${request.socket.localPort}`, '') ?? '';
  const [, token = '', index] = /^\/(\w+)\/(\d+)\.parquet$/.exec(path) ?? [];
  const offer = offers.get(token);
  const file = offer?.files[Number(index)];
  const refuse = (status: number): void => void response.writeHead(status, { 'content-length': 0 }).end();

  if (!offer || !file) return refuse(404);
  if (request.method === 'HEAD') return void response.writeHead(200, { 'content-length': file.bytes }).end();
  if (request.method !== 'GET') return refuse(405);
  if (failures.has(token)) return refuse(502);

  const range = parseRange(request.headers.range, file.bytes);
  if (!range) return refuse(416);

  offer.responses.add(response);
  response.writeHead(206, {
    'content-length': range.end - range.start,
    'content-range': `bytes ${range.start}-${range.end - 1}/${file.bytes}`,
  });
  try {
    for await (const bytes of offer.read(file, range)) {
      if (response.destroyed) return;
      await new Promise((resolve) => response.write(bytes, resolve));
    }
    response.end();
  } catch (error) {
    recordFailure(token, error);
    response.destroy();
  } finally {
    offer.responses.delete(response);
  }
};

const startServer = openOnce(async (): Promise<string> => {
  // An `import` would also load Node's whole fetch implementation, at the start of every lake command.
  const { createServer } = process.getBuiltinModule('node:http');
  const server = createServer(
    { keepAliveTimeout: 0 },
    (request, response) => void respond(request, response),
  );
  server.on('connection', (socket) => socket.unref());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  server.unref();

  // An exiting process waits for DuckDB's threads, which must not be waiting for this server.
  process.once('exit', () => server.close().closeAllConnections());
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
});

/** Serves the files under random names until the signal aborts. Returns their URLs by location. */
export const serveRanges = async (
  files: readonly SizedFile[],
  read: ReadRange,
  signal: AbortSignal,
): Promise<{ origin: string; urls: ReadonlyMap<string, string> }> => {
  const origin = await startServer();
  signal.throwIfAborted();

  const token = randomBytes(16).toString('hex');
  const responses = new Set<ServerResponse>();
  const withdraw = (): void => {
    offers.delete(token);
    for (const response of responses) response.destroy();
  };
  offers.set(token, { files, read, responses });
  signal.addEventListener('abort', withdraw, { once: true });

  return { origin, urls: new Map(files.map(({ path }, at) => [path, `${origin}/${token}/${at}.parquet`])) };
};

const servedUrl = /(?:http:\/\/127\.0\.0\.1:\d+\/|(?<=['"])\/)([0-9a-f]{32})\/\d+\.parquet/g;

/**
 * Returns the error to report for a statement that may have read ranges: the store's own if the store failed, and
 * otherwise the given one without the server's URLs.
 */
export const readFailure = (error: unknown): unknown => {
  const message = messageOf(error);
  const [match] = message.matchAll(servedUrl);
  if (!match) return error;

  return failures.get(match[1] ?? '') ?? new Error(message.replaceAll(servedUrl, 'a file of the table'));
};
