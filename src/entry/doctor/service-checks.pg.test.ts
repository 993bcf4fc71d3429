import { mkdtempDisposable, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { testDatabase } from '../../../test/services/servers/postgres.ts';
import { parseConfig } from '../../platform/config.ts';
import { openProbe } from '../../platform/postgres/database-metrics.ts';
import { showLoadedFiles } from '../installation/loaded-files.ts';
import { checkAlerts, checkProcesses } from './service-checks.ts';

const install = async () => {
  const database = await testDatabase();
  onTestFinished(() => database.drop());
  return { database, config: parseConfig({ DATABASE_URL: database.url }) };
};

it('warns only about alerts that are critical and firing', async () => {
  const { database, config } = await install();
  expect(await checkAlerts(config)).toMatchObject({ status: 'ok' });

  await database.pool.query(
    `INSERT INTO alerts (alert_id, name, fingerprint, type, severity, labels, annotations, source, state, since)
     SELECT name, name, name, 'application', severity, '{}', '{}', 'rules', state, now()
     FROM (VALUES ('WorkerGone', 'critical', 'firing'), ('Early', 'critical', 'pending'), ('Mild', 'warning', 'firing'))
       AS alert (name, severity, state)`,
  );
  expect(await checkAlerts(config)).toMatchObject({
    status: 'warn',
    found: 'critical alerts are firing: WorkerGone',
  });
});

it('warns while an API runs without a worker', async () => {
  const { database, config } = await install();
  expect(await checkProcesses(config)).toMatchObject({ status: 'ok' });

  for (const [service, status] of [
    ['api', 'warn'],
    ['worker', 'ok'],
  ] as const) {
    const probe = openProbe(database.url, service);
    onTestFinished(() => probe.end());
    await probe.query('SELECT');
    expect(await checkProcesses(config)).toMatchObject({ status });
  }
});

it('warns while a process runs with other connections or adapters than the files have', async () => {
  const { database, config: base } = await install();
  await using folder = await mkdtempDisposable(join(tmpdir(), 'lastro-loaded-'));
  const file = join(folder.path, 'connections.yml');
  const config = { ...base, LASTRO_CONNECTIONS: file, LASTRO_PARTNERS: folder.path };
  await writeFile(file, 'sources: {}');

  const probe = openProbe(database.url, 'lastro', showLoadedFiles(config));
  onTestFinished(() => probe.end());
  await probe.query('SELECT');

  await writeFile(file, 'sources: {} # a comment changes nothing');
  expect(await checkProcesses(config)).toMatchObject({ status: 'ok' });

  await writeFile(file, 'sources: { a: { url: "https://bank.example" } }');
  await writeFile(join(folder.path, 'powers.ts'), '');
  expect(await checkProcesses(config)).toMatchObject({
    status: 'warn',
    found: expect.stringContaining('other connections and adapters'),
  });
  expect(await checkProcesses(base)).toMatchObject({ status: 'ok' });
});
