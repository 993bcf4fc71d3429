// @module-tag slow
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { duckDbRows } from '../../../../test/services/suites/translation-oracle.ts';
import { connectDecimalMacro } from '../../../consolidate/domains/connect-decimal.ts';
import { type DuckSession, openDuckDb } from '../../../platform/duckdb/session.ts';
import { constructs } from './constructs/constructs.ts';
import { exampleQuery, exampleZone, resultText } from './examples.ts';
import { type TranslationOptions, translate } from './translate.ts';

let session: DuckSession;
beforeAll(async () => {
  session = await openDuckDb();
  await session.connection.run(connectDecimalMacro);
});
afterAll(() => session.close());

const translated = (sql: string, use?: TranslationOptions['use']) =>
  translate(sql, {
    connection: session.connection,
    zone: exampleZone,
    decimalRule: 'rounding',
    findTable: async () => ({ sql: 'banco.t', fields: [{ name: 'x', type: 'DOUBLE' }] }),
    use,
  });

describe('the translator', () => {
  it.for(constructs)(
    "has examples of $name that use the entry, and expect DuckDB's values",
    async (construct) => {
      for (const example of construct.examples) {
        const [sql, , ...expected] = example;
        const used: string[] = [];
        const { fields } = await translated(exampleQuery(example), ({ name }) => used.push(name));
        const { rows, types } = await duckDbRows(session.connection, exampleQuery(example), exampleZone);

        expect(resultText(rows.flat()), sql).toBe(resultText(expected));
        expect(
          fields.map(({ type }) => type),
          sql,
        ).toEqual(types);
        expect(used, sql).toContain(construct.name);
      }
    },
  );

  it.each([
    ['SELECT ln(x) FROM t', 'ln'],
    ['SELECT random() FROM t', 'random'],
    ['SELECT x.abs() FROM t', 'the call x.abs'],
    ['SELECT string_agg(x) FROM t', 'string_agg without ORDER BY'],
    ['SELECT INTERVAL (x) DAY IS NULL FROM t', 'the type INTERVAL'],
    ["SELECT regexp_matches(x::TEXT, '\\b1') FROM t", 'this regular expression'],
    ['FROM t ASOF JOIN t u USING (x)', 'ASOF JOIN'],
    [
      'WITH r AS (FROM t ORDER BY x) FROM r LIMIT 3',
      "a LIMIT or a window that relies on a subquery's ORDER BY",
    ],
    ['FROM t USING SAMPLE 1', 'SAMPLE'],
    ['FROM t AT (VERSION => 1)', 'AT (time travel)'],
  ])('refuses %s, and names the construct', async (sql, construct) => {
    await expect(translated(sql)).rejects.toThrow(`there is no exact translation for ${construct}`);
  });

  it('prints nested calls in linear size', async () => {
    const nested = (depth: number): string =>
      depth === 0 ? 'x' : `round(nullif(${nested(depth - 1)}, 0), 2)`;
    const size = async (depth: number) => (await translated(`SELECT ${nested(depth)} FROM t`)).sql.length;

    expect(await size(12)).toBeLessThan(2.5 * (await size(6)));
  });
});
