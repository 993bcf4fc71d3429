import { once } from 'node:events';
import { createServer } from 'node:net';
import { expect, it, vi } from 'vitest';
import { freePort } from '../../test/services/runner/free-port.ts';
import { choosePorts } from './ports.ts';

it('the demo listens on the ports that the user set', async () => {
  const env = { LASTRO_PORT: String(await freePort()), LASTRO_SANDBOX_PORT: String(await freePort()) };
  const notify = vi.fn();

  expect(await choosePorts(env, notify)).toEqual(env);
  expect(notify).not.toHaveBeenCalled();
});

it('the demo says so if it must replace a port that is in use', async () => {
  const taken = await freePort();
  await using server = createServer().listen(taken, '127.0.0.1');
  await once(server, 'listening');
  const notify = vi.fn();

  const { LASTRO_PORT } = await choosePorts({ LASTRO_PORT: String(taken) }, notify);

  expect(LASTRO_PORT).not.toBe(String(taken));
  expect(notify.mock.calls).toEqual([
    [`LASTRO_PORT is ${taken}, which is in use. The demo uses port ${LASTRO_PORT} instead.`],
  ]);
});

it('the demo refuses a port that is not a number', async () => {
  await expect(choosePorts({ LASTRO_PORT: 'oitenta' }, vi.fn())).rejects.toThrow('LASTRO_PORT');
});
