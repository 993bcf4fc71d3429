// @module-tag slow
import { afterAll, beforeAll, beforeEach, expect, it } from 'vitest';
import { type Loading, startLoading, typesOf } from '../../../test/files/loading.ts';
import {
  expectedRows,
  expectedValues,
  valuesAsText,
  valuesTableSql,
} from '../../../test/services/builders/mysql-values.ts';
import {
  type MysqlServer,
  mysqlMissing,
  startMysql,
  usesPeers,
} from '../../../test/services/servers/mysql.ts';

const missing = mysqlMissing();
let t: Loading;
let mysql: MysqlServer;

beforeAll(async () => {
  if (missing) return;
  [t, mysql] = await Promise.all([startLoading(), startMysql(['--max-allowed-packet=1M'])]);
  await mysql.run(
    `CREATE TABLE numeros (seq int PRIMARY KEY);
     INSERT INTO numeros WITH RECURSIVE s (n) AS (SELECT 0 UNION ALL SELECT n + 1 FROM s WHERE n < 249) SELECT 250 * a.n + b.n + 1 FROM s a, s b;
     SET GLOBAL sql_select_limit = 1`,
  );
}, 120_000);
beforeEach(({ skip }) => skip(missing !== undefined, missing));
afterAll(() => Promise.all([t?.close(), mysql?.close()]));

it('loads a MySQL table with its exact values and types', async () => {
  await mysql.run(valuesTableSql);
  const summary = await t.load(mysql.url, 'loja.valores', '--source-table', 'valores');

  expect(typesOf(summary)).toEqual(Object.entries(expectedValues).map(([name, [type]]) => `${name} ${type}`));
  expect(await t.rows(`SELECT ${valuesAsText} FROM loja.valores ORDER BY id`)).toEqual(expectedRows);
  expect(JSON.stringify(summary)).toContain('0000-00-00 is null, in 1 of the rows');
  expect(JSON.stringify(summary)).not.toContain('secreta');
});

it('reads the same values if no date is doubtful, and finds a day that its month lacks', async () => {
  await t.load(mysql.url, 'loja.validos', '--query', "SELECT * FROM valores WHERE vence > '2000-01-01'");
  expect(await t.rows(`SELECT ${valuesAsText} FROM loja.validos`)).toEqual(expectedRows.slice(1));

  await mysql.run(
    `SET sql_mode = 'ALLOW_INVALID_DATES'; CREATE TABLE dias (dia date); INSERT INTO dias VALUES ('2024-02-29'), ('2023-02-29')`,
  );
  expect(await t.load(mysql.url, 'loja.dias', '--source-table', 'dias')).toMatchObject({
    rows: 1,
    quarantined: 1,
  });
});

it('streams a query, keeps bytes, and quarantines a date that does not exist', async () => {
  await mysql.run(
    `CREATE TABLE muitos (id int PRIMARY KEY, chave varbinary(4), dia date);
     INSERT INTO muitos SELECT seq, IF(seq = 1, '', x'00ff'), IF(seq = 12345, '2024-00-15', '2024-01-15') FROM numeros WHERE seq <= 30000`,
  );
  const summary = await t.load(mysql.url, 'loja.muitos', '--query', 'SELECT * FROM muitos WHERE id <> 2;');

  expect(summary).toMatchObject({ rows: 29_998, quarantined: 1 });
  expect(JSON.stringify(summary)).toContain('"line":12344');
  expect(await t.rows('SELECT hex(chave), count(*)::INT FROM loja.muitos GROUP BY 1 ORDER BY 1')).toEqual([
    ['', 1],
    ['00FF', 29_997],
  ]);
});

it('keeps a long value, and the rows around it', async () => {
  const query = "SELECT seq, repeat('ã€😀', IF(seq = 2, 50000, seq)) AS texto FROM numeros WHERE seq <= 3";
  await t.load(mysql.url, 'loja.longos', '--query', query);

  expect(await t.rows('SELECT texto FROM loja.longos ORDER BY seq')).toEqual(
    [1, 50_000, 3].map((times) => ['ã€😀'.repeat(times)]),
  );
});

it('fails instead of losing a value that the server cannot send', async () => {
  await mysql.run("CREATE TABLE grande (anexo longblob); INSERT INTO grande VALUES (repeat('x', 700000))");
  await expect(t.load(mysql.url, 'loja.grande', '--source-table', 'grande')).rejects.toThrow(
    'max_allowed_packet',
  );
});

it('loads nothing if the connection is lost among the rows', async () => {
  const loading = t.load(
    mysql.url,
    'loja.cortada',
    '--query',
    'SELECT seq, IF(seq = 50000, sleep(30), 0) AS s FROM numeros',
  );
  const failure = expect(loading).rejects.toThrow('cannot read mysql://');

  const sleeping = "SELECT id AS id FROM information_schema.processlist WHERE state = 'User sleep'";
  await expect.poll(() => mysql.run(sleeping), { timeout: 20_000 }).toHaveLength(1);
  await mysql.run(`KILL ${(await mysql.run(sleeping))[0]?.id}`);
  await failure;
});

it("is not stopped by the server's time limit for statements", async () => {
  const setLimit = (seconds: number) =>
    mysql.run(
      `SET GLOBAL ${usesPeers ? `max_execution_time = ${1000 * seconds}` : `max_statement_time = ${seconds}`}`,
    );
  await setLimit(0.2);
  const loading = t.load(
    mysql.url,
    'loja.lenta',
    '--query',
    'SELECT seq FROM numeros WHERE seq < 4 AND sleep(0.1) = 0',
  );

  expect(await loading.finally(() => setLimit(0))).toMatchObject({ rows: 3 });
});

it('explains that only one side wants TLS', async () => {
  // MySQL 8 has TLS, and needs it for a login that it has not cached. MariaDB has none.
  await mysql.run('FLUSH PRIVILEGES');
  const [mode, message] = usesPeers
    ? ['disabled', 'login needs TLS']
    : ['required', 'does not support secure conn'];
  await expect(
    t.load(`${mysql.url}?ssl-mode=${mode}`, 'loja.nada', '--source-table', 'nada'),
  ).rejects.toThrow(message);
});

it.each([
  [
    'a missing table',
    (url: string) => url,
    /cannot read mysql:\/\/127.0.0.1:\d+\/loja nada: Table 'loja.nada' doesn't exist/,
  ],
  ['a wrong password', (url: string) => url.replace('secreta', 'errada'), /^(?!.*errada).*Access denied/],
  ['an identity that cannot be verified', (url: string) => `${url}?ssl-mode=VERIFY_IDENTITY`, /host name/],
  ['a misspelled parameter', (url: string) => `${url}?sslmode=verify-full`, /unknown parameter sslmode/],
])('explains %s', async (_, address, message) => {
  await expect(t.load(address(mysql.url), 'loja.nada', '--source-table', 'nada')).rejects.toThrow(message);
});
