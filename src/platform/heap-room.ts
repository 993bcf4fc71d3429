import { setFlagsFromString } from 'node:v8';

/** How much the heap may grow between two full garbage collections. V8 itself chooses from 10 to 300. */
const growingPercent = 300;

let holders = 0;

/**
 * Makes full garbage collections rarer until the result is disposed, for work that moves many large buffers.
 *
 * V8 gives a heap that hardly grows only 8 MB of room, but counts buffers against that room, so such work would be
 * collected without pause. The setting is not permanent, because Node's compile cache is valid only for V8's defaults.
 */
export const widenHeapRoom = (): Disposable => {
  if (holders++ === 0) setFlagsFromString(`--heap-growing-percent=${growingPercent}`);

  const held = new DisposableStack();
  held.defer(() => {
    if (--holders === 0) setFlagsFromString('--heap-growing-percent=0');
  });
  return held;
};
