import { execFileSync, spawnSync } from 'node:child_process';
import { afterAll, beforeAll, expect, it } from 'vitest';
import {
  type Sources,
  sourceMissing,
  startSources,
} from '../../../test/services/builders/source-databases.ts';
import { mysql8Program } from '../../../test/services/servers/mysql.ts';

// Each column type is loaded and followed, from a table and from a view, and compared with what psql or mysql prints.

let t: Sources;
beforeAll(async () => {
  t = await startSources();
});
afterAll(() => t.close());

/** A column's type and value, and the expression by which the client shows it, if not as it is. */
type Case = readonly [type: string, value: string, shown?: string];

const each = (types: string, value: string, shown?: string): Case[] =>
  types.split('|').map((type) => [type, value, shown]);

const text = String.raw`'São "J", \\ 😀 '`;

const postgresCases: Case[] = [
  ...each('smallint|integer|oid|xid|xid8|cid|smallserial|serial|bigserial', "'32767'"),
  ...each('bigint|numeric(30,0)', '-9223372036854775807'),
  ...each('numeric|numeric(14,2)|numeric(60,4)|numeric(5,-2)|real|double precision|reais', '1234.56'),
  ...each('real|double precision', "'NaN'"),
  ...each('real|double precision', "'-Infinity'"),
  ['money', '-1234.56', '@::numeric'],
  ...each('boolean|sinal', 'true'),
  ...each('text|varchar(30)|char(30)|name', text),
  ...each('text|bytea', "''"),
  ['"char"', "'a'"],
  ['bytea', String.raw`'\x00ff5c'`],
  ['uuid', "'ab9d25e0-64e6-469f-9873-8621910ed300'"],
  ...each('date|time|timetz|timestamp|timestamptz|timestamptz(0)', "'2026-03-31 22:30:00.000001'"),
  ['timestamptz', "'2018-02-17 23:30-02'"],
  ['timestamptz', "'1900-01-01'"],
  ['interval', "'1 year 2 days -03:00:01.5'"],
  ...each('json|jsonb', `'{"b": 1.10,  "a": ["ç", null]}'`),
  ['jsonpath', "'$.a[*]'"],
  ['xml', "'<a>b</a>'"],
  ...each('inet|cidr', "'10.0.0.1'"),
  ...each('macaddr|macaddr8', "'08:00:2b:01:02:03'"),
  ...each('bit(3)|varbit', "'101'"),
  ...each('point|tid|par', "'(1,2)'"),
  ...each('line|lseg|box|path|polygon', "'((0,0),(1,1.5))'"),
  ['circle', "'<(0,0),2>'"],
  ...each('tsvector|tsquery|estado', "'pago'"),
  ...each('int4range|int8range|numrange', "'[1,5)'"),
  ...each('int4multirange|int8multirange|nummultirange', "'{[1,5)}'"),
  ...each('daterange|tsrange|tstzrange', "'[2026-03-31 22:30,)'"),
  ...each('datemultirange|tsmultirange|tstzmultirange', "'{[2026-03-31 22:30,)}'"),
  ...each('int[]|text[]', "'{{1,NULL},{2,3}}'"),
  ['timestamptz[]', "'{2026-03-31 22:30}'"],
  ['pg_lsn', "'16/B374D848'"],
  ['pg_snapshot', "'10:20:14'"],
  ['regclass', "'pg_class'"],
  ['int GENERATED ALWAYS AS (id * 2) STORED', 'DEFAULT'],
];

const shapes = [
  'POINT(1 2)',
  'LINESTRING(0 0,1 1)',
  'POLYGON((0 0,1 0,1 1,0 0))',
  'MULTIPOINT((1 2))',
  'MULTILINESTRING((0 0,1 1))',
  'MULTIPOLYGON(((0 0,1 0,1 1,0 0)))',
  'GEOMETRYCOLLECTION(POINT(1 2))',
];

