import { EventEmitter } from 'node:events';
import type { FastifyReply, FastifyRequest } from 'fastify';
import { expect, it } from 'vitest';
import { openClientSerializer } from './rate-limits.ts';

const requestOf = (clientId: string) => {
  const raw = Object.assign(new EventEmitter(), { closed: false });
  const request = { principal: { clientId }, ip: '10.0.0.1' } as unknown as FastifyRequest;
  return { raw, request, reply: { raw } as unknown as FastifyReply };
};

it('lets the requests of one client go one after the other, and each client at once', async () => {
  const takeTurn = openClientSerializer();
  const order: string[] = [];
  const take = (name: string, clientId: string) => {
    const one = requestOf(clientId);
    void takeTurn(one.request, one.reply).then(() => order.push(name));
    return { end: (event: string) => one.raw.emit(event) };
  };
  const [first, second] = ['a1', 'a2', 'a3'].map((name) => take(name, 'a'));
  take('b1', 'b');
  await new Promise(setImmediate);
  expect(order).toEqual(['a1', 'b1']);
  first?.end('finish');
  await new Promise(setImmediate);
  expect(order).toEqual(['a1', 'b1', 'a2']);
  // The client disconnects.
  second?.end('close');
  await new Promise(setImmediate);
  expect(order).toEqual(['a1', 'b1', 'a2', 'a3']);
});

it('refuses a client that lets too many wait, and takes it again afterwards', async () => {
  const takeTurn = openClientSerializer();
  const open = Array.from({ length: 100 }, () => requestOf('a'));
  const all = open.map(({ request, reply }) => takeTurn(request, reply));
  const next = requestOf('a');
  await expect(takeTurn(next.request, next.reply)).rejects.toMatchObject({ type: 'rate-limited' });
  for (const { raw } of open) raw.emit('close');
  await Promise.all(all);
  await new Promise(setImmediate);
  await takeTurn(next.request, next.reply);
});

it('leaves out a client that has gone, before it waited or while it did', async () => {
  const takeTurn = openClientSerializer();
  const [first, gone, next] = [requestOf('a'), requestOf('a'), requestOf('a')];
  first.raw.closed = true;
  await expect(takeTurn(first.request, first.reply)).rejects.toThrow('disconnected');
  const busy = requestOf('a');
  await takeTurn(busy.request, busy.reply);
  const left = expect(takeTurn(gone.request, gone.reply)).rejects.toThrow('disconnected');
  const served = takeTurn(next.request, next.reply);
  gone.raw.closed = true;
  gone.raw.emit('close');
  busy.raw.emit('finish');
  await left;
  await served;
});
