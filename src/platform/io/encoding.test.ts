import iconv from 'iconv-lite';
import { describe, expect, it } from 'vitest';
import { type EncodingOptions, openDecoder } from './encoding.ts';

const text = 'nome;cidade\nAçougue São João;Brasília\n';

const decode = (bytes: Buffer, options?: EncodingOptions, cut = bytes.length) => {
  const decoder = openDecoder('x.csv', options);
  return decoder.write(bytes.subarray(0, cut)) + decoder.write(bytes.subarray(cut)) + decoder.end();
};

const marked = (encoding: string) => iconv.encode(text, encoding, { addBOM: true });

describe('openDecoder', () => {
  it.each(['utf-8', 'utf-16le', 'utf-16be', 'utf-32le', 'utf-32be'])(
    'follows the byte order mark of %s, whatever the options say',
    (encoding) => {
      for (const options of [{}, { encoding: 'cp850' }, { storedEncoding: 'cp850' }]) {
        expect(decode(marked(encoding), options)).toBe(text);
      }
    },
  );

  it.each([
    'Transferência enviada pelo Pix - Otávio Lins - •••.654.321-••',
    '“R$” – € ½ ¢',
    'IRMÃ\u00a0DULCE, “MAÇÃ”, AMANHÃ…, JOSÉ\u00a0SILVA',
  ])('reads %j as Windows-1252, since it is not valid UTF-8', (line) => {
    expect(decode(iconv.encode(line, 'windows-1252'))).toBe(line);
  });

  it.each([
    ['utf-8', false],
    ['utf-16le', true],
    ['windows-1252', false],
  ])('decodes %s whose first accent comes late, wherever it is split into chunks', (encoding, addBOM) => {
    const long = `${'x'.repeat(600)}${text}café`;
    const bytes = iconv.encode(long, encoding, { addBOM });

    for (let cut = 0; cut < bytes.length; cut++) expect(decode(bytes, {}, cut)).toBe(long);
  });

  it.each(['cp850', 'macintosh', 'utf-16le', 'utf-16be'])(
    'reads %s if it is stated or stored',
    (encoding) => {
      const bytes = iconv.encode(text, encoding);
      expect([decode(bytes, { encoding }), decode(bytes, { storedEncoding: encoding })]).toEqual([
        text,
        text,
      ]);
    },
  );

  it.each([
    ['utf-8', 'cp850'],
    ['utf-8', 'utf-16le'],
    ['windows-1252', 'utf-8'],
    ['windows-1252', 'utf-16'],
  ])('reads %s although the stored encoding is %s', (encoding, storedEncoding) => {
    expect(decode(iconv.encode(text, encoding), { storedEncoding })).toBe(text);
  });

  it.each(['utf-16le', 'utf-16be', 'utf-32le'])('refuses %s without a byte order mark', (encoding) => {
    for (const options of [{}, { encoding: 'utf-8' }, { storedEncoding: 'cp850' }]) {
      expect(() => decode(iconv.encode('id\n1\n', encoding), options)).toThrow(/byte order mark.*--encoding/);
    }
  });

  it.each(['cp850', 'macintosh'])(
    'refuses %s unless it is named, rather than garble its accents',
    (encoding) => {
      expect(() => decode(iconv.encode(text, encoding), {})).toThrow(/line 2: .*--encoding, such as cp850/);
    },
  );

  it('refuses a byte that Windows-1252 lacks, unless the file is said to be Latin-1', () => {
    const bytes = Buffer.from('nome;cidade\nAna\x81;Natal\n', 'latin1');
    expect(() => decode(bytes, {})).toThrow(/line 2: the text is not valid windows-1252.*--encoding/);
    expect(decode(bytes, { encoding: 'latin1' })).toContain('nome;cidade');
  });

  it.each([
    ['utf-8', 'windows-1252'],
    ['windows-1252', 'utf-8'],
  ])('refuses %s followed by %s, wherever it is split into chunks', (first, second) => {
    const bytes = Buffer.concat([iconv.encode(text.repeat(5), first), iconv.encode(text, second)]);

    for (let cut = 0; cut < bytes.length; cut++) {
      expect(() => decode(bytes, {}, cut)).toThrow(/line \d+: the file mixes UTF-8.*--encoding/);
    }
    expect(decode(bytes, { encoding: 'windows-1252' })).toContain(text);
  });

  it("an error names the reader's own option, or none if it has none", () => {
    const bytes = iconv.encode(text, 'utf-16le');
    expect(() => decode(bytes, { encodingOption: 'charset' })).toThrow('name its encoding with charset');
    expect(() => decode(bytes)).toThrow(/save it as UTF-8$/);
  });
});
