/**
 * Many short strings packed into one buffer. It needs a third of the memory of separate strings, lives
 * outside the JavaScript heap, and can be transferred between threads without a copy.
 */
export type TextList = {
  /** The concatenated strings, in UTF-8. */
  readonly bytes: Buffer;
  /** End offset of each string in `bytes`. */
  readonly ends: Uint32Array;
};

export const openTextList = (): { push: (text: string) => void; list: () => TextList } => {
  let bytes = Buffer.allocUnsafeSlow(1024);
  let filled = 0;
  const ends: number[] = [];
  return {
    push: (text) => {
      const maxLength = filled + text.length * 3;
      if (maxLength > bytes.length) {
        const larger = Buffer.allocUnsafeSlow(maxLength * 2);
        bytes.copy(larger, 0, 0, filled);
        bytes = larger;
      }
      filled += bytes.write(text, filled);
      ends.push(filled);
    },
    list: () => {
      // Copy to a buffer of the exact size, because a transfer to another thread sends the whole buffer.
      const exact = Buffer.allocUnsafeSlow(filled);
      bytes.copy(exact, 0, 0, filled);
      return { bytes: exact, ends: Uint32Array.from(ends) };
    },
  };
};

/** Returns a list's buffers as a `postMessage` transfer list. */
export const blocksOf = ({ bytes, ends }: TextList): ArrayBuffer[] =>
  [bytes.buffer, ends.buffer] as ArrayBuffer[];

/** Restores a list received from another thread, where its Buffer arrives as a plain Uint8Array. */
export const receivedTexts = ({ bytes, ends }: TextList): TextList => ({
  bytes: Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength),
  ends,
});

const startOf = ({ ends }: TextList, index: number): number =>
  index === 0 ? 0 : (ends[index - 1] as number);

export const textAt = (list: TextList, index: number): string =>
  list.bytes.toString('utf8', startOf(list, index), list.ends[index]);

/** Compares two packed strings bytewise, which for UTF-8 is code point order. */
export const compareTexts = (a: TextList, i: number, b: TextList, j: number): number =>
  a.bytes.compare(b.bytes, startOf(b, j), b.ends[j], startOf(a, i), a.ends[i]);
