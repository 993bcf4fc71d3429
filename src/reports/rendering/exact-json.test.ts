// @module-tag slow
import fc from 'fast-check';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { maskSql, openMasking, suspectSql } from '../../platform/duckdb/mask-sql.ts';
import { allRows, type DuckSession, openDuckDb, quoteText } from '../../platform/duckdb/session.ts';
import { maskText } from '../../shared/mask.ts';
import { exactJson, preparedJson, registerExactJson, unmarkedJson, unmarkedText } from './exact-json.ts';

let session: DuckSession;
const marker = 'markermarker:';

beforeAll(async () => {
  session = await openDuckDb();
  registerExactJson(session.connection, { masked: true, marker });
});
afterAll(() => session.close());

/** Fragments that the masking rules react to, for random concatenation. */
const piece = fc.oneof(
  fc.constantFrom(
    '+55',
    '11',
    '91234-5678',
    '1234-5678',
    '(11)',
    '912345678',
    '@',
    '.',
    '-',
    '_',
    ' ',
    '\n',
    '\t',
  ),
  fc.constantFrom('\u00a0', '\ufeff', 'é', '😀', '"', '\\', ':', ',', '[', ']', '{', '}', 'n', 'u0031'),
  fc.constantFrom(
    '123.456.789-09',
    '12345678909',
    'joao.silva@example.com',
    'a@b.c',
    '529982247-25',
    '529 982 247 25',
    '11 98765-4321',
    '"telefone":"3333 4444"',
    '5511912345678',
    '0000000000',
  ),
  fc.string({ unit: 'grapheme', maxLength: 3 }),
  fc.stringMatching(/^\d{1,13}$/),
);
const text = fc
  .array(piece, { maxLength: 8 })
  .map((pieces) => pieces.join(''))
  .filter((found) => !found.includes('\0') && found.isWellFormed());

const column = async (expression: string, texts: readonly string[]): Promise<unknown[]> => {
  const values = texts.map((value, at) => `(${at}, ${quoteText(value)})`).join(', ');
  const rows = await allRows(
    session.connection,
    `SELECT '|' || (${expression}) AS value FROM (VALUES ${values}) t(n, x) ORDER BY n`,
  );
  // Strip the `|` prefix, which the query added so that the DuckDB client would not drop a leading byte order
  // mark.
  return rows.map((row) => String(row.value).slice(1));
};

