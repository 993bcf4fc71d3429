// These tests share one installation and run in order: backups, restore drills, a restore, and a PostgreSQL upgrade. If
// only one PostgreSQL version is installed, pg_upgrade runs from that version to itself. The cluster still gets a new
// system identifier, as in a major upgrade.
import { appendFile, glob, readFile, rm, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach, expect, it } from 'vitest';
import { installedServers, type OwnPostgres, ownPostgresMissing } from '../services/servers/own-postgres.ts';
import type { ServiceProcess } from '../services/servers/service-process.ts';
import {
  installOnOwnServer,
  type OwnInstallation,
  patiently,
  untilOrdersWaitForBackup,
} from './own-installation.ts';

const opened = new AsyncDisposableStack();
let site: OwnInstallation;
let server: OwnPostgres;
let backup: ServiceProcess;
let api: ServiceProcess;

const asOwner = () => ({ DATABASE_URL: server.ownerUrl });
const filesIn = async (pattern: string): Promise<string[]> =>
  (await Array.fromAsync(glob(join(site.root, pattern)))).sort();

const jsonOf = async (command: string, settings: Record<string, string> = {}) => {
  const { stdout, stderr } = await site.lastro(`${command} --json`, settings);
  expect(stdout, stderr).not.toBe('');
  return JSON.parse(stdout);
};

const doctor = async (settings: Record<string, string> = {}) =>
  Object.fromEntries(
    (await jsonOf('doctor', settings)).map((check: { name: string }) => [check.name, check]),
  );

const moveTo = (next: OwnPostgres): void => {
  server = next;
  site.env['DATABASE_URL'] = next.deskUrl;
};

beforeAll(async () => {
  if (ownPostgresMissing) return;
  site = await installOnOwnServer(opened);
  server = site.server;
  // After BACKUP_PATIENCE_SECONDS, orders commit without waiting for the backup. Use the maximum, so that the drill
  // finds every commit even on a slow machine.
  api = await site.start('api', { BACKUP_PATIENCE_SECONDS: '60' });
  backup = await site.start('backup', { ...asOwner(), DRILL_SCHEDULE: 'weekly' });
  await untilOrdersWaitForBackup(server);
  expect(await site.placeOrder(api.line.url)).toBeDefined();
});
beforeEach(({ skip }) => skip(ownPostgresMissing !== undefined, ownPostgresMissing));
afterAll(() => opened.disposeAsync());

it("a base backup with the desk's role names the right role, and records no failed run", async () => {
  const { code, stderr } = await site.lastro('backup base');

  expect([code, stderr]).toEqual([
    1,
    expect.stringMatching(/^lastro: .*lastro_desk may not take backups.*\n$/),
  ]);
  expect(await server.query("SELECT run_id FROM runs WHERE state = 'failed'")).toEqual([]);
});

it('a drill passes, and its result reaches the list, the audit trail, status, doctor and the metrics', async () => {
  const { runId, recoveryPoint, recoverySeconds, lostSeconds } = await jsonOf('drill', {
    LASTRO_OPERATOR: 'renata',
  });
  const result = { runId, recoveryPoint, recoverySeconds, passed: true };

  expect(lostSeconds).toBe(0);
  expect(await jsonOf('drill list')).toMatchObject([result]);
  expect(
    await server.query("SELECT detalhe::json FROM trilha_auditoria WHERE acao = 'recovery.drill'"),
  ).toMatchObject([{ passed: true, recoveryPoint }]);
  expect(
    await server.query("SELECT entry::text FROM trilha_auditoria entry WHERE acao = 'recovery.drill'"),
  ).toEqual([expect.stringContaining('renata')]);
  expect(api.log.find((line) => line.includes('only after their WAL'))).toMatch(/^lastro: orders/);
  expect((await jsonOf('status')).backups).toMatchObject({ problem: null, lastDrill: result });
  expect(await doctor({ DRILL_SCHEDULE: 'weekly' })).toMatchObject({
    'backup store': { status: 'ok', found: expect.stringContaining('restorable from') },
    'backup schedules': { status: 'ok' },
    drill: { status: 'ok', found: expect.stringContaining('passed') },
  });
  await expect
    .poll(async () => (await fetch(`${api.line.url}/metrics`)).text(), patiently)
    .toMatch(/^lastro_drill_passed.* 1$/m);
});

