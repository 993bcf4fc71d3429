import { once } from 'node:events';
import { connect, createServer, type Socket } from 'node:net';

export type TcpProxy = {
  /** The database URL that connects through this proxy. */
  readonly url: string;
  /** Simulates a lost host: open connections go silent, and new ones get no response until `comeBack`. */
  readonly lose: () => void;
  /** Simulates a stopped server: closes open connections, and closes new ones until `comeBack`. */
  readonly stop: () => void;
  readonly comeBack: () => void;
  /** Sends new connections to another server, like a DNS change. */
  readonly lead: (databaseUrl: string) => void;
  /** Resets open connections, as a server restart does. */
  readonly reset: () => void;
  readonly close: () => Promise<void>;
};

type Link = { client: Socket; server: Socket | undefined };

/** Starts a TCP proxy in front of a server such as PostgreSQL, to simulate network and host failures. */
export const startTcpProxy = async (databaseUrl: string): Promise<TcpProxy> => {
  const url = new URL(databaseUrl);
  const targetOf = ({ hostname, port }: URL) => ({ host: hostname, port: Number(port) });
  let target = targetOf(url);
  const links = new Set<Link>();
  let lost = false;
  let stopped = false;
  const proxy = createServer((client) => {
    client.on('error', () => {});
    if (stopped) return void client.destroy();
    if (lost) {
      links.add({ client, server: undefined });
      return;
    }
    const server = connect(target);
    const link: Link = { client, server };
    links.add(link);
    server.on('error', () => client.destroy());
    client.on('close', () => {
      server.destroy();
      links.delete(link);
    });
    server.on('close', () => {
      if (links.has(link) && link.server) client.destroy();
    });
    client.pipe(server).pipe(client);
  });
  proxy.listen(0, '127.0.0.1');
  await once(proxy, 'listening');
  const address = proxy.address();
  url.port = String(typeof address === 'object' && address ? address.port : 0);
  return {
    url: url.href,
    lose: () => {
      lost = true;
      for (const link of links) {
        const { client, server } = link;
        link.server = undefined;
        server?.unpipe(client);
        client.unpipe(server);
        // Discard whatever the client sends, as a dead network path does.
        client.resume();
        server?.destroy();
      }
    },
    stop: () => {
      stopped = true;
      for (const { client } of links) client.destroy();
    },
    comeBack: () => {
      lost = false;
      stopped = false;
    },
    lead: (other) => {
      target = targetOf(new URL(other));
    },
    reset: () => {
      for (const { client } of links) client.resetAndDestroy();
    },
    close: async () => {
      for (const { client } of links) client.destroy();
      proxy.close();
      await once(proxy, 'close');
    },
  };
};
