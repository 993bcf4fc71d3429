import { expect, it } from 'vitest';
import { freeBytes } from './free-bytes.ts';

it('a large buffer is freed, also through two views of it', () => {
  const whole = Buffer.alloc(1_000_000);

  [whole.subarray(0, 10), whole.subarray(10)].forEach(freeBytes);

  expect(whole.length).toBe(0);
});

it("a buffer in Node's shared pool is left alone", () => {
  const [freed, neighbour] = [Buffer.from('freed'), Buffer.from('neighbour')];

  freeBytes(freed);

  expect(neighbour.toString()).toBe('neighbour');
});
