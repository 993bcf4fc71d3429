import { afterAll, expect, it } from 'vitest';
import { allRows, inTimeZone, openDuckDb } from '../../platform/duckdb/session.ts';
import { queryUsesZone } from './zone-use.ts';

const session = await openDuckDb();
const { connection } = session;
afterAll(session.close);

// The instant is on 1 March in UTC, and on 28 February in São Paulo.
await connection.run(
  `CREATE TABLE t AS SELECT TIMESTAMPTZ '2026-03-01 01:30:00Z' AS em, TIMESTAMP '2026-03-01 00:30' AS hora, DATE '2026-03-01' AS dia, '2026-03-01 00:30' AS texto`,
);

const valuesIn = (zone: string, sql: string): Promise<unknown> =>
  inTimeZone(connection, zone, () => allRows(connection, sql));

it.each([
  'em::DATE',
  'month(em)',
  "epoch(date_trunc('day', em))",
  "strftime(em, '%d')",
  'em >= dia',
  "em >= '2026-03-01'",
  'epoch(hora::TIMESTAMPTZ)',
  'epoch(texto::TIMESTAMPTZ)',
  "concat(em, '')",
  'list_transform([em], x -> day(x))',
  'max(em::DATE) OVER ()',
  'epoch(em + INTERVAL 1 MONTH)',
])('%s depends on the zone', async (expression) => {
  const sql = `SELECT ${expression} AS v FROM t`;

  expect(await valuesIn('UTC', sql)).not.toEqual(await valuesIn('America/Sao_Paulo', sql));
  expect(await queryUsesZone(connection, sql)).toBe(true);
});

it.each([
  'epoch(max(em))',
  'month(hora), month(dia), hora::DATE, texto::DATE',
  "(em AT TIME ZONE 'America/Manaus')::DATE",
  "em >= '2026-03-01 00:00:00-03:00'",
  'epoch(coalesce(greatest(em, em), NULL))',
  'epoch(em + INTERVAL 2 HOUR)',
  'row_number() OVER (ORDER BY em)',
])('%s does not', async (expression) => {
  const sql = `SELECT ${expression} FROM t`;

  expect(await valuesIn('UTC', sql)).toEqual(await valuesIn('America/Sao_Paulo', sql));
  expect(await queryUsesZone(connection, sql)).toBe(false);
});

it('counts the current date, and has no answer for invalid SQL', async () => {
  expect(await queryUsesZone(connection, 'SELECT current_date')).toBe(true);
  expect(await queryUsesZone(connection, 'SELECT nada FROM t')).toBeUndefined();
});