it('the backup service runs the queued base backups and drills, which a worker leaves to it', async () => {
  const worker = await site.start('worker');
  for (const kind of ['backup', 'drill']) {
    const [runId] = await server.query(`SELECT run_id FROM runs WHERE kind = '${kind}'`);
    expect(await site.lastro(`runs retry ${runId}`)).toMatchObject({ code: 0 });

    const endedSql = `SELECT coalesce(error, state) FROM runs WHERE kind = '${kind}' AND job_id IS NOT NULL AND state <> 'running'`;
    await expect.poll(() => server.query(endedSql), patiently).toEqual(['done']);
  }
  await worker.stop();

  expect(await server.query("SELECT cron FROM pgboss.schedule WHERE name = 'drill'")).toEqual(['0 4 * * 0']);
  expect(backup.log.map((line) => JSON.parse(line))).toContainEqual(
    expect.objectContaining({ level: 'info', service: 'backup', kind: 'backup', msg: 'run done' }),
  );
});

it('a drill changes nothing but its result, even if the server has a WAL archive', async () => {
  await api.stop();
  await server.query('ALTER SYSTEM SET archive_mode = always');
  await server.query(`ALTER SYSTEM SET archive_command = 'touch ${server.folder}/archived'`);
  expect(await site.lastro('backup base', asOwner())).toMatchObject({ code: 0 });
  const snapshot = async () => ({
    objects: await Promise.all(
      (await filesIn('objects/**')).map(async (path) => `${path} ${(await stat(path)).mtimeMs}`),
    ),
    backups: await filesIn('backups/backup/{base/**,wal/*/*.history}'),
    tables: await server.query(
      `SELECT tablename || md5(query_to_xml(format('TABLE %I', tablename), true, false, '')::text) FROM pg_tables
       WHERE schemaname = 'public' AND tablename NOT IN ('runs', 'leases', 'trilha_auditoria', 'backup_service') ORDER BY 1`,
    ),
  });

  const before = await snapshot();
  expect(await jsonOf('drill')).toMatchObject({ lostSeconds: 0 });
  expect(await snapshot()).toEqual(before);
  expect(await filesIn('first/archived')).toEqual([]);
});

it('a drill fails on a damaged segment, and names it', async () => {
  const [name] = await server.query('SELECT pg_walfile_name(pg_switch_wal())');
  await expect.poll(() => filesIn(`backups/backup/wal/*/${name}`)).toHaveLength(1);
  const [path = ''] = await filesIn(`backups/backup/wal/*/${name}`);
  const intact = await readFile(path);

  await writeFile(path, Buffer.from(intact).fill(7, 100, 140));
  const { code, stderr } = await site.lastro('drill');
  await writeFile(path, intact);

  expect([code, stderr]).toEqual([1, expect.stringMatching(`^lastro: .*${name}.* is damaged.*\n$`)]);
  expect((await jsonOf('drill list'))[0]).toMatchObject({
    passed: false,
    problem: expect.stringContaining('is damaged'),
  });
});

it('a restore names its time and the missing files, and the restored server can have a standby', async () => {
  const lastCommit = new Date();
  await server.query('CREATE TABLE last_change ()');
  await backup.stop();
  await server.stop('immediate');
  const stoppedAt = Date.now();

  const restored = await site.newServer('restored');
  const { restoredTo, missing } = await jsonOf(`restore --into ${restored.data}`);
  expect(Date.parse(restoredTo)).toBeGreaterThanOrEqual(lastCommit.getTime());
  expect(Date.parse(restoredTo)).toBeLessThanOrEqual(stoppedAt);
  expect(missing).toEqual(['postgresql.conf', 'pg_hba.conf', 'pg_ident.conf']);

  moveTo(restored);
  await server.start();
  await expect.poll(() => server.query('SELECT count(*)::int FROM last_change'), patiently).toEqual([0]);
  expect(await site.lastro('database restored --reason test')).toMatchObject({
    code: 0,
    stderr: expect.not.stringContaining('ALTER SYSTEM'),
  });

  await using standby = await site.newServer('standby');
  await standby.follow(server.ownerUrl);
  await server.query('INSERT INTO last_change DEFAULT VALUES');
  await expect.poll(() => standby.query('SELECT pg_is_in_recovery() FROM last_change')).toEqual([true]);

  const inStandbyRegion = { DATABASE_URL: standby.deskUrl, REGION_LEASE: `file://${site.root}/lease` };
  expect(await site.lastro('status', inStandbyRegion)).toMatchObject({
    code: 0,
    stdout: expect.stringContaining('(DATABASE_URL, replica)'),
  });
  const checks = await doctor(inStandbyRegion);
  expect(Object.values(checks)).not.toContainEqual(expect.objectContaining({ status: 'fail' }));
  expect(checks).toMatchObject({
    database: { found: expect.stringContaining('replica') },
    secrets: { status: 'ok' },
    'alert routing': { status: 'ok' },
    'personal data': { status: 'ok' },
    recovery: { status: 'warn' },
  });
});

