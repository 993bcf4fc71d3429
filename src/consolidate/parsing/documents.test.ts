import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { testData } from '../../../test/services/runner/test-data.ts';
import type { DocumentFormat } from '../listing/object-name.ts';
import { createDocumentCutter, type Piece } from './documents.ts';

const suite = testData('json/JSONTestSuite/test_parsing');
const cut = createDocumentCutter({ maxDocumentBytes: 1 << 20, maxDepth: 512 });

const pieces = (content: string | Uint8Array, format: DocumentFormat = 'json'): Piece[] => {
  const given = Buffer.from(content as string);
  return cut(Buffer.concat([given, Buffer.from('#')]), given.length, format);
};

const read = (content: string | Uint8Array, format?: DocumentFormat): string[] => {
  const given = Buffer.from(content as string);
  return pieces(content, format).map(({ from, to, fault }) =>
    fault ? `${fault.reason}@${fault.position}` : given.toString('utf8', from, to),
  );
};

describe('JSONTestSuite', () => {
  const files = suite.skip ? [] : readdirSync(suite.path);
  const duplicated = ['y_object_duplicated_key.json', 'y_object_duplicated_key_and_value.json'];

  it('the JSONTestSuite data contains valid, invalid and implementation-defined cases', ({ skip }) => {
    if (suite.skip) skip(suite.skip);
    expect(new Set(files.map((name) => name.slice(0, 2)))).toEqual(new Set(['y_', 'n_', 'i_']));
  });

  it.each(files.filter((name) => name.startsWith('y_')))(
    'parses the JSONTestSuite file %s as one document',
    (name) => {
      const content = readFileSync(join(suite.path, name));
      const expected = duplicated.includes(name) ? ['duplicate_key@9'] : [content.toString('utf8').trim()];
      expect(read(content)).toEqual(expected);
    },
  );

  it.each(files.filter((name) => name.startsWith('n_')))(
    'rejects the invalid JSONTestSuite file %s as a whole, with a reason',
    (name) => {
      const content = readFileSync(join(suite.path, name));
      const found = pieces(content);
      expect(found).toHaveLength(1);
      expect(found[0]?.fault?.reason).toMatch(
        /^(malformed|truncated|duplicate_key|too_deep|empty|bad_utf8)$/,
      );
    },
  );

  // RFC 8259 leaves these cases open. Text is stored verbatim, so big numbers and escaped lone surrogates are
  // accepted, and so is a BOM; invalid UTF-8 is rejected.
  it.each(files.filter((name) => name.startsWith('i_')))(
    'accepts or rejects the implementation-defined JSONTestSuite file %s as documented',
    (name) => {
      const content = readFileSync(join(suite.path, name));
      const taken =
        /^i_(number|structure)|lone_2nd|surrogate_but_2nd|1st_valid|_incomplete|invalid_lonely|invalid_surrogate|inverted|lone_second/;
      const found = pieces(content);
      if (taken.test(name)) expect(found.map(({ fault }) => fault)).toEqual([undefined]);
      else expect(found.map(({ fault }) => fault?.reason)).toEqual(['bad_utf8']);
    },
  );
});

describe('the JSON grammar', () => {
  it.each([
    '[[], {}, [null, true, false]]',
    '{"": 0, "a\\u0000b": 1}',
    '[-0, 0e0, 1E+2, -1.5e-3]',
    '"\\" \\\\ \\/ \\b \\f \\n \\r \\t \\ud83c\\udfe6 🏦 \u007f \uffff"',
    'null',
    // RFC 8259 lets a parser accept or reject the following cases. They are accepted, because the text is
    // stored verbatim.
    '[1e99999, 123456789012345678901234567890]',
    '["\\udc00", "\\ud800x"]',
    '['.repeat(500) + ']'.repeat(500),
  ])('reads a valid JSON edge case as one document with its text unchanged (case %#)', (text) => {
    expect(read(text)).toEqual([text]);
  });

  it.each([
    ...[
      '[1,]',
      '[,1]',
      '[1 2]',
      '[1}',
      '[1]]',
      '{"a":1,}',
      '{"a" 1}',
      '{a:1}',
      '{1:1}',
      '{"a":}',
      '[1] // no',
    ],
    ...['[01]', '[+1]', '[.5]', '[1.]', '[1e]', '[-]', '[0x1]', '[NaN]', '[Infinity]', '[True]', '[nul]'],
    ...["['a']", '["\\x41"]', '["\\u12"]', '["a\tb"]', '["a', '[\f]', '[\u00a0]', '[1]\0'],
  ])('rejects the malformed JSON %j as a whole', (text) => {
    expect(read(text)).toEqual([expect.stringMatching(/^(malformed|truncated)@/)]);
  });

  it.each([
    ['an overlong sequence', '22c0af22'],
    ['an encoded surrogate', '22eda08022'],
    ['a code point above U+10FFFF', '22f490808022'],
    ['Latin-1', '22e922'],
    ['UTF-16', 'fffe5b005d00'],
  ])('rejects %s as invalid UTF-8', (_, hex) => {
    expect(read(Buffer.from(hex, 'hex'))).toEqual([expect.stringMatching(/^bad_utf8@/)]);
  });
});

