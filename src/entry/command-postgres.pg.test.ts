// @module-tag slow
import { once } from 'node:events';
import { type AddressInfo, connect, createServer } from 'node:net';
import { PassThrough } from 'node:stream';
import { expect, it, onTestFinished } from 'vitest';
import { testDatabase } from '../../test/services/servers/postgres.ts';
import { parseConfig } from '../platform/config.ts';
import { openCommandPostgres } from './command-postgres.ts';

it('a service starts although the database does not answer its first connection in time', async () => {
  const database = await testDatabase();
  onTestFinished(database.drop);
  const real = new URL(database.url);
  let connections = 0;
  const slow = createServer((socket) => {
    socket.on('error', () => {});
    if (++connections > 1)
      socket.pipe(connect(Number(real.port), real.hostname).on('error', () => {})).pipe(socket);
  });
  await once(slow.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void slow.close());

  const url = Object.assign(new URL(real), { port: String((slow.address() as AddressInfo).port) });
  const stderr = new PassThrough();
  const config = parseConfig({ DATABASE_URL: url.href });
  await (await openCommandPostgres(config, stderr, undefined, { isService: true })).close();

  expect(String(stderr.read())).toContain('the database is slow to answer');
});
