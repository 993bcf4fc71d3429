import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';

type Row = Record<string, string | undefined>;

export const foreign = { sys_id: 's0', number: 'INC0', state: '2', correlation_id: 'cards' };

/** Starts a fake ServiceNow Table API that has one open incident of another team. */
export const startServiceNow = async ({
  ignoresClause = false,
  closeCode = 'Resolved by request',
  readOnly = '',
  hidden = '',
}) => {
  const rows: Row[] = [{ ...foreign }];
  const server = createServer(async (request, response) => {
    const json = (status: number, body: object) => response.writeHead(status).end(JSON.stringify(body));
    const { pathname, searchParams } = new URL(request.url ?? '', 'http://instance');
    const { [readOnly]: _, ...body }: Row = JSON.parse((await text(request)) || '{}');
    if (request.method === 'GET') {
      const wanted = /correlation_id=([^^]*)/.exec(searchParams.get('sysparm_query') ?? '')?.[1];
      const fields =
        searchParams
          .get('sysparm_fields')
          ?.split(',')
          .filter((name) => name !== hidden) ?? [];
      const result = rows
        .filter((row) => row.state !== '6' && (ignoresClause || row.correlation_id === wanted))
        .slice(0, Number(searchParams.get('sysparm_limit')))
        .map((row) => Object.fromEntries(fields.map((name) => [name, row[name]])));
      return json(200, { result });
    }
    if (request.method === 'POST') {
      const ids = { sys_id: `s${rows.length}`, number: `INC${rows.length}` };
      rows.push({ ...body, ...ids, state: '1', correlation_id: body.correlation_id?.slice(0, 100) });
      return json(201, { result: rows.at(-1) });
    }
    if (body.state === '6' && body.close_code !== closeCode)
      return json(403, { error: { message: 'Operation Failed' } });
    const row = rows.find(({ sys_id }) => pathname.endsWith(`/${sys_id}`));
    return json(200, { result: Object.assign(row ?? {}, body) });
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const serviceNow = { url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`, token: 't' };
  return { rows, serviceNow, [Symbol.dispose]: () => server.close().closeAllConnections() };
};