it('prints the statements that remove the recovery settings of release 0.7.0', async () => {
  await server.stop();
  await appendFile(
    join(server.data, 'postgresql.auto.conf'),
    "restore_command = 'false'\nrecovery_target_timeline = '1'\nhot_standby = 'off'\n",
  );
  await server.start();

  const { stderr } = await site.lastro('database restored --reason test');
  for (const [statement] of stderr.matchAll(/^(ALTER|SELECT) .*/gm)) await server.query(statement);

  expect(await readFile(join(server.data, 'postgresql.auto.conf'), 'utf8')).not.toMatch(
    /recovery_target|hot_standby|restore_command/,
  );
});

it('after pg_upgrade, no backup counts as lost, and the old ones can be removed', async () => {
  const systemSql = 'SELECT system_identifier::text FROM pg_control_system()';
  const [former] = await server.query(systemSql);
  await server.stop();
  const upgraded = await site.newServer('upgraded', installedServers.at(-1));
  await upgraded.init();
  const clusters = ['-b', server.bin, '-d', server.folder, '-B', upgraded.bin, '-D', upgraded.folder];
  await upgraded.program('pg_upgrade', ...clusters, '-U', 'postgres', '--no-sync');
  moveTo(upgraded);
  await server.start();
  const [system] = await server.query(systemSql);

  expect((await site.lastro(`backup remove --system ${former} --yes`)).stderr).toContain('has no backup yet');
  backup = await site.start('backup', asOwner());
  await expect.poll(() => backup.log.join(), patiently).toContain('is stored');
  expect(await server.query('SELECT backup_lost_at FROM recovery_state')).toEqual([null]);
  expect(await jsonOf('backup verify')).toMatchObject({ intact: true, system });
  expect((await jsonOf('status')).backups.lastDrill).toBeNull();
  expect((await site.lastro('backup list')).stderr).toContain(`lastro backup remove --system ${former}`);
  expect((await site.lastro(`restore --into ${site.root}/unused`)).stderr).toContain(
    'Choose one with --system',
  );

  for (const refused of [system, '123'])
    expect(await site.lastro(`backup remove --system ${refused} --yes`)).toMatchObject({ code: 1 });
  expect(await jsonOf(`backup remove --system ${former}`)).toMatchObject({ backups: 3, removed: false });
  expect(await jsonOf(`backup remove --system ${former} --yes`)).toMatchObject({ backups: 3, removed: true });
  expect(await jsonOf('backup list')).toMatchObject([{ system }]);
  expect(await filesIn(`backups/backup/wal/${former}/*`)).toEqual([]);
});

it('discarding a backup whose file is lost lets the verification pass, which ends BackupLost', async () => {
  const [{ id }] = await jsonOf('backup list');
  expect(await site.lastro('backup base', asOwner())).toMatchObject({ code: 0 });
  for (const path of await filesIn(`backups/backup/base/*/${id}/*.zst`)) await rm(path);
  await server.query('UPDATE recovery_state SET backup_lost_at = now()');

  expect(await jsonOf(`backup discard ${id}`)).toMatchObject({ removed: false });
  expect(await site.lastro('backup verify')).toMatchObject({
    code: 1,
    stderr: expect.stringContaining(`lastro backup discard ${id}`),
  });

  expect(await jsonOf(`backup discard ${id} --yes`)).toMatchObject({ removed: true });
  expect(await jsonOf('backup verify')).toMatchObject({ intact: true });
  expect(await server.query('SELECT backup_lost_at FROM recovery_state')).toEqual([null]);
});
