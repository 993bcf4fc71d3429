import { cachedDataVersionTag } from 'node:v8';
import { expect, it } from 'vitest';
import { widenHeapRoom } from './heap-room.ts';

it("V8's defaults, and with them the compile cache, return when the last holder ends", () => {
  const defaults = cachedDataVersionTag();
  const [first, second] = [widenHeapRoom(), widenHeapRoom()];

  first[Symbol.dispose]();
  first[Symbol.dispose]();
  expect(cachedDataVersionTag()).not.toBe(defaults);

  second[Symbol.dispose]();
  expect(cachedDataVersionTag()).toBe(defaults);
});
