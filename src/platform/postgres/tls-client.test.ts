import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { expect, it } from 'vitest';
import { openPool } from './pool.ts';

/** A message of PostgreSQL's protocol: its type, its length and its body. */
const message = (type: string, body: string): Buffer => {
  const bytes = Buffer.from(`${type}    ${body}`);
  bytes.writeInt32BE(bytes.length - 1, 1);
  return bytes;
};

it('fails the query, not the process, if the server ends a session together with its handshake', async () => {
  const authenticated = message('R', '\0\0\0\0');
  const ready = message('Z', 'I');
  const terminated = message('E', 'SFATAL\0C57P01\0Mterminating connection due to administrator command\0\0');
  await using server = createServer((socket) => {
    socket.once('data', () => socket.end(Buffer.concat([authenticated, ready, terminated])));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');

  const { port } = server.address() as AddressInfo;
  const pool = openPool({ url: `postgres://desk@127.0.0.1:${port}/lastro?sslmode=disable` });

  await expect(pool.query('SELECT 1').finally(() => pool.end())).rejects.toThrow('connection error');
});
