import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { expect, it, vi } from 'vitest';
import { openPublishing } from '../../test/services/builders/publishing.ts';
import { freePort } from '../../test/services/runner/free-port.ts';
import { pythonPrograms } from '../../test/services/runner/python.ts';
import { openConfiguredLake, openEngine } from '../lake/lake.ts';
import { withOpened } from '../platform/cli/context.ts';

const settings = (folder: string): string => `
SECRET_KEY = 'a key for one local test, and for nothing else'
SQLALCHEMY_DATABASE_URI = 'sqlite:///${join(folder, 'superset.db')}'
WTF_CSRF_ENABLED = False
TALISMAN_ENABLED = False
`;

/** Starts Apache Superset, and returns a function that posts to its API as an administrator. */
const startSuperset = async (folder: string, cleanup: AsyncDisposableStack) => {
  const others = ['psycopg2-binary', 'rich', 'cachetools', 'flask-caching==2.3.1'];
  const program = join(await pythonPrograms('apache-superset', '6.1.0', '', others), 'superset');
  const env = {
    ...process.env,
    SUPERSET_HOME: folder,
    SUPERSET_CONFIG_PATH: join(folder, 'superset_config.py'),
    SCARF_ANALYTICS: 'false',
    FLASK_APP: 'superset',
  };
  await writeFile(env.SUPERSET_CONFIG_PATH, settings(folder));

  const admin = '--username admin --firstname a --lastname a --email a@example.test --password local-test';
  for (const command of ['db upgrade', `fab create-admin ${admin}`, 'init'])
    await promisify(execFile)(program, command.split(' '), { env, maxBuffer: 2 ** 26 });

  const port = String(await freePort());
  const server = spawn(program, ['run', '-h', '127.0.0.1', '-p', port], { env, stdio: 'ignore' });
  const exited = once(server, 'exit');
  cleanup.defer(async () => {
    server.kill();
    await exited;
  });

  const post = async <Body>(path: string, body: object, token?: string): Promise<Body> => {
    const response = await fetch(`http://127.0.0.1:${port}/api/v1/${path}`, {
      method: 'POST',
      headers: { 'content-type': 'application/json', ...(token && { authorization: `Bearer ${token}` }) },
      body: JSON.stringify(body),
    });
    if (!response.ok) throw new Error(`${path} answered ${response.status}: ${await response.text()}`);
    return (await response.json()) as Body;
  };
  const login = { username: 'admin', password: 'local-test', provider: 'db' };
  const { access_token: token } = await vi.waitFor(
    () => post<{ access_token: string }>('security/login', login),
    {
      timeout: 120_000,
      interval: 1_000,
    },
  );
  return <Body>(path: string, body: object): Promise<Body> => post<Body>(path, body, token);
};

const proposals = (from: number, to: number): string =>
  `SELECT i AS id, ['SP', 'RJ', 'MG'][1 + i % 3] AS uf, (i * 1.25)::DECIMAL(14, 2) AS valor FROM range(${from}, ${to}) t(i)`;

it("Superset charts a published table with the lake's totals, before and after a refresh", {
  timeout: 1_200_000,
}, async () => {
  await using cleanup = new AsyncDisposableStack();
  const site = await openPublishing(['credito']);
  cleanup.defer(site.close);
  const { config, db } = site.desk.parts;
  await site.load('gold.propostas', proposals(0, 1_000));
  await site.publish('set', 'credito', 'gold.propostas', '--to', 'bi', '--area', 'CRD01');

  const post = await startSuperset(site.desk.home, cleanup);
  const address = site.bi.readerUrl.replace(/^postgres:/, 'postgresql:');
  const database = await post<{ id: number }>('database/', { database_name: 'bi', sqlalchemy_uri: address });
  const dataset = await post<{ id: number }>('dataset/', {
    database: database.id,
    schema: 'credito',
    table_name: 'gold_propostas',
  });

  const chart = async () => {
    const total = {
      expressionType: 'SIMPLE',
      aggregate: 'SUM',
      column: { column_name: 'valor' },
      label: 'total',
    };
    const { result } = await post<{ result: { data: { uf: string; total: number }[] }[] }>('chart/data', {
      datasource: { id: dataset.id, type: 'table' },
      force: true,
      queries: [{ columns: ['uf'], metrics: [total], orderby: [['uf', true]] }],
    });
    return result[0]?.data.map(({ uf, total }) => [uf, total]);
  };
  const lakeTotals = () =>
    withOpened(openConfiguredLake({ config, pool: db }), ({ lake }) =>
      withOpened(openEngine({ lake: async () => lake, config }), async (engine) => {
        const sql = 'SELECT uf, sum(valor)::DOUBLE FROM gold.propostas GROUP BY uf ORDER BY uf';
        return (await Array.fromAsync(engine.query(sql))).flatMap(({ rows }) => rows);
      }),
    );

  const before = await lakeTotals();
  expect(before).toHaveLength(3);
  expect(await chart()).toEqual(before);

  await site.load('gold.propostas', proposals(1_000, 1_500));
  expect(await chart()).toEqual(before);

  await site.publish('refresh', 'credito');
  expect(await lakeTotals()).not.toEqual(before);
  expect(await chart()).toEqual(await lakeTotals());
});
