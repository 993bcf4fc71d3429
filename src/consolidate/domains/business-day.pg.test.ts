// @module-tag slow

import { readFile } from 'node:fs/promises';
import { expect, it } from 'vitest';
import {
  type ConsolidateFixture,
  eachTestConsolidates,
} from '../../../test/services/builders/consolidate.ts';
import { listRuns } from '../../platform/jobs/runs.ts';
import { rollbackRun } from '../rollback.ts';
import { parseDomain } from './models.ts';

let fixture: ConsolidateFixture;
eachTestConsolidates((made) => {
  ({ fixture } = made);
});

const onDay = (day: number) => () => new Date(Date.UTC(2024, 0, day, 12));
const domain = (name: string, key: string, sql: string) =>
  parseDomain(`${name}.sql`, `-- key: ${key}\n${sql}`);
const event = (id: number, day: number, saldo: number): string =>
  `${JSON.stringify({ id, ts: `2024-01-0${day}T10:00:00Z`, saldo })}\n`;
const shown = (value: unknown): unknown => (value instanceof Date ? value.getUTCDate() : value);
const rowsOf = async (name: string, ...columns: string[]): Promise<string[]> =>
  (await fixture.rows(`kconnect.${name}`))
    .map((row) => columns.map((each) => shown(row[each])).join(' '))
    .sort();

const fields = "CAST(payload ->> '$.id' AS BIGINT) AS id, CAST(payload ->> '$.saldo' AS INT) AS saldo";
const latest = "QUALIFY row_number() OVER (PARTITION BY id ORDER BY payload ->> '$.ts' DESC) = 1";

it("totals by the event's day and keeps the latest row per key, with late events and after a rollback", async () => {
  const domains = [
    domain(
      'dias',
      'day',
      "SELECT CAST(payload ->> '$.ts' AS DATE) AS day, count(*) n FROM events GROUP BY 1",
    ),
    domain('contas', 'id', `SELECT day, ${fields} FROM events ${latest}`),
    domain('linhas', 'id, saldo', `SELECT day, ${fields} FROM events`),
  ];
  await fixture.put('a.jsonl', event(1, 2, 100) + event(2, 3, 5));
  await fixture.run({ domains, clock: onDay(3) });
  await fixture.put('b.jsonl', event(1, 4, 70) + event(2, 2, 9));
  const { runId } = await fixture.run({ domains, clock: onDay(4) });

  expect(await rowsOf('dias', 'day', 'n')).toEqual(['2 2', '3 1', '4 1']);
  expect(await rowsOf('contas', 'id', 'saldo')).toEqual(['1 70', '2 5']);
  const incremental = await fixture.deps.pool.query(
    'SELECT table_name FROM sql_models WHERE grouping IS NOT NULL',
  );
  expect(incremental.rows).toEqual([{ table_name: 'kconnect.linhas' }]);

  await rollbackRun({ ...fixture.deps, domains }, { runId });
  expect(await rowsOf('dias', 'day', 'n')).toEqual(['2 1', '3 1']);
  expect(await rowsOf('contas', 'id', 'saldo')).toEqual(['1 100', '2 5']);

  // A domain by day of ingestion can be rewritten as one without days.
  await fixture.run({ domains: [domain('linhas', 'id', `SELECT ${fields} FROM events ${latest}`)] });
  expect(await rowsOf('linhas', 'id', 'saldo')).toEqual(['1 70', '2 5']);
});

