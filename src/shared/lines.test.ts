import { Readable } from 'node:stream';
import { describe, expect, it } from 'vitest';
import { linesOf } from './lines.ts';

const read = async (...chunks: string[]): Promise<string[]> => {
  const lines: string[] = [];
  for await (const line of linesOf(Readable.from(chunks.map((chunk) => Buffer.from(chunk))))) {
    lines.push(Buffer.from(line).toString('utf8'));
  }
  return lines;
};

describe('lines of a stream', () => {
  it('splits lines across any chunk boundaries, including a last line without a line feed', async () => {
    expect(await read('a\nbc\n', 'd')).toEqual(['a', 'bc', 'd']);
    expect(await read('a', 'b', 'c\nd', '\n')).toEqual(['abc', 'd']);
    expect(await read('\n\n')).toEqual(['', '']);
    expect(await read()).toEqual([]);
  });

  it('keeps multi-byte characters intact across chunks', async () => {
    const bytes = Buffer.from('é\u{1f600}\n');
    const lines: string[] = [];
    for await (const line of linesOf(Readable.from([...bytes].map((byte) => Buffer.from([byte]))))) {
      lines.push(Buffer.from(line).toString('utf8'));
    }
    expect(lines).toEqual(['é\u{1f600}']);
  });
});