describe('documents of a file', () => {
  it('keeps a document verbatim, without surrounding whitespace', () => {
    expect(read(' \r\n{ "a": -0, "b":1e400,\n "c" : 1.10 }\n\n')).toEqual([
      '{ "a": -0, "b":1e400,\n "c" : 1.10 }',
    ]);
  });

  it('reads JSON lines in .json and .jsonl files, and rejects only the invalid line', () => {
    expect(read('{"a":1}\n{"b":2}\r\n\n')).toEqual(['{"a":1}', '{"b":2}']);
    expect(read('{"a":1}\n{"b":\n{"c":3}')).toEqual(['{"a":1}', 'truncated@13', '{"c":3}']);
    expect(read('1\n[2\n"3"\n', 'lines')).toEqual(['1', 'truncated@4', '"3"']);
    expect(read('1 2\n3', 'lines')).toEqual(['malformed@2', '3']);
  });

  it('reads consecutive multi-line documents', () => {
    expect(read('{\n "a": 1\n}\n{\n "a": 2\n}\n')).toEqual(['{\n "a": 1\n}', '{\n "a": 2\n}']);
  });

  it('rejects a broken pretty-printed document as a whole', () => {
    expect(read('{\n"a": [\n{"b":1},\n{"c":1}')).toEqual(['truncated@25']);
  });

  it('detects duplicate keys only within one object, including escaped spellings', () => {
    expect(read('{"a":{"a":1},"b":[{"a":1},{"a":2}]}')).toHaveLength(1);
    expect(read('{"a":1,"\\u0061":2}')).toEqual(['duplicate_key@7']);
    expect(read('{"\\u00e9":1,"é":2}')).toEqual(['duplicate_key@12']);
    // These keys are equal after Unicode normalisation, but their code points differ.
    expect(read('{"é":1,"é":2}')).toHaveLength(1);
  });

  it('skips a byte order mark at the start of a file, or of a line where files were joined', () => {
    expect(read('\ufeff{\r\n  "a": 1\r\n}\r\n')).toEqual(['{\r\n  "a": 1\r\n}']);
    expect(read('\ufeff{}\n\ufeff[]', 'lines')).toEqual(['{}', '[]']);
    expect(read('\ufeff{"a":"\ufeff"}')).toEqual(['{"a":"\ufeff"}']);
    expect(read('\ufeff{"a":')).toEqual(['truncated@8']);
    expect(read('\ufeff\n')).toEqual(['empty@0']);
    expect(read('\ufeff\n\ufeff\n', 'lines')).toEqual(['empty@0']);
  });

  it('reports the reason and position for invalid UTF-8, excess depth, excess size and empty input', () => {
    expect(read(Buffer.from([0x5b, 0x22, 0x61, 0xff, 0x22, 0x5d]))).toEqual(['bad_utf8@3']);
    expect(read('['.repeat(513))).toEqual(['too_deep@512']);
    expect(read(`"${'x'.repeat(1 << 20)}"`)).toEqual(['too_large@1048576']);
    expect(read('')).toEqual(['empty@0']);
    expect(read(' \n', 'lines')).toEqual(['empty@0']);
  });

  it('accepts 20,000 distinct keys and detects one duplicate among them', () => {
    const keys = Array.from({ length: 20_000 }, (_, index) => `"k${index}":${index}`);
    expect(pieces(`{${keys.join()}}`)[0]?.fault).toBeUndefined();
    expect(pieces(`{${[...keys, '"k777":0'].join()}}`)[0]?.fault?.reason).toBe('duplicate_key');
  });
});

describe('document splitting on random input', () => {
  it('the JSON splitter accepts all output of JSON.stringify and nothing that JSON.parse rejects', () => {
    fc.assert(
      fc.property(fc.jsonValue(), fc.nat(), fc.string({ maxLength: 2 }), (value, at, noise) => {
        const text = JSON.stringify(value);
        expect(read(text)).toEqual([text]);
        const cutAt = at % (text.length + 1);
        const broken = Buffer.from(text.slice(0, cutAt) + noise + text.slice(cutAt)).toString('utf8');
        const taken = pieces(broken, 'lines').filter(({ fault }) => !fault);
        const refused = pieces(broken, 'lines').filter(
          ({ fault }) => fault && fault.reason !== 'duplicate_key' && fault.reason !== 'empty',
        );
        const bytes = Buffer.from(broken);
        for (const { from, to } of taken) JSON.parse(bytes.toString('utf8', from, to));
        for (const { from, to } of refused) {
          expect(() => JSON.parse(bytes.toString('utf8', from, to))).toThrow();
        }
      }),
      { numRuns: 500 },
    );
  });

  it('assigns every non-whitespace byte to exactly one document or invalid fragment', () => {
    const line = fc.constantFrom('{"a":1}', '{', '[1,2]', '"x"', '1 2', '{"a":1,"a":2}', '', ' ', '\u00e9');
    fc.assert(
      fc.property(fc.array(line), fc.constantFrom<DocumentFormat>('json', 'lines'), (lines, format) => {
        const content = Buffer.from(lines.join('\n'));
        let at = 0;
        for (const { from, to } of pieces(content, format)) {
          expect(content.toString('utf8', at, from).trim()).toBe('');
          at = to;
        }
        expect(content.toString('utf8', at).trim()).toBe('');
      }),
    );
  });
});

it.each([
  ['{"id":1}\nteste\n{"id":2}\n{"id":3}\n', [true, false, true, true]],
  ['a\nb\n{"id":\n{"id":1}', [false, false, false, true]],
  ['\ufeff{"id":1}\n{"id":2}', [true, true]],
  ['{\n  "id": 1\n}\n{\n  "id": 2\n}\n', [true, true]],
  ['{"itens": [\n  {"id":1}\n]', [false]],
  ['[\n{"id":1},\n{"id":2}\n', [false]],
])('the valid records of the Kafka Connect file %j are %j', (content, valid) => {
  expect(pieces(content, 'connect').map(({ fault }) => !fault)).toEqual(valid);
});
