import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';

/** The stand-in's result for one statement. */
export type TrinoResult = {
  columns?: { name: string; type: string }[];
  /** Each page's rows as raw JSON, so that numbers of any size can be sent. */
  pages?: string[];
  error?: { message: string; errorName: string; errorCode: number; errorType: string };
  /** Number of empty pages before the first page with data. */
  queued?: number;
  /** If true, the statement returns empty pages forever. */
  endless?: boolean;
};

export type TrinoStandIn = {
  url: string;
  requests: { method: string; path: string; headers: IncomingMessage['headers']; body: string }[];
  /** Statements that the client cancelled with an HTTP DELETE request. */
  cancelled: string[];
  /** Fails the next page requests, each with an HTTP status or a connection reset. */
  spoil: (...faults: (number | 'reset')[]) => void;
  close: () => Promise<void>;
};

/**
 * Serves Trino's client protocol over HTTP: POST /v1/statement, pages at nextUri, and DELETE. It executes
 * nothing; `answer` supplies each result. `pagesAt` changes the origin in nextUri, to simulate a
 * misconfigured proxy.
 */
export const startTrinoStandIn = async (
  answer: (sql: string) => TrinoResult | Promise<TrinoResult>,
  options: { pagesAt?: string } = {},
): Promise<TrinoStandIn> => {
  const statements = new Map<string, { sql: string; answer: TrinoResult }>();
  const requests: TrinoStandIn['requests'] = [];
  const cancelled: string[] = [];
  const faults: (number | 'reset')[] = [];
  let url = '';

  const page = (id: string, n: number): string => {
    const { columns, pages = [], error, queued = 1, endless = false } = statements.get(id)?.answer ?? {};
    const data = pages[n - queued];
    const last = !endless && n - queued >= pages.length - 1 && n >= queued;
    const parts = [
      `"id":"${id}","infoUri":"${url}/ui/query.html?${id}","stats":{"state":"${last ? 'FINISHED' : 'RUNNING'}"}`,
      ...(last ? [] : [`"nextUri":"${options.pagesAt ?? url}/v1/statement/executing/${id}/y/${n + 1}"`]),
      ...(columns && n >= queued ? [`"columns":${JSON.stringify(columns)}`] : []),
      ...(data === undefined ? [] : [`"data":${data}`]),
      ...(error && last ? [`"error":${JSON.stringify(error)}`] : []),
    ];
    return `{${parts.join(',')}}`;
  };

  const respond = async (request: IncomingMessage, response: ServerResponse, body: string): Promise<void> => {
    const path = request.url ?? '';
    requests.push({ method: request.method ?? '', path, headers: request.headers, body });
    const send = (status: number, text: string): void => {
      response.writeHead(status, { 'content-type': 'application/json' }).end(text);
    };
    if (request.method === 'POST' && path === '/v1/statement') {
      const id = `20261122_000000_${String(statements.size).padStart(5, '0')}_abcde`;
      statements.set(id, { sql: body, answer: {} });
      statements.set(id, { sql: body, answer: await answer(body) });
      send(200, page(id, 0));
      return;
    }
    const found = /^\/v1\/statement\/executing\/(\w+)\/y\/(\d+)$/.exec(path);
    const id = found?.[1] ?? '';
    if (!statements.has(id)) send(404, 'no such query');
    else if (request.method === 'DELETE') {
      cancelled.push(statements.get(id)?.sql ?? '');
      send(204, '');
    } else {
      const fault = faults.shift();
      if (fault === 'reset') request.socket.destroy();
      else if (fault !== undefined) send(fault, 'spoilt');
      else send(200, page(id, Number(found?.[2])));
    }
  };

  const server = createServer((request, response) => {
    const chunks: Buffer[] = [];
    request.on('data', (chunk: Buffer) => chunks.push(chunk));
    request.on('end', () => void respond(request, response, Buffer.concat(chunks).toString()));
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  return {
    url,
    requests,
    cancelled,
    spoil: (...next) => void faults.push(...next),
    close: () =>
      new Promise((resolve) => {
        server.close(() => resolve());
        server.closeAllConnections();
      }),
  };
};
