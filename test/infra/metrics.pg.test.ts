// @module-tag slow
import { glob, mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import pg from 'pg';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { parse } from 'yaml';
import { deployment } from '../../infra/description/deployment.ts';
import { collectorConfig, managedRules } from '../../infra/description/monitoring.ts';
import { newSecrets } from '../../src/platform/security/installation-secrets.ts';
import { eventually } from '../services/builders/desk.ts';
import { freePort } from '../services/runner/free-port.ts';
import { startIssuer } from '../services/servers/issuer.ts';
import { startService } from '../services/servers/service-process.ts';
import { deployedDatabase } from './deployed-database.ts';

const opened = new AsyncDisposableStack();
let databaseUrl: string;
/** The metric samples of an API and a worker that have never had an order. */
let samples: string[];

beforeAll(async () => {
  const home = await mkdtemp(join(tmpdir(), 'lastro-idle-'));
  opened.defer(() => rm(home, { recursive: true, force: true }));
  databaseUrl = opened.use(await deployedDatabase()).url;
  const issuer = await startIssuer();
  opened.defer(issuer.close);
  const env = {
    ...(await newSecrets()),
    DATABASE_URL: databaseUrl,
    MIGRATE_AT_START: 'false',
    OIDC_ISSUER: issuer.url,
    LASTRO_HOME: home,
    LASTRO_PORT: '0',
  };
  const api = await startService('api', env);
  opened.defer(api.stop);
  const port = await freePort();
  opened.defer((await startService('worker', { ...env, LASTRO_WORKER_PORT: String(port) })).stop);
  const scrape = async (url: string | undefined): Promise<string[]> =>
    (await (await fetch(`${url}/metrics`)).text()).split('\n').filter((line) => line.startsWith('lastro_'));
  // A scrape leaves out a gauge whose query is slow, which can happen on a busy machine.
  const ofWorker = await eventually("the worker's backlog metric", async () => {
    const found = await scrape(`http://127.0.0.1:${port}`);
    return found.some((line) => line.startsWith('lastro_worker_backlog_seconds')) ? found : undefined;
  });
  samples = [...ofWorker, ...(await scrape(api.line.url))];
});
afterAll(() => opened.disposeAsync());

const isExported = (name: string): boolean => samples.some((line) => line.startsWith(`${name}{`));

it('an idle process exports every metric that the Terraform module refers to, or whose absence fires an alert', async () => {
  const infra = join(import.meta.dirname, '../../infra');
  const exclude = ['**/.terraform'];
  const files = await Array.fromAsync(glob('**/*.{ts,tf,hcl,json}', { cwd: infra, exclude }), (path) =>
    readFile(join(infra, path), 'utf8'),
  );
  const names = new Set([
    // Match metric names only: a `lastro_…` name after a dot or before an equals sign is a Terraform
    // identifier.
    ...files.flatMap((text) =>
      [...text.matchAll(/(?<![\w.])lastro_[a-z\d_]+\b(?! += )/g)].map(([name]) => name),
    ),
    // Of the Prometheus rules, check only those that use `absent`. The others do not fire if their metric has
    // no series.
    ...[...managedRules().matchAll(/absent\w*\((lastro_\w+)/g)].map(([, name]) => name),
  ]);
  for (const databaseName of [deployment.database.role, 'lastro_migrate', 'lastro_work'])
    names.delete(databaseName);
  expect(names).toContain(deployment.metrics.scaling.name);
  expect([...names].filter((name) => !isExported(name))).toEqual([]);
  // This metric has a series only while an order is waiting.
  expect(isExported('lastro_orders_waiting_seconds')).toBe(false);
});

it.each([
  ['scaling', 0],
  ['active_region', 1],
] as const)(
  'the metric for the AWS %s alarm is exported, and the collector is configured to send it to CloudWatch with its dimensions',
  (key, idleValue) => {
    const { name, dimensions } = deployment.metrics[key];
    const sample = samples.find((line) => line.startsWith(`${name}{service="${dimensions.service}"} `));
    // The metric may exceed its value for an idle system, because a job may have become due a moment ago.
    expect(Number(sample?.split(' ')[1])).toBeGreaterThanOrEqual(idleValue);
    const { processors, exporters } = parse(collectorConfig());
    const included = processors['filter/cloudwatch'].metrics.include.metric_names;
    expect(name).toMatch(new RegExp(`^(${included.join('|')})$`));
    expect(exporters.awsemf).toMatchObject({
      namespace: deployment.metrics.namespace,
      log_group_name: deployment.metrics.log_group,
      metric_declarations: [{ dimensions: expect.arrayContaining([Object.keys(dimensions)]) }],
    });
  },
);

it("the services' database role can create the schemas of a data migration, but cannot alter Lastro's tables", async () => {
  const client = new pg.Client(databaseUrl);
  await client.connect();
  try {
    await client.query('CREATE SCHEMA lastro_migrate; CREATE TABLE lastro_migrate.example (id integer)');
    await expect(client.query('DELETE FROM trilha_auditoria')).rejects.toThrow('permission denied');
    await expect(client.query('DROP TABLE envelopes')).rejects.toThrow('must be owner');
  } finally {
    await client.end();
  }
});
