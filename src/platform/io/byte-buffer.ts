/** A buffer and a DataView over the same memory. The view allows reading four bytes at a time. */
export type Bytes = { readonly buffer: Buffer; readonly view: DataView };

export const viewBytes = (buffer: Buffer): Bytes => ({
  buffer,
  view: new DataView(buffer.buffer, buffer.byteOffset, buffer.length),
});

/**
 * Builds output from many short pieces, for which a loop is several times faster than `Buffer.copy`. Call `reserve`
 * before `putByte`, `putBytes` and `putInteger`, which do not check for space.
 */
export class ByteBuffer {
  buffer: Buffer;
  length = 0;
  #view: DataView;

  constructor(capacity: number) {
    this.buffer = Buffer.allocUnsafe(capacity);
    this.#view = viewBytes(this.buffer).view;
  }

  reserve(bytes: number): void {
    if (this.length + bytes <= this.buffer.length) return;

    const larger = Buffer.allocUnsafe(Math.max(2 * this.buffer.length, this.length + bytes));
    this.buffer.copy(larger, 0, 0, this.length);
    this.buffer = larger;
    this.#view = viewBytes(larger).view;
  }

  putByte(byte: number): void {
    this.buffer[this.length++] = byte;
  }

  putBytes({ buffer, view }: Bytes, start: number, end: number): void {
    const target = this.#view;
    const shift = this.length - start;
    const lastWord = end - 4;
    this.length = end + shift;

    if (lastWord < start) {
      for (let at = start; at < end; at++) target.setUint8(at + shift, buffer[at] as number);
      return;
    }

    // Copy four bytes at a time. If the length is not a multiple of four, the last write overlaps the previous one.
    for (let at = start; at < lastWord; at += 4) target.setInt32(at + shift, view.getInt32(at, true), true);
    target.setInt32(lastWord + shift, view.getInt32(lastWord, true), true);
  }

  /** Writes the digits of an integer from 0 to 2^34. */
  putInteger(integer: number): void {
    const start = this.length++;
    for (let power = 10; power <= integer; power *= 10) this.length++;

    for (let at = this.length, rest = integer; at > start; rest = (rest / 10) | 0)
      this.buffer[--at] = 0x30 + (rest % 10);
  }

  putText(text: string): void {
    this.reserve(Buffer.byteLength(text));
    this.length += this.buffer.write(text, this.length);
  }

  /** The bytes written so far. They are not copied. */
  written(): Buffer {
    return this.buffer.subarray(0, this.length);
  }
}
