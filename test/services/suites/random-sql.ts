/** Seeded random SQL in DuckDB's dialect, over a table of awkward values. It shares nothing with the translator. */
import fc from 'fast-check';

const days = [
  '2018-11-03',
  '2018-11-04',
  '2018-11-05',
  '2018-02-17',
  '2018-02-18',
  '2024-01-31',
  '2024-02-29',
  '2023-01-01',
  '1969-12-31',
];
const times = [
  '2018-02-17 23:30:00',
  '2018-02-18 01:30:10',
  '2018-02-18 02:30:10',
  '2018-11-04 00:30:00',
  '2018-11-04 02:59:59.999999',
  '2018-11-04 03:00:00',
  '2018-11-03 03:30:00',
  '2018-11-05 02:10:00',
  '2024-01-31 23:59:59.999999',
  '1969-12-31 23:59:59.5',
  '2024-03-10 07:00:00',
];
const instants = times.map((time) => `${time}Z`);

/** Each column's type and values. All columns also hold nulls. */
const columns: Record<string, [type: string, values: (string | number)[]]> = {
  a: ['INT', [0, 1, 2, 3, -1, -7, 15, 100]],
  b: ['INT', [0, 1, 2, 5, -2]],
  big: ['BIGINT', ['9007199254740993', '9223372036854775807', '-9007199254740995', 2147483647, 0, 25]],
  m: ['DECIMAL(12,2)', [0, 0.5, 1.5, 2.5, -2.5, -0.05, 1.25, 100.1, 99999.95, 1.28]],
  l: [
    'DECIMAL(38,10)',
    [
      '12345678901234567890123.0123456789',
      '-900719925.4740993001',
      '0.0000000005',
      '1.005',
      '-77777777777777777.5',
      '0',
    ],
  ],
  x: ['DOUBLE', [0, 0.5, 1.5, 2.5, -2.5, 1.005, 2.675, -0.125, 0.49999999999999994, 123456.789]],
  y: ['DOUBLE', ['NaN', 'inf', '-inf', '-0', 0, 1, 2.5, 1e300, 4503599627370497]],
  r: ['FLOAT', ['NaN', 0.1, 2.5, -1, 0]],
  f: ['BOOLEAN', ['true', 'false']],
  s: [
    'VARCHAR',
    [
      '',
      ' ',
      'São Paulo',
      'AÇÃO',
      'straße',
      'İı',
      ' a\t',
      '\u00a0b ',
      'a_b%',
      "d''água",
      '1.2-3',
      '😀é',
      'e\u0301',
      'a\nb\n',
      'ΟΔΟΣ',
      'a\\',
    ],
  ],
  n: ['VARCHAR', ['1', '-2.5', ' 007 ', '1.005', '+3', '0.45', '-0.5']],
  iso: ['VARCHAR', [...days.slice(0, 3), ...times.slice(0, 5), '2024-03-01T23:30:00.1234567Z']],
  j: [
    'VARCHAR',
    [
      '{"n": 1.10, "s": "é\\n", "o": {"k": [1, "b"]}}',
      '{"n": -0, "s": null}',
      '{"n": 1e2, "s": true, "s": 1}',
      '[1]',
      '{"n": "2.5", "o": 3}',
      'null',
    ],
  ],
  d: ['DATE', days],
  e: ['DATE', days],
  w: ['TIMESTAMP', times],
  z: ['TIMESTAMPTZ', instants],
  z2: ['TIMESTAMPTZ', instants],
};

/** A query for the rows of the table that the random SQL reads as `probe.t`. */
export const awkwardRows = (seed: number): string => {
  const cells = Object.values(columns).map(([type, values]) =>
    fc.constantFrom(...['NULL', ...values.map((value) => `'${value}'`)].map((sql) => `${sql}::${type}`)),
  );
  const rows = fc.sample(fc.tuple(...cells), { seed, numRuns: 120, unbiased: true });
  return `FROM (VALUES ${rows.map((row, id) => `(${id}, ${row.join(', ')})`).join(', ')}) v (id, ${Object.keys(columns).join(', ')})`;
};

const words = (text: string): string[] => text.split(' ');

