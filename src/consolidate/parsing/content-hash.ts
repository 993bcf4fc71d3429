import { hash as digest } from 'node:crypto';

/** 144 bits of SHA-256: short enough to keep for every object, too long to meet twice. */
export const hashBytes = 18;

export const contentHash = (content: Uint8Array): Buffer =>
  digest('sha256', content, 'buffer').subarray(0, hashBytes);

/** Base64 has no padding here, because `hashBytes` is a multiple of three. */
const hashCharacters = (hashBytes / 3) * 4;

/** Encodes hashes that lie in a row all at once, and returns the function that gives the text of one. */
export const hashTexts = (hashes: Uint8Array): ((index: number) => string) => {
  const text = Buffer.from(hashes.buffer, hashes.byteOffset, hashes.byteLength).toString('base64url');
  return (index) => text.slice(index * hashCharacters, (index + 1) * hashCharacters);
};
