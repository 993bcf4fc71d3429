/** DuckDB's conversions between types, whether written as a cast or implied. */
import { balances, type Construct, type Context, moments } from './construct.ts';
import {
  doubleToDecimal,
  doubleToFloat,
  doubleToText,
  exactThroughText,
  exactToDouble,
  wholeToExact,
} from './floats.ts';
import {
  as,
  bind,
  guard,
  isDecimal,
  isExact,
  isFloat,
  isInteger,
  isNumber,
  isTime,
  matches,
  nullType,
  precision,
  refuse,
  scale,
  timestamptz,
  typeName,
  type Value,
} from './value.ts';
import { instant, wallClock } from './zones.ts';

type Conversion = Context & { readonly to: string; readonly isTry: boolean };

type CastEntry = Construct & {
  readonly applies: (from: string, to: string) => boolean;
  readonly print: (conversion: Conversion, value: Value) => string;
};

const plain = ({ to, isTry }: Conversion, sql: string): string => `${isTry ? 'TRY_' : ''}${as(sql, to)}`;

/**
 * Parses the texts that match `usual`. DuckDB reads many more spellings, so any other text fires a guard, unless this is
 * a TRY_CAST and the text matches `invalid`.
 */
const parse = (
  { to, isTry }: Conversion,
  { sql }: Value,
  { usual, invalid, read }: { usual: string; invalid: string; read: (text: string) => string },
): string =>
  bind([sql], (text) => {
    const isUnknown = isTry ? `NOT ${matches(text, invalid)}` : `${text} IS NOT NULL`;
    return `CASE WHEN ${matches(text, usual)} THEN ${read(text)} WHEN ${isUnknown} THEN ${guard(`read one of the texts as ${to}`)} END`;
  });

const datePattern = '(?!0000)[0-9]{4}-[0-9]{2}-[0-9]{2}';
const clockPattern = '[T ]([01][0-9]|2[0-3]):[0-5][0-9]';
const secondsPattern = ':[0-5][0-9]([.][0-9]{1,9})?';
const offsetPattern = '(Z|[+-](0[0-9]|1[0-3])(:[0-5][0-9])?)';

const readTime = (conversion: Conversion, text: string): string => {
  if (conversion.to === 'DATE') return plain(conversion, `substr(${text}, 1, 10)`);

  // DuckDB drops the digits after the microseconds, and Trino would round them.
  const written = `replace(regexp_extract(${text}, '^.{10}(.[0-9:.]{5,15})?'), 'T', ' ')`;
  const wall = plain({ ...conversion, to: 'TIMESTAMP' }, written);
  if (conversion.to === 'TIMESTAMP') return wall;

  const zone = `regexp_extract(substr(${text}, 11), '${offsetPattern}$')`;
  return bind([wall, zone], (time, offset) => {
    const atOffset = `at_timezone(with_timezone(${time}, IF(${offset} = 'Z', 'UTC', rpad(${offset}, 6, ':00'))), 'UTC')`;
    return `IF(${offset} IS NULL, ${instant(conversion, time)}, ${atOffset})`;
  });
};

/** DuckDB accepts NaN and trailing commas, which Trino rejects. It rejects half a surrogate pair, which Trino accepts. */
const readJson = ({ isTry }: Conversion, { sql }: Value): string =>
  bind([sql], (text) => {
    const unusual = guard('read one of the texts as JSON');
    const withoutPairs = String.raw`regexp_replace(${text}, '(?i)\\\\|\\ud[89ab]..\\ud[c-f]')`;
    const hasHalfPair = String.raw`strpos(${text}, '\u') > 0 AND regexp_like(${withoutPairs}, '(?i)\\ud[89a-f]')`;
    const mayBeValid = String.raw`regexp_like(${text}, '(?i)(\A|[:,\[])\s*-?(nan|inf)|,\s*[\]}]|[0-9]{999}') OR length(regexp_replace(${text}, '[^\[{]+')) > 999`;
    const isValid = `transform(ARRAY[${text}], j -> try(json_parse(j)) IS NOT NULL)[1]`;
    return `CASE WHEN ${hasHalfPair} THEN ${unusual} WHEN ${isValid} THEN ${text}
      WHEN ${isTry ? mayBeValid : `${text} IS NOT NULL`} THEN ${unusual} END`;
  });

