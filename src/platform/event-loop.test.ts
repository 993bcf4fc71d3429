import { expect, it } from 'vitest';
import { yieldAfter } from './event-loop.ts';

const block = (ms: number): void => void Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms);

it('yieldAfter lets other work run after a long synchronous function, even if that function throws', async () => {
  const order: string[] = [];
  setTimeout(() => order.push('other'));
  await yieldAfter(() => {
    block(20);
    throw new Error('invalid');
  }).catch(({ message }) => order.push(message));
  expect(order).toEqual(['other', 'invalid']);
});
