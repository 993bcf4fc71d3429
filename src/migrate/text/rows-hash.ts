import { createHash, type Hash, hash } from 'node:crypto';

type HashedRows = { readonly rows: number; readonly sha256: string };

/**
 * Counts rows and computes an order-independent hash of them, for views and tables without a key. The rows'
 * SHA-256 digests are summed as eight 32-bit integers, so duplicates count twice. This detects mistakes, but
 * an attacker who chooses the rows could produce a collision.
 */
export const hashRows = async (blocks: AsyncIterable<Buffer>): Promise<HashedRows> => {
  const sums = new Uint32Array(8);
  let rows = 0;
  /** Partial hash of a row that continues in the next block. */
  let begun: Hash | undefined;
  for await (const block of blocks) {
    let start = 0;
    for (let end = block.indexOf(10); end >= 0; end = block.indexOf(10, start)) {
      const part = block.subarray(start, end);
      const digest = begun ? begun.update(part).digest() : hash('sha256', part, 'buffer');
      begun = undefined;
      for (let at = 0; at < 8; at++) sums[at] = (sums[at] ?? 0) + digest.readUInt32LE(4 * at);
      rows++;
      start = end + 1;
    }
    if (start < block.length) begun = (begun ?? createHash('sha256')).update(block.subarray(start));
  }
  return { rows, sha256: hash('sha256', `${rows}:${Buffer.from(sums.buffer).toString('hex')}`, 'hex') };
};
