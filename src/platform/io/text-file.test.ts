import iconv from 'iconv-lite';
import { describe, expect, it } from 'vitest';
import { decodeText, readTextFile, readTextStream } from './text-file.ts';

const text = 'nome: Açougue São João\ncidade: Brasília\n';

describe('decodeText', () => {
  it.each([
    ['utf-8', false],
    ['utf-8', true],
    ['utf-16le', true],
    ['utf-16be', true],
    ['windows-1252', false],
  ] as const)('decodes %s (byte order mark: %s)', (encoding, addBOM) => {
    expect(decodeText(iconv.encode(text, encoding, { addBOM }), 'x')).toBe(text);
  });

  it('keeps the punctuation of Windows-1252 and turns a lone CR into LF', () => {
    expect(decodeText(iconv.encode('“R$” – €\rx\r\n', 'windows-1252'), 'x')).toBe('“R$” – €\nx\r\n');
  });

  it('the error for a file with mixed encodings names a line in UTF-8', () => {
    const bytes = Buffer.concat([Buffer.from(text), Buffer.from(text, 'latin1')]);
    expect(() => decodeText(bytes, 'x.yml')).toThrow('x.yml, line 1: the file mixes UTF-8 with another');
  });
});

it('rejects a missing file, and endless input', async () => {
  await expect(readTextFile('no/such.yml')).rejects.toThrow('no/such.yml: no such file');
  const endless = async function* () {
    for (;;) yield Buffer.alloc(1 << 20, 'x');
  };
  await expect(readTextStream(endless(), 'input')).rejects.toThrow('larger than the limit of 16 MB');
});