export const casts: readonly CastEntry[] = [
  {
    name: 'casts between exact numbers',
    applies: (from, to) => (isExact(from) && isExact(to)) || (from === 'BOOLEAN' && isNumber(to)),
    print: (conversion, { sql }) => plain(conversion, sql),
    examples: [
      ['a::INT + b::INT', '(2.5, true), (-2.5, false)', 4, -3],
      ['TRY_CAST(a AS DECIMAL(3,2))', '(1.005), (12)', '1.01', null],
      ['sum(a)::DECIMAL(20,8)', balances, '98765433110.10000000'],
    ],
  },
  {
    name: 'casts to DOUBLE',
    applies: (from, to) => isNumber(from) && to === 'DOUBLE',
    print: (_, value) => (isExact(value.type) ? exactToDouble(value) : as(value.sql, 'DOUBLE')),
    examples: [
      ['a::DOUBLE', '(0.1::DECIMAL(38,18)), (-1234.5), (0.001)', 0.1, -1234.5, 0.001],
      ['a::DOUBLE', '(9007199254740993.01::DECIMAL(38,2))', 9007199254740994],
      ['sum(a)::DOUBLE', balances, 98765433110.1],
    ],
  },
  {
    name: 'casts to FLOAT',
    applies: (from, to) => to === 'FLOAT' && isNumber(from),
    print: (_, { sql, type }) => {
      if (isInteger(type) && type !== 'HUGEINT') return as(sql, 'FLOAT');

      return isFloat(type) ? doubleToFloat(sql) : exactThroughText(sql, 'FLOAT');
    },
    examples: [
      ['a::FLOAT::DOUBLE', '(0.1)', 0.10000000149011612],
      ['a::FLOAT::DOUBLE', '(1.00000005960464478)', 1.0000001192092896],
      ['b::FLOAT::DOUBLE', balances, 0.00045513000804930925, 0.13651233911514282],
    ],
  },
  {
    name: 'casts of doubles to integers',
    applies: (from, to) => isFloat(from) && isInteger(to),
    print: (conversion, { sql }) => {
      const halfToEven = bind(
        [as(sql, 'DOUBLE')],
        (x) => `IF(abs(${x} - truncate(${x})) = 5e-1, 2 * round(${x} / 2), round(${x}))`,
      );
      return plain(conversion, wholeToExact(halfToEven, conversion.to).sql);
    },
    examples: [
      ['a::INT', '(2.5::DOUBLE), (3.5), (-0.6)', 2, 4, -1],
      ['(a / c)::BIGINT', balances, 32921810703, 21],
    ],
  },
  {
    name: 'casts of doubles to decimals',
    applies: (from, to) => from === 'DOUBLE' && isDecimal(to),
    print: (conversion, { sql }) => doubleToDecimal(conversion, sql, conversion.to),
    examples: [
      ['a::DECIMAL(9,2)', '(1.005::DOUBLE), (-0.125)', '1.00', '-0.13'],
      ['a::DECIMAL(38,0)', '(1e23)', '99999999999999991611392'],
      ['(a / c)::DECIMAL(20,8)', balances, '32921810703.18333440', '20.84479167'],
    ],
  },
  {
    name: 'casts to BOOLEAN',
    applies: (from, to) => (isInteger(from) || from === 'VARCHAR') && to === 'BOOLEAN',
    print: (conversion, value) => {
      if (isInteger(value.type)) return `(${value.sql} <> 0)`;

      const read = (text: string): string => `lower(substr(${text}, 1, 1)) IN ('t', 'y', '1')`;
      return parse(conversion, value, {
        usual: '(?=[ -z]+\\z)(?i:true|false|yes|no|[tfyn01])',
        invalid: '(?s).*',
        read,
      });
    },
    examples: [['a::BOOLEAN AND b::BOOLEAN', "(2, 'Yes'), (1, 'f')", true, false]],
  },
  {
    name: 'casts between dates and timestamps',
    applies: (from, to) => isTime(from) && isTime(to),
    print: (conversion, value) => {
      if (conversion.to === timestamptz) return instant(conversion, wallClock(conversion, value));
      // Trino skips files for a direct cast of a column.
      return as(conversion.zone === 'UTC' ? value.sql : wallClock(conversion, value), conversion.to);
    },
    examples: [
      ['a::DATE::TIMESTAMP', "(TIMESTAMP '1969-12-31 23:59:59.999')", '1969-12-31T00:00:00'],
      ['a::DATE', moments, '2026-12-30'],
    ],
  },
  {
    name: 'casts to text',
    applies: (from, to) =>
      to === 'VARCHAR' &&
      (isExact(from) || ['BOOLEAN', 'DATE', 'TIMESTAMP', 'DOUBLE', 'UUID', 'JSON'].includes(from)),
    print: (_, { sql, type }) => {
      const text = as(sql, 'VARCHAR');
      if (type === 'DOUBLE') return doubleToText(sql);
      if (type === 'TIMESTAMP') return `regexp_replace(${text}, '[.]?0+$')`;
      return isDecimal(type) && precision(type) === scale(type) ? `replace(${text}, '0.', '.')` : text;
    },
    examples: [
      ['a::VARCHAR', '(100::DOUBLE), (0.1), (12345678.9)', '100.0', '0.1', '12345678.9'],
      [
        "a || ' ' || b || ' ' || c",
        "(0.5::DECIMAL(2,2), TIMESTAMP '2024-01-02 10:00', true)",
        '.50 2024-01-02 10:00:00 true',
      ],
      ["sum(a) || ' ' || sum(b)::DOUBLE", balances, '98765433110.10 0.13696747'],
    ],
  },
  {
    name: 'casts of text to numbers',
    applies: (from, to) => from === 'VARCHAR' && (isExact(to) || to === 'DOUBLE'),
    print: (conversion, value) => {
      const { to } = conversion;
      const fraction = isInteger(to) ? '([.][0-9]{1,15})?' : '([.][0-9]+)?';
      const exponent = to === 'DOUBLE' ? '([eE][+-]?[0-9]{1,2})?' : '';
      return parse(conversion, value, {
        usual: ` *[+-]?[0-9]{1,37}${fraction}${exponent} *`,
        invalid: '(?is)(?!.*(inf|nan))(\\s*|-|[^0-9]*[a-df-z][^0-9]*|.*[,/$%:].*)',
        read: (text) => plain(conversion, isInteger(to) ? as(`trim(${text})`, 'HUGEINT') : `trim(${text})`),
      });
    },
    examples: [
      ['TRY_CAST(a AS INT)', "(' 007 '), ('2.5'), ('1,5'), ('')", 7, 3, null, null],
      ['a::DECIMAL(9,2) + b::DOUBLE', "('1.245', '1e2')", 101.25],
      ['a::DECIMAL(38,8)', "('98765432109.55'), ('0.00045513')", '98765432109.55000000', '0.00045513'],
    ],
  },
  {
    name: 'casts of text to dates and timestamps',
    applies: (from, to) => from === 'VARCHAR' && isTime(to),
    print: (conversion, value) => {
      const offset = conversion.to === 'TIMESTAMP' ? 'Z' : offsetPattern;
      return parse(conversion, value, {
        usual: `${datePattern}(${clockPattern}(${secondsPattern}${offset}?)?)?`,
        invalid: '(?is)(?!.*(inf|epoch))[^0-9]*',
        read: (text) => readTime(conversion, text),
      });
    },
    examples: [
      [
        'a::TIMESTAMPTZ',
        "('2024-03-01T10:00:00.1230009-04'), ('2024-03-01')",
        '2024-03-01T14:00:00.123Z',
        '2024-03-01T03:00:00Z',
      ],
      ['TRY_CAST(a AS DATE)', "('2024-02-29 23:00:00'), ('2023-02-29'), ('n/a')", '2024-02-29', null, null],
    ],
  },
  {
    name: 'casts to JSON',
    applies: (from, to) => from === 'VARCHAR' && to === 'JSON',
    print: readJson,
    examples: [
      [
        'TRY_CAST(a AS JSON)',
        `('{"b": 1.10, "a": 2}'), ('{"a": 1} x'), ('')`,
        '{"b": 1.10, "a": 2}',
        null,
        null,
      ],
    ],
  },
];

/** Prints a value converted to a type, as DuckDB converts it. @throws Untranslatable */
export const cast = (context: Context, value: Value, to: string, isTry = false): string => {
  if (value.type === to) return value.sql;
  if (value.type === nullType) return `CAST(NULL AS ${typeName(to)})`;

  const entry =
    casts.find(({ applies }) => applies(value.type, to)) ?? refuse(`a cast of ${value.type} to ${to}`);
  context.use(entry);
  return entry.print({ ...context, to, isTry }, value);
};
