/**
 * Frees a large buffer at once, which empties every view of it. V8 starts a full garbage collection for each 64 MB of
 * buffers that are left to it, and that takes longer than compressing them. The caller must own the whole `ArrayBuffer`.
 */
export const freeBytes = ({ buffer }: Uint8Array): void => {
  // A small buffer may be a part of Node's shared pool.
  if (buffer instanceof ArrayBuffer && buffer.byteLength > 2 * Buffer.poolSize) buffer.transfer(0);
};
