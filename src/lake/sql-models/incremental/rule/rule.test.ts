import fc from 'fast-check';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { times } from '../../../../../test/services/runner/times.ts';
import {
  randomQueries,
  randomSale,
  randomZone,
  rowsSql,
  sourceColumns,
} from '../../../../../test/services/suites/partitioned-queries.ts';
import { allRows, type DuckSession, inTimeZone, openDuckDb } from '../../../../platform/duckdb/session.ts';
import { type PartitionRule, partitionRule } from './rule.ts';

let session: DuckSession;

const definitions = {
  's.v':
    'id VARCHAR, dia DATE, em TIMESTAMPTZ, pago TIMESTAMP, loja INTEGER, moeda VARCHAR, valor INTEGER, doc JSON',
  's.e': 'venda VARCHAR, dia DATE, loja BIGINT, valor INTEGER',
  's.c': 'dia DATE, moeda VARCHAR, taxa INTEGER',
  's.l': 'id INTEGER, uf VARCHAR',
  ...Object.fromEntries(Object.entries(sourceColumns).map(([name, columns]) => [`r.${name}`, columns])),
};

const tables = new Map(
  Object.entries(definitions).map(([table, columns]) => [
    table,
    columns
      .split(', ')
      .map((column) => ({ name: column.split(' ')[0] ?? '', type: column.split(' ')[1] ?? '' })),
  ]),
);

beforeAll(async () => {
  session = await openDuckDb({ threads: 1 });
  await session.connection.run(
    'CREATE SCHEMA s; CREATE SCHEMA r; CREATE SCHEMA changed; CREATE SCHEMA narrowed',
  );
  for (const [table, columns] of Object.entries(definitions)) await run(`CREATE TABLE ${table} (${columns})`);
});
afterAll(() => session.close());

const run = (sql: string) => allRows(session.connection, sql);

const ruleOf = (sql: string, partition = 'dia'): Promise<PartitionRule> =>
  partitionRule(session.connection, { sql, partition, tables });

