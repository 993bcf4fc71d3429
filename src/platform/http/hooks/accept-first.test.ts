import { createServer } from 'node:net';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { acceptConnectionsFirst } from './accept-first.ts';

it.each([
  [1, 1],
  [64, 64],
  [300, 128],
])('of %i waiting connections, %i are accepted before a request starts', async (waiting, expected) => {
  const server = createServer();
  const hold = acceptConnectionsFirst(server);
  let accepted = 0;
  let started: Promise<number> | undefined;

  while (accepted < waiting) {
    server.emit('connection');
    accepted++;
    started ??= hold().then(() => accepted);
    await nextTurn();
  }

  expect(await started).toBe(expected);
});
