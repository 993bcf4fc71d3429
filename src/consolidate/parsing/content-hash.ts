import { hash as digest } from 'node:crypto';

/**
 * SHA-256 truncated to 144 bits: small enough to store for every object, and large enough to avoid
 * collisions.
 */
export const hashBytes = 18;

export const contentHash = (content: Uint8Array): Buffer =>
  digest('sha256', content, 'buffer').subarray(0, hashBytes);

/** Base64 has no padding here, because `hashBytes` is a multiple of three. */
const hashCharacters = (hashBytes / 3) * 4;

/**
 * Encodes concatenated hashes in one pass, and returns a function that gives the base64url text of one by
 * index.
 */
export const hashTexts = (hashes: Uint8Array): ((index: number) => string) => {
  const text = Buffer.from(hashes.buffer, hashes.byteOffset, hashes.byteLength).toString('base64url');
  return (index) => text.slice(index * hashCharacters, (index + 1) * hashCharacters);
};