/** What each `<symbol>` may become without nesting. */
const leaves: Record<string, string[]> = {
  int: words('a a b b big 0 2 (-3)'),
  small: words('a b 1 2 0 (-1)'),
  exact: words('a b big m m l 1.15 0.5 100'),
  num: words('a big m l x x y y r 2.5 1e0 0'),
  text: ['s', 's', 's', 'n', "'a'", "'ã'", "''"],
  bool: ['f', '(a > 1)', '(y > 1)'],
  date: ['d', 'e', "DATE '2018-11-04'"],
  time: words('d w z z z2'),
  cmp: [...words('= <> < <= > >='), 'IS DISTINCT FROM'],
  unit: words('year quarter month week day day hour minute second'),
  part: words('year quarter month week day hour minute second dow isodow doy isoyear'),
  regex: ["'\\d+'", "'^\\w+$'", "'[^a-z\\s]'", "'(a|ã).'", "'\\s*$'", "'b$'", "'\\W'"],
  key: words('a b f y s d m'),
  order: ['', 'DESC', 'NULLS FIRST', 'DESC NULLS FIRST'],
  join: ['JOIN', 'LEFT JOIN', 'RIGHT JOIN', 'FULL JOIN'],
  frame: [
    '',
    'ROWS 2 PRECEDING',
    'ROWS BETWEEN 3 PRECEDING AND 1 PRECEDING',
    'ROWS BETWEEN CURRENT ROW AND UNBOUNDED FOLLOWING',
  ],
  setop: ['UNION', 'UNION ALL', 'EXCEPT', 'EXCEPT ALL', 'INTERSECT'],
  any: words('<int> <exact> <num> <num> <text> <bool> <date> <time>'),
  filter: ['', '', 'FILTER (WHERE <bool>)'],
  // Sums of doubles depend on the order of the rows, so these add only halves.
  agg: [
    'count(*)',
    'count(<any>)',
    'sum(<exact>)',
    'sum(a / 2)',
    'avg(m)',
    'avg(a)',
    'min(<any>)',
    'max(<any>)',
    'max(y)',
    'bool_or(<bool>)',
    'count_if(<bool>)',
    'arg_max(<any>, id)',
    'median(m)',
    'median(x)',
    'quantile_cont(m, 0.3)',
    'quantile_cont(x, 0.9)',
    'quantile_cont(m::DECIMAL(38,2), 0.3)',
    'median(m::DECIMAL(38,2))',
    'quantile_disc(<exact>, 0.3)',
  ],
  query: [
    'SELECT <any> AS k, <agg> <filter> AS v, <agg> AS u FROM probe.t GROUP BY ALL',
    'SELECT <key> AS k, <agg> AS v, count(DISTINCT <any>) AS a FROM probe.t WHERE <bool> GROUP BY k HAVING a > 1',
    "SELECT <any> AS k, string_agg(<text>, '-' ORDER BY id), last(<any> ORDER BY <any> <order>, id) FROM probe.t GROUP BY 1",
    'SELECT a % 2, f, grouping(f), <agg> FROM probe.t GROUP BY CUBE (a % 2, f)',
    'SELECT <agg> <filter>, <agg> FROM probe.t WHERE <bool> AND <bool>',
    'SELECT id FROM probe.t WHERE <bool> OR NOT <bool>',
    'SELECT id FROM probe.t WHERE NOT <bool>',
    'SELECT id, <agg> <filter> OVER (PARTITION BY <key> ORDER BY id <frame>) FROM probe.t',
    'SELECT id, rank() OVER (ORDER BY <any> <order>), lag(<num>, 2, 0) OVER (ORDER BY id), sum(m) OVER (ORDER BY a <order> RANGE 2 PRECEDING) FROM probe.t',
    'SELECT id, <any> AS v FROM probe.t QUALIFY row_number() OVER (PARTITION BY <key> ORDER BY v <order>, id) = 1',
    'SELECT id, <int> AS a FROM probe.t ORDER BY -a, <any> <order>, id LIMIT 20 OFFSET 3',
    'SELECT DISTINCT ON (<key>) id FROM probe.t ORDER BY <any> <order>, id',
    'WITH p AS (SELECT id, <num> AS k FROM probe.t WHERE id < 30) FROM p <join> (SELECT <num> AS k, s FROM probe.t WHERE id > 90) q USING (k)',
    'SELECT p.id, q.id FROM (SELECT id, <time> AS k FROM probe.t WHERE id < 20) p <join> probe.t q ON k <cmp> q.z AND q.a = 1',
    'SELECT <num> FROM probe.t <setop> SELECT <num> FROM probe.t WHERE <bool>',
    'SELECT id, <num> NOT IN (SELECT <num> FROM probe.t WHERE <bool>) FROM probe.t',
    'SELECT id, (SELECT max(<exact>) FROM probe.t u WHERE u.a = t.b) FROM probe.t WHERE EXISTS (FROM probe.t u WHERE u.d = t.e AND <bool>)',
  ],
};

const choices = (symbol: string): string[] =>
  [
    'coalesce(#, #)',
    'nullif(#, #)',
    'greatest(#, #)',
    'least(#, #, NULL)',
    'CASE WHEN <bool> THEN # ELSE # END',
  ].map((form) => form.replaceAll('#', `<${symbol}>`));