it('fails the run if a domain fails, and names the bad file and what was committed', async () => {
  await fixture.put('a.json', event(1, 1, 1));
  await fixture.put('b.json', '{"id":2,"saldo":"n/d"}');

  await expect(
    fixture.run({ domains: [domain('contas', 'id', `SELECT ${fields} FROM events`)] }),
  ).rejects.toThrow(/^domain contas: .*the value is in b\.json#0.*committed 2 new events/);
  expect(await listRuns(fixture.deps.pool, { limit: 2 })).toMatchObject([
    { kind: 'transform', state: 'failed' },
    { kind: 'consolidate', state: 'done', counts: { rows: 2 } },
  ]);
});

it('gives notice of events in strings and arrays, which a domain can then unwrap', async () => {
  const notices: string[] = [];
  await fixture.put('a.jsonl', `${JSON.stringify(event(1, 1, 10))}\n${event(2, 1, 20)}`);
  await fixture.put('b.json', ` [{"id":9007199254740993,"saldo":30},${JSON.stringify(event(4, 1, 40))}]`);
  await fixture.run({ report: { notice: ({ message }) => notices.push(message) } });
  expect(notices).toEqual([
    expect.stringMatching(/^2 documents are JSON strings or arrays.*-- unwrap: true/),
  ]);

  await fixture.run({
    domains: [domain('pix', 'id', `-- unwrap: true\nSELECT ${fields}, element FROM events`)],
  });
  expect(await rowsOf('pix', 'id', 'saldo', 'element')).toEqual([
    '1 10 0',
    '2 20 0',
    '4 40 1',
    '9007199254740993 30 0',
  ]);
});

it.for(['document', 'payload'])('a filter needs no parentheses around %s ->> after AND', async (column) => {
  await fixture.put('a.json', '{"tipo":"pix","nome":"Ana"}');
  await fixture.put('b.json', '{"tipo":"ted","nome":"Bia"}');
  const sql = `SELECT payload ->> '$.nome' AS nome FROM events WHERE position = 0 AND ${column} ->> '$.tipo' = 'pix'`;

  await fixture.run({ domains: [domain('pix', 'nome', sql)] });

  expect(await rowsOf('pix', 'nome')).toEqual(['Ana']);
});

it("leads from Debezium's decimals to the macro that reads them, and names the table that it built", async () => {
  const contas = (saldo: string) => [
    domain(
      'contas',
      'id',
      `SELECT payload ->> '$.id' AS id, CAST(${saldo} AS DECIMAL(18, 2)) AS saldo FROM events`,
    ),
  ];
  await fixture.put('a.jsonl', '{"id":1,"saldo":"Aeh6"}\n{"id":2,"saldo":"+x4="}');

  await expect(fixture.run({ domains: contas("payload ->> '$.saldo'") })).rejects.toThrow(
    'connect_decimal(text, scale)',
  );
  const { domains } = await fixture.run({ domains: contas("connect_decimal(payload ->> '$.saldo', 2)") });

  expect(domains).toEqual([{ table: 'kconnect.contas', rows: 2, state: 'done' }]);
  expect(await rowsOf('contas', 'id', 'saldo')).toEqual(['1 1250.5', '2 -12.5']);
});

it('names a computed floating-point column once, when the table gets it', async () => {
  const notices: string[] = [];
  const sql = `SELECT id, sum(saldo) / 100 AS total, sum(saldo) * 0.01 AS exato FROM (SELECT ${fields} FROM events) GROUP BY id`;

  for (const id of [1, 2]) {
    await fixture.put(`${id}.json`, event(id, 1, 1466555));
    await fixture.run({
      domains: [domain('totais', 'id', sql)],
      report: { notice: ({ message }) => notices.push(message) },
    });
  }

  expect(notices).toEqual([expect.stringContaining('stores total in floating point')]);
});

it("the guide's Debezium domain keeps the latest change if the sink partitions by a field", async () => {
  const guide = await readFile(new URL('../../../docs/data/consolidate.md', import.meta.url), 'utf8');
  const sql = /contas\.sql <<'EOF'\n(.*?)\nEOF/s.exec(guide)?.[1] ?? '';
  const change = (lsn: number): string =>
    `${JSON.stringify({ op: 'u', source: { lsn }, after: { id: 1, saldo: lsn } })}\n`;
  await fixture.put('status=aberta/core.public.contas+0+0000000000.json', change(7) + change(10));
  await fixture.put('status=bloqueada/core.public.contas+0+0000000001.json', change(8) + change(9));

  const notices: string[] = [];
  await fixture.run({
    domains: [parseDomain('contas.sql', sql)],
    report: { notice: ({ message }) => notices.push(message) },
  });

  expect(await rowsOf('contas', 'id', 'saldo')).toEqual(['1 10']);
  expect(notices.join()).toContain('The offsets are estimates');
});