describe('masks in SQL', () => {
  it('masking personal data in SQL gives the same text as masking it in TypeScript', async () => {
    await fc.assert(
      fc.asyncProperty(fc.array(text, { minLength: 50, maxLength: 200 }), async (texts) => {
        expect(await column(maskSql('x'), texts)).toEqual(texts.map(maskText));
      }),
      { numRuns: 20 },
    );
  });

  it.each([1, 1_000_000])(
    'masking for %i rows gives each element of a list the same result as TypeScript',
    async (size) => {
      const mask = openMasking(session.connection, size);
      const list = fc.option(fc.array(fc.option(text, { freq: 5 }), { maxLength: 4 }), { freq: 9 });
      const sql = (texts: readonly (string | null)[] | null): string =>
        texts === null
          ? 'NULL'
          : `[${texts.map((one) => (one === null ? 'NULL' : quoteText(`|${one}`))).join(', ')}]::VARCHAR[]`;
      await fc.assert(
        fc.asyncProperty(fc.array(list, { minLength: 50, maxLength: 100 }), async (lists) => {
          const rows = await allRows(
            session.connection,
            `SELECT list_transform(x, lambda y: ${mask('y')}) AS value FROM (VALUES ${lists.map((found, at) => `(${at}, ${sql(found)})`).join(', ')}) t(n, x) ORDER BY n`,
          );
          const masked = lists.map(
            (texts) => texts?.map((one) => (one === null ? null : maskText(`|${one}`))) ?? null,
          );
          expect(rows.map(({ value }) => value)).toEqual(masked);
        }),
        { numRuns: 10 },
      );
    },
  );

  it('the SQL check for personal data flags every row with a value that needs masking, in any text or list column', async () => {
    const row = fc.record({
      one: fc.option(text, { freq: 4 }),
      other: fc.option(text, { freq: 4 }),
      list: fc.option(fc.array(text, { maxLength: 3 }), { freq: 4 }),
    });
    const literal = (value: string | null): string => (value === null ? 'NULL' : quoteText(value));
    const suspect = suspectSql({ texts: ['one', 'other'], lists: ['list'] });
    await fc.assert(
      fc.asyncProperty(fc.array(row, { minLength: 50, maxLength: 200 }), async (rows) => {
        const values = rows.map(
          ({ one, other, list }, at) =>
            `(${at}, ${literal(one)}, ${literal(other)}, ${list === null ? 'NULL' : `[${list.map(quoteText).join(', ')}]`}::VARCHAR[])`,
        );
        const found = await allRows(
          session.connection,
          `SELECT ${suspect} AS suspect FROM (VALUES ${values.join(', ')}) t(n, one, other, list) ORDER BY n`,
        );
        for (const [at, { one, other, list }] of rows.entries()) {
          const texts = [one, other, ...(list ?? [])].filter((each) => each !== null);
          if (texts.some((each) => maskText(each) !== each)) expect(found[at]).toEqual({ suspect: true });
        }
      }),
      { numRuns: 10 },
    );
    expect(suspectSql({ texts: [], lists: [] })).toBe('false');
  });

  const number = fc.oneof(
    fc.stringMatching(/^(0|[1-9]\d{0,37})$/),
    fc.stringMatching(/^-?(0|[1-9]\d{0,20})\.\d{1,17}$/),
    fc.stringMatching(/^-?[1-9]\d?(\.\d{1,3})?[eE][+-]?[1-9]\d?$/),
    fc.constantFrom(
      '12345678901',
      '12345678901.5',
      '5511.98765432',
      '-55.1198765432',
      '55119876.5432',
      '-0',
      '1.50',
      '0.0000001',
      '12345678901234567890123456789012345678',
    ),
  );
  const json = fc.letrec<{ value: string }>((tie) => ({
    value: fc.oneof(
      { maxDepth: 3 },
      text.map((found) => JSON.stringify(found)),
      number,
      fc.constantFrom('null', 'true', 'false', '[]', '{}'),
      fc.array(tie('value'), { maxLength: 3 }).map((items) => `[${items.join(',')}]`),
      fc
        .uniqueArray(fc.tuple(text, tie('value')), { maxLength: 3, selector: ([key]) => maskText(key) })
        .map((members) => `{${members.map(([key, value]) => `${JSON.stringify(key)}:${value}`).join(',')}}`),
    ),
  })).value;

  it('changes only the masked values in JSON, and keeps all digits of its numbers', async () => {
    await fc.assert(
      fc.asyncProperty(fc.array(json, { minLength: 30, maxLength: 100 }), async (documents) => {
        const whole = await column(unmarkedJson(preparedJson('x', true), marker), documents);
        // The expected text comes from masking each JSON token in TypeScript, then turning the numbers that
        // were protected as strings back into numbers.
        const expected = documents.map((found) =>
          exactJson(found, { masked: true, marker: 'M' }).replaceAll(/"M([0-9.eE+-]+)"/g, '$1'),
        );
        expect(whole).toEqual(expected);
      }),
      { numRuns: 20 },
    );
  });

  it('keeps all digits of numbers extracted from a JSON document', async () => {
    const digits = await fc.sample(number, 200);
    const documents = digits.map((found) => `{"a":{"b":[${found}],"c":${found}},"texto":"x"}`);
    const prepared = `CAST(${preparedJson('x', false)} AS JSON)`;
    const inList = unmarkedText(`json_extract_string(${prepared}, '/a/b')`, marker);
    const alone = unmarkedText(`json_extract_string(${prepared}, '/a/c')`, marker);
    const unmasked = await openDuckDb();
    try {
      registerExactJson(unmasked.connection, { masked: false, marker });
      const rows = await allRows(
        unmasked.connection,
        `SELECT ${inList} AS list, ${alone} AS alone FROM (VALUES ${documents.map((found, at) => `(${at}, ${quoteText(found)})`).join(', ')}) t(n, x) ORDER BY n`,
      );
      expect(rows.map(({ list, alone }) => [list, alone])).toEqual(
        digits.map((found) => [`[${found}]`, found]),
      );
    } finally {
      await unmasked.close();
    }
  });
});