const mysqlCases: Case[] = [
  ...each('boolean|tinyint|smallint|mediumint|int|bigint', '-128'),
  ...each('tinyint unsigned|smallint unsigned|mediumint unsigned|int(8) zerofill', '255'),
  ['int unsigned', '4294967295'],
  ['bigint unsigned', '18446744073709551615'],
  ['bit(1)', '1', '@ + 0'],
  ['bit(64)', '18446744073709551615', '@ + 0'],
  ...each('decimal(14,2)|decimal(65,30)|float|float(7,2)|double|double(12,2)', '-1234.56'),
  ['double', '1e21'],
  ...each('char(30)|varchar(30)|tinytext|text|mediumtext|longtext|varchar(30) COLLATE utf8mb4_bin', text),
  ['varchar(9) CHARACTER SET latin1', "'São'"],
  ...each('text|blob', "''"),
  ...each('binary(16)|varbinary(9)|tinyblob|blob|mediumblob|longblob', "x'00ff5c'"),
  ...each('datetime|datetime(6)|timestamp|timestamp(6)', "'2026-03-31 22:30:00.000001'"),
  ['date', "'1900-01-01'"],
  ['time(3)', "'-30:00:01.5'"],
  ['year', '2026'],
  ['json', `'{"b": 1.10, "a": ["ç", null]}'`],
  ["enum('novo','pago')", "'pago'"],
  ["set('a','b')", "'a,b'"],
  ['geometry', 'POINT(1, 2)', 'ST_AsText(@)'],
  ...shapes.map((shape): Case => [shape.replace(/\(.*/, ''), `ST_GeomFromText('${shape}')`, 'ST_AsText(@)']),
  ['int AS (id * 2)', 'DEFAULT'],
];

const clients = {
  postgres: (sql: string): string =>
    execFileSync('psql', [t.postgres.directUrl, '-XAtq', '-F', '\t', '-P', 'null=NULL', '-c', sql], {
      encoding: 'utf8',
      env: { ...process.env, PGCLIENTENCODING: 'UTF8' },
    }),
  mysql: (sql: string): string => {
    const { hostname, port, username, password } = new URL(t.mysql.url);
    const options = ['--no-defaults', '--default-character-set=utf8mb4', '--binary-as-hex', '-BNr'];
    return execFileSync(
      mysql8Program('mysql'),
      [...options, '-h', hostname, '-P', port, '-u', username, 'loja', '-e', sql],
      {
        encoding: 'utf8',
        env: { MYSQL_PWD: decodeURIComponent(password) },
      },
    );
  },
};

/** What a client printed, as a DuckDB value of the type. The mysql client prints no offset. */
const printedSql = (printed: string, type: string): string => {
  if (printed === 'NULL') return 'NULL';
  if (type === 'BLOB') return `unhex('${printed.slice(2)}')`;
  const offset = type.endsWith('TIME ZONE') && !/:.*[-+]/.test(printed) ? '-03' : '';
  return `CAST('${printed.replaceAll("'", "''")}${offset}' AS ${type})`;
};

it.for([
  ['postgres', postgresCases],
  ['mysql', mysqlCases],
] as const)(
  'load, a proposed pipeline and the client agree on every column type of %s',
  async ([kind, cases], { skip }) => {
    const missing = sourceMissing[kind] ?? (spawnSync('psql', ['-V']).error && 'psql is not installed');
    skip(missing !== undefined, missing);

    if (kind === 'postgres')
      await t.postgres.run(
        "CREATE TYPE estado AS ENUM ('pago'); CREATE TYPE par AS (a int, b int); CREATE DOMAIN reais AS numeric(9,2); CREATE DOMAIN sinal AS boolean",
      );
    await t[kind].run(
      `CREATE TABLE tabela (id int PRIMARY KEY, ${cases.map(([type], at) => `c${at} ${type}`)});
     INSERT INTO tabela VALUES (1, ${cases.map(([, value]) => value)}); INSERT INTO tabela (id) VALUES (2);
     CREATE VIEW visao AS SELECT * FROM tabela`,
    );

    for (const relation of ['tabela', 'visao']) {
      const name = `${kind}${relation}`;
      expect(await t.load(t[kind].url, `erp.${name}`, '--source-table', relation)).toMatchObject({ rows: 2 });
      expect(await t.propose(name, t[kind].url, relation, '--key', 'id')).toContain('wrote');
      expect(await t.pipeline('run', name)).toContain('2 new, 0 restated, 0 removed, 0 quarantined');

      const typesIn = async (table: string) =>
        (await t.rows(`SELECT ${cases.map((_, at) => `typeof(c${at})`)} FROM ${table} LIMIT 1`))
          .flat()
          .map(String);
      const types = await typesIn(`silver.${name}`);
      expect(types.map((type) => type.replace('(38,20)', '(38,9)'))).toEqual(await typesIn(`erp.${name}`));

      const shown = cases.map(([, , sql = '@'], at) => sql.replace('@', `c${at}`));
      for (const id of [1, 2]) {
        const printed = clients[kind](`SELECT ${shown} FROM ${relation} WHERE id = ${id}`)
          .slice(0, -1)
          .split('\t');
        const differences = cases.map(([type], at) => {
          // A table's arrays and ranges are text that has the same instants in UTC.
          const isUtcText = relation === 'tabela' && /^(tstz|timestamptz\[)/.test(type);
          const value = isUtcText
            ? printed[at]?.replace('03-31 22:30:00-03', '04-01 01:30:00+00')
            : printed[at];
          const expected = printedSql(value ?? '', types[at] ?? '');
          return `CASE WHEN l.c${at} IS DISTINCT FROM ${expected} OR p.c${at} IS DISTINCT FROM ${expected}
          THEN concat_ws(' | ', 'c${at}', l.c${at}, p.c${at}, ${expected}) END AS c${at}`;
        });

        const [row] = await t.rows(
          `SELECT ${differences} FROM erp.${name} l JOIN silver.${name} p USING (id) WHERE id = ${id}`,
        );
        expect(row?.filter(Boolean), relation).toEqual([]);
      }
    }
  },
);