/** The forms that nest. */
const forms: Record<string, string[]> = {
  int: [
    '<int> + <int>',
    '<int> * <int>',
    '<int> // <int>',
    '<int> % <int>',
    '<num>::BIGINT',
    '<bool>::INT',
    'n::INT',
    'TRY_CAST(<exact> AS INT)',
    'sign(<num>)',
    'length(<text>)',
    'strpos(<text>, <text>)',
    '<date> - <date>',
    'extract(<part> FROM <time>)',
    "date_diff('<unit>', <time>, <time>)",
    "date_diff('<unit>', z, z2)",
    'extract(day FROM w - d)',
  ],
  exact: [
    '<int>',
    '<exact> + <exact>',
    '<exact> - <exact>',
    '<exact> * <exact>',
    '<exact> % <exact>',
    'round(<exact>, 1)',
    'round(<exact>, -1)',
    'trunc(<exact>)',
    '<num>::DECIMAL(18,2)',
    '<num>::DECIMAL(38,6)',
    'n::DECIMAL(9,2)',
    "(j ->> 'n')::DECIMAL(18,2)",
    ...choices('exact'),
  ],
  num: [
    '<exact>',
    '<num> + <num>',
    '<num> * <num>',
    '<num> / <num>',
    '<exact> / <exact>',
    '<num> % <num>',
    '-<num>',
    'abs(<num>)',
    'floor(<num>)',
    'ceil(<num>)',
    'round(<num>)',
    'round(<num>, 2)',
    'round(<num>, -1)',
    'sqrt(abs(<num>))',
    '<exact>::DOUBLE',
    'n::DOUBLE',
    'epoch(<time>)',
    'epoch(w - d)',
    ...choices('num'),
  ],
  text: [
    '<text> || <text>',
    'concat(<text>, <exact>, <date>, <bool>)',
    "concat_ws('-', <text>, x, w)",
    'upper(<text>)',
    'lower(<text>)',
    'strip_accents(<text>)',
    'trim(<text>)',
    'rtrim(<text>, <text>)',
    'substr(<text>, <small>)',
    'substr(<text>, abs(<small>), abs(<small>))',
    'left(<text>, <small>)',
    'right(<text>, <small>)',
    "lpad(<text>, <small>, 'xy')",
    'replace(<text>, <text>, <text>)',
    "split_part(<text>, 'a', -1)",
    'md5(<text>)',
    'regexp_extract(<text>, <regex>)',
    "regexp_replace(<text>, <regex>, '#')",
    "regexp_replace(<text>, <regex>, '', 'g')",
    "strftime(<time>, '%Y-%m-%d %H:%M:%S %j %V %a')",
    "j ->> '$.n'",
    "j ->> 's'",
    "j -> 'o' ->> 'k'",
    "j ->> '$.o.k[1]'",
    ...choices('text'),
  ],
  bool: [
    '<num> <cmp> <num>',
    '<num> <cmp> <num>',
    '<exact> <cmp> <exact>',
    '<text> <cmp> <text>',
    '<time> <cmp> <time>',
    "<time> <cmp> '2018-11-04'",
    '<num> BETWEEN <num> AND <num>',
    '<num> NOT IN (1, 2, NULL)',
    '<num> IN (0, 1, 2)',
    '<num> IN (<num>, 2.5)',
    'a = 1 OR a = 2 OR a = NULL',
    'n = <int>',
    'iso = <date>',
    '<bool> AND <bool>',
    'NOT <bool>',
    '<bool> IS NOT TRUE',
    '<any> IS NULL',
    '<text> LIKE <text>',
    "<text> ILIKE '%Ã_%'",
    'ends_with(<text>, <text>)',
    'regexp_matches(<text>, <regex>)',
  ],
  date: [
    '<time>::DATE',
    '<time>::DATE',
    '<date> + <small>',
    'last_day(<time>)',
    'iso::DATE',
    'make_date(year(<time>), month(<date>), 1)',
    ...choices('date'),
  ],
  time: [
    '<date>',
    '<time>::TIMESTAMP',
    '<time>::TIMESTAMPTZ',
    'iso::TIMESTAMPTZ',
    'iso::TIMESTAMP',
    "date_trunc('<unit>', <time>)",
    "date_trunc('<unit>', z)",
    '<time> + INTERVAL (<small>) <unit>',
    "<time> - INTERVAL '1 <unit>'",
    "<time> AT TIME ZONE 'America/Sao_Paulo'",
    "<time> AT TIME ZONE 'America/New_York'",
    ...choices('time'),
  ],
};

/** Yields random expressions (`any`) or queries without end. DuckDB fails on some, for example by an overflow. */
export function* randomSql(start: 'any' | 'query', seed: number): Generator<string, never> {
  const [numbers] = fc.sample(fc.infiniteStream(fc.nat()), { seed, numRuns: 1, unbiased: true });
  const below = (limit: number): number => Number(numbers?.next().value) % limit;

  const expand = (symbol: string, depth: number): string => {
    const nests = symbol in forms && below(depth + 1) === 0 && depth < 3;
    const options = (nests ? forms : leaves)[symbol] ?? [];
    const sql = (options[below(options.length)] ?? '').replace(/<([a-z]+)>/g, (_, inner) =>
      expand(inner, depth + Number(nests)),
    );
    return nests ? `(${sql})` : sql;
  };

  for (;;) yield expand(start, 0);
}
