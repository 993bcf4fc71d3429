import { once } from 'node:events';
import { createServer } from 'node:http';
import { type AddressInfo, connect } from 'node:net';

export type ConnectProxy = {
  readonly url: string;
  /** The target and credentials of each CONNECT request. */
  readonly asked: { readonly to: string; readonly as: string | undefined }[];
  readonly [Symbol.asyncDispose]: () => Promise<void>;
};

/** Starts a corporate-style proxy that supports only CONNECT and sends every tunnel to one local port. */
export const startConnectProxy = async (port: number): Promise<ConnectProxy> => {
  const asked: ConnectProxy['asked'] = [];
  const proxy = createServer((_, response) => response.writeHead(405).end());
  proxy.on('connect', ({ url = '', headers }, client) => {
    asked.push({ to: url, as: headers['proxy-authorization'] });
    const server = connect(port, '127.0.0.1', () => {
      client.write('HTTP/1.1 200 OK\r\n\r\n');
      server.pipe(client).pipe(server);
    });
    server.on('error', () => {}).on('close', () => client.destroy());
    client.on('error', () => {}).on('close', () => server.destroy());
  });
  proxy.listen(0, '127.0.0.1');
  await once(proxy, 'listening');
  return {
    url: `http://desk:s%40cret@127.0.0.1:${(proxy.address() as AddressInfo).port}`,
    asked,
    [Symbol.asyncDispose]: async () => {
      proxy.close();
      proxy.closeAllConnections();
    },
  };
};