/** Each table's expressions, or its reason. */
const summaryOf = ({ sources, reason }: PartitionRule): string =>
  reason ??
  [...sources]
    .map(([name, source]) => `${name}: ${source.reason ?? source.feeds.map(({ key }) => key).join(' | ')}`)
    .join('; ')
    .replace(/["()]/g, '');

const daily = (table: string): string => `(SELECT dia, sum(valor) AS n FROM ${table} GROUP BY dia)`;

const provable = {
  [`WITH m AS (SELECT v.dia, v.loja, v.valor * c.taxa AS n FROM s.v LEFT JOIN s.c ON c.dia = v.dia AND c.moeda = v.moeda
    UNION ALL SELECT dia, loja, -valor FROM s.e) SELECT m.dia, uf, sum(n) FROM m LEFT JOIN s.l ON l.id = m.loja GROUP BY ALL`]:
    's.v: dia; s.c: dia; s.e: dia; s.l: joins it without dia',
  [`SELECT dia, a.n, b.n FROM ${daily('s.v')} a LEFT JOIN ${daily('s.e')} b USING (dia)`]:
    's.v: dia; s.e: dia',
  [`SELECT dia, a.n, b.n FROM ${daily('s.v')} a FULL JOIN ${daily('s.e')} b USING (dia)`]:
    's.v: dia; s.e: dia',
  'SELECT pago::date dia FROM s.v GROUP BY 1 HAVING count(*) > 2': 's.v: CASTpago AS DATE',
  'SELECT dia, rank() OVER (PARTITION BY dia ORDER BY sum(valor)) r FROM s.v GROUP BY dia, loja QUALIFY r < 3':
    's.v: dia',
  'SELECT dia, loja, sum(valor) FROM s.v GROUP BY dia, ROLLUP (loja)': 's.v: dia',
  'SELECT v.dia, e.valor FROM s.v LEFT JOIN s.e ON e.venda = v.id': 's.v: dia; s.e: joins it without dia',
  'SELECT v.dia, taxa FROM s.v ASOF LEFT JOIN s.c ON c.moeda = v.moeda AND c.dia <= v.dia':
    's.v: dia; s.c: joins it without dia',
  'SELECT em::DATE AS dia FROM (SELECT * REPLACE (pago AS em) FROM s.v)': 's.v: CASTpago AS DATE',
  'SELECT x.dia FROM s.e AS x (dia, outro)': 's.e: venda',
  'SELECT S.V.Dia FROM s.v JOIN s.e USING (dia) JOIN s.c ON c.dia = e.dia': 's.v: dia; s.e: dia; s.c: dia',
  'SELECT v.loja AS dia FROM s.v JOIN s.e USING (loja)': 's.v: loja; s.e: TRY_CASTloja AS INTEGER',
  'SELECT dia FROM s.e UNION ALL SELECT pago FROM s.v': 's.e: CASTdia AS TIMESTAMP; s.v: pago',
  "SELECT dia FROM s.v UNION ALL SELECT DATE '2024-01-01' FROM s.e":
    "s.v: dia; s.e: CAST'2024-01-01' AS DATE",
  "SELECT dia, year(em), em + INTERVAL 1 DAY, strftime(em, '%H'), timezone('UTC', pago), timezone('UTC', dia) FROM s.v":
    's.v: dia',
  "SELECT doc -> 'a' ->> 'b' AS dia FROM s.v": "s.v: ->>json_extractdoc, 'a', 'b'",
  'SELECT doc.a.dia FROM s.v': 's.v: doc.a.dia',
  "SELECT dia, u FROM s.v, unnest(string_split(id, ',')) AS t (u)": 's.v: dia',
  // '01' equals 1, so equal values of these types are not the same partition.
  'SELECT v.id AS dia FROM s.v JOIN s.e ON e.loja = v.id': 's.v: id; s.e: joins it without dia',
};

const unprovable = {
  'SELECT dia, sum(sum(valor)) OVER (ORDER BY dia) FROM s.v GROUP BY 1':
    'has a window function without PARTITION BY dia',
  'SELECT em::DATE AS dia FROM s.v QUALIFY row_number() OVER (PARTITION BY dia) = 1':
    'has a window function without PARTITION BY dia',
  'SELECT dia, sum(valor) / (SELECT sum(valor) FROM s.v) FROM s.v GROUP BY 1':
    'has a subquery in an expression',
  'SELECT e.dia FROM s.v LEFT JOIN s.e ON e.dia = v.dia': 'takes dia from the optional side of an outer join',
  'SELECT dia FROM (SELECT loja, min(dia) dia FROM s.v GROUP BY 1)': 'does not compute dia from one row',
  'SELECT geomean(valor) AS dia FROM s.v': 'does not compute dia from one row',
  'SELECT dia FROM s.v ORDER BY valor DESC LIMIT 10': 'has LIMIT',
  'SELECT DISTINCT ON (loja) dia FROM s.v ORDER BY valor': 'has DISTINCT ON without dia',
  'SELECT dia FROM s.v GROUP BY ROLLUP (dia)': 'has a grouping set without dia',
  'SELECT dia FROM s.v WHERE em > current_date - 7': 'reads the clock',
  'SELECT dia, random() FROM s.v': 'calls random, whose value can change between builds',
  'SELECT dia, age(em) FROM s.v': 'reads the clock',
  'SELECT dia, rand() FROM s.v': 'calls rand, which DuckDB does not know',
  'SELECT dia FROM s.v USING SAMPLE 5': 'has a random value',
  'SELECT moeda COLLATE NOCASE AS dia FROM s.v GROUP BY 1': 'has a collation',
  'SELECT v.dia FROM s.v POSITIONAL JOIN s.e': 'has a POSITIONAL join',
  "SELECT unnest({ 'dia': pago }), dia FROM s.v": 'does not show where dia comes from',
  'SELECT dia FROM s.v AT (VERSION => 1)': 'reads a table with AT',
  'SELECT dia FROM s.vista': 'reads s.vista, which is a view or lies outside the lake',
  'WITH RECURSIVE t AS (SELECT dia FROM s.v UNION SELECT dia + 1 FROM t) FROM t': 'has WITH RECURSIVE',
};

it('finds the expression by which each table feeds the partition', async () => {
  for (const [sql, expected] of Object.entries(provable))
    expect.soft(summaryOf(await ruleOf(sql)), sql).toBe(expected);
});

it('says why it cannot prove a query', async () => {
  for (const [sql, reason] of Object.entries(unprovable))
    expect.soft(summaryOf(await ruleOf(sql)), sql).toBe(`its SQL ${reason}`);
});

type PlanNode = { extra_info?: { Table?: string; Filters?: unknown }; children?: PlanNode[] };

const scansOf = ({ extra_info: { Table, Filters } = {}, children = [] }: PlanNode): [string, boolean][] => [
  ...(Table
    ? [
        [`s.${Table.split('.').at(-1)}`, JSON.stringify(Filters ?? '').includes('2024-05-01')] as [
          string,
          boolean,
        ],
      ]
    : []),
  ...children.flatMap(scansOf),
];

it("agrees with DuckDB's optimizer on the tables that a day's filter reaches", async () => {
  const queries = [...Object.keys(provable).slice(0, 8), ...Object.keys(unprovable).slice(0, 9)].filter(
    // The optimizer filters the optional side of an outer join for a day, but could not for null. It leaves a
    // filter on a cast above the scan.
    (sql) => !/FULL JOIN|SELECT e\.dia|geomean|em::DATE|pago::date|ROLLUP \(dia\)/.test(sql),
  );
  await run(
    "SET disabled_optimizers = 'statistics_propagation, empty_result_pullup, join_filter_pushdown, late_materialization, common_subplan'",
  );

  for (const sql of queries) {
    const [row] = await run(`EXPLAIN (FORMAT json) SELECT * FROM (${sql}) WHERE dia = DATE '2024-05-01'`);
    const scans = (JSON.parse(String(row?.['explain_value'])) as PlanNode[]).flatMap(scansOf);
    const { sources } = await ruleOf(sql);

    for (const [table, own] of Map.groupBy(scans, ([name]) => name)) {
      const isKeyed = (sources?.get(table)?.feeds.length ?? 0) > 0;
      expect.soft(isKeyed, `${table} in ${sql}`).toBe(own.every(([, isFiltered]) => isFiltered));
    }
  }
  await run('RESET disabled_optimizers');
});

const sales = fc.array(randomSale, { minLength: 6, maxLength: 12 });

const randomCase = fc.record({
  query: randomQueries(),
  zone: randomZone,
  vendas: sales,
  estornos: sales,
  added: fc.tuple(randomSale, fc.constantFrom('vendas' as const, 'estornos' as const)),
});

it('names every partition that a new row changes, and every row that a partition needs', {
  tags: ['slow'],
  timeout: times(120_000, 1_800_000),
}, async () => {
  await run(`INSERT INTO r.lojas VALUES (1, 7), (2, 7), (3, NULL)`);
  const inSchema = (sql: string, schema: string): string =>
    sql.replaceAll('$lojas', 'r.lojas').replace(/\$(vendas|estornos)/g, `${schema}.$1`);

  const property = fc.asyncProperty(randomCase, async ({ query, zone, added: [row, target], ...rows }) => {
    const { sources, reason } = await ruleOf(inSchema(query.sql, 'r'), 'p');
    const unkeyed = [...(sources ?? [])].filter(([name, source]) => name !== 'r.lojas' && source.reason);
    if (query.isLocal) expect(reason ?? unkeyed).toEqual([]);
    if (!sources || sources.get(`r.${target}`)?.reason) return;

    const feedsOf = (table: string) => sources.get(`r.${table}`)?.feeds ?? [];
    const fed = feedsOf(target).map(
      ({ key, filters }) =>
        `SELECT ${key} FROM (${rowsSql(target, [row])}) WHERE ${['true', ...filters].join(' AND ')}`,
    );
    const isAffected = (value: string): string =>
      `EXISTS (FROM (${['SELECT NULL WHERE false', ...fed].join(' UNION ALL ')}) AS f (fed) WHERE fed IS NOT DISTINCT FROM ${value})`;

    await inTimeZone(session.connection, zone, async () => {
      for (const table of ['vendas', 'estornos'] as const) {
        const needed = feedsOf(table).map(({ key, filters }) => [isAffected(key), ...filters].join(' AND '));
        await run(`CREATE OR REPLACE TABLE r.${table} AS ${rowsSql(table, rows[table])};
          CREATE OR REPLACE TABLE changed.${table} AS ${rowsSql(table, table === target ? [...rows[table], row] : rows[table])};
          CREATE OR REPLACE TABLE narrowed.${table} AS FROM changed.${table} WHERE ${needed.join(' OR ') || 'true'}`);
      }

      for (const schema of ['r', 'changed', 'narrowed'])
        await run(`CREATE OR REPLACE TABLE ${schema}.result AS ${inSchema(query.sql, schema)}`);
      const refreshed = `FROM r.result WHERE NOT ${isAffected('p')} UNION ALL FROM narrowed.result WHERE ${isAffected('p')}`;
      expect(await run(`FROM (${refreshed}) ORDER BY ALL`)).toEqual(
        await run('FROM changed.result ORDER BY ALL'),
      );
    });
  });
  await fc.assert(property, {
    numRuns: times(100, 5_000),
    endOnFailure: true,
  });
});
