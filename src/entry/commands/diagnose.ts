import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { access, constants, readFile, statfs } from 'node:fs/promises';
import { cpus, totalmem } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import type { Config } from '../../platform/config.ts';
import { ExpectedError } from '../../platform/errors.ts';
import { isReplica } from '../../platform/postgres/connection.ts';
import { findEmbeddedPostgres, startEmbeddedPostgres } from '../../platform/postgres/embedded.ts';
import { findPostgresBinaries } from '../../platform/postgres/embedded-binaries.ts';
import { checkRightsToInstall, checkServer } from '../../platform/postgres/requirements.ts';
import { awsRequests } from '../../platform/proxy.ts';
import { requireSetting, usesSandbox } from '../../platform/real-systems.ts';
import { openConfiguredStore } from '../../platform/store/configured-store.ts';
import { hasEmbeddedDatabase, openInspectionPool } from '../../recovery/recovery.ts';
import { codeOf, firstError, messageOf } from '../../shared/errors.ts';
import { plainCount } from '../../shared/wording/counted.ts';
import { checkTableReaders } from '../diagnose-lake.ts';
import { checkBackup, checkServerSettings } from '../doctor/backup-check.ts';
import { backupStoreChecks } from '../doctor/backup-store-checks.ts';
import { configFileChecks } from '../doctor/config-files.ts';
import { connectionChecks } from '../doctor/connection-checks.ts';
import { checkDataSecrets, checkMaintenance } from '../doctor/data-checks.ts';
import { checkDocumentCertificate } from '../doctor/document-certificate.ts';
import { extensionCheck } from '../doctor/extension-check.ts';
import { type Checks, type Finding, fail, ok, warn } from '../doctor/finding.ts';
import { identityChecks } from '../doctor/identity-checks.ts';
import { checkMandates } from '../doctor/mandate-checks.ts';
import { checkOrders } from '../doctor/order-checks.ts';
import { withPartnerAlerts } from '../doctor/partner-alerts.ts';
import { checkHolds, checkPersonalData } from '../doctor/privacy-checks.ts';
import { checkReplica } from '../doctor/replica-check.ts';
import { routingChecks } from '../doctor/route-check.ts';
import { checkSecrets } from '../doctor/secret-check.ts';
import { checkAlerts, checkProcesses } from '../doctor/service-checks.ts';
import { signatureChecks } from '../doctor/signature-checks.ts';
import { readUpRecord } from '../home-lock.ts';
import { connectedProcesses, withRunningDatabase } from '../installation/running.ts';
import { adviceFor } from '../outside-failures.ts';
import { isLastroAt, listenError, localUrl, servesPort } from '../ports.ts';
import { checkRecovery } from '../recovery/diagnose.ts';
import { checkSchemaVersion } from '../schema-check.ts';

const run = promisify(execFile);

/** The groups of checks, in display order. */
export const groups = ['configuration', 'installed', 'data', 'reachable'] as const;
type Group = (typeof groups)[number];

export type Diagnosis = Finding & { group: Group; name: string };

/** For each group of checks, the documentation page to suggest when a failure has no runbook of its own. */
const pages: Record<Group, string> = {
  configuration: 'reference/configuration-folder.md',
  installed: 'operations/local.md',
  data: 'reference/failure-modes.md',
  reachable: 'operations/connections.md',
};

const timeoutMs = 3_000;
const megabyte = 1024 * 1024;

/** Returns an error's message, or else its code: a connection refused at several addresses has no message. */
const reasonOf = (error: unknown): string => messageOf(error) || codeOf(error);

const runCheck = async (
  group: Group,
  name: string,
  check: () => Finding | Promise<Finding>,
): Promise<Diagnosis> => {
  try {
    return { group, name, ...(await check()) };
  } catch (error) {
    const advice = (await adviceFor(firstError(error))) ?? `See docs/${pages[group]}.`;
    return { group, name, ...fail(reasonOf(error), advice) };
  }
};

/** Checks only the files of the configuration folder, without the database or any other system. */
export const diagnoseConfigFolder = async (config: Config, env: NodeJS.ProcessEnv): Promise<Diagnosis[]> =>
  Promise.all(
    Object.entries(await configFileChecks(config, env)).map(([name, check]) =>
      runCheck('configuration', name, check),
    ),
  );

/**
 * Checks the machine and the systems that Lastro depends on. The only write is a probe object in the object store. A check
 * that throws is reported as `fail` with the error's message, and the others still run.
 */
export const diagnose = async (config: Config): Promise<Diagnosis[]> => {
  const checks = config.WORKER_ROLE === 'data' ? dataChecks(config) : checksFor(config);
  const schema = checkSchemaVersion(config);
  checks.data.schema = () => schema;
  // Finish the schema check first: it may start and stop the embedded server, which would disturb the other
  // checks.
  if (config.DATABASE_URL === undefined) await schema.catch(() => {});

  const started = await startIfStopped(config);
  if (started) {
    checks.reachable.database = () => embeddedStopped;
    checks.data.backup &&= () => ok('the database is stopped, so there are no new orders to copy');
  }
  const found = await Promise.all(
    groups.flatMap((group) =>
      Object.entries(checks[group]).map(([name, check]) => runCheck(group, name, check)),
    ),
  ).finally(() => started?.stop());

  // This check runs alone, because it starts and stops the embedded server itself.
  return [...found, await runCheck('data', 'recovery', () => checkRecovery(config))];
};

const embeddedStopped = ok('embedded, not running (`lastro up` or a command starts it)');

/**
 * Starts a stopped embedded database, so that its data can be checked. The `schema` check reports a failure to start.
 */
const startIfStopped = async ({ DATABASE_URL: url, LASTRO_HOME: home }: Config) => {
  if (url !== undefined || !hasEmbeddedDatabase(home)) return undefined;
  return findEmbeddedPostgres(home)
    .then((running) => (running ? undefined : startEmbeddedPostgres({ home })))
    .catch(() => undefined);
};

const checksFor = (config: Config): Record<Group, Checks> => {
  const sandbox = async (): Promise<string> =>
    (await readUpRecord(config.LASTRO_HOME))?.sandbox ?? `http://127.0.0.1:${config.LASTRO_SANDBOX_PORT}`;
  return {
    configuration: routingChecks(config, process.env),
    installed: {
      node: () => checkNode(process.versions.node),
      'postgres binaries': () => checkBinaries(config),
      java: () => checkOptional('java', ['-version'], 'DynamoDB Local in `npm run test:peers`'),
      chromium: () => checkOptional('chromium', ['--version'], "the portal's tests in `npm test`"),
      machine: checkMachine,
    },
    data: {
      home: () => checkHome(config.LASTRO_HOME),
      disk: async () => diskFinding(await freeBytes(config.LASTRO_HOME)),
      'data version': () => checkDataVersion(config.LASTRO_HOME),
      ...(config.DOCUMENT_CERTIFICATE && { 'pdf certificate': () => checkDocumentCertificate(config) }),
      ...signatureChecks(config),
      secrets: () => checkSecrets(config),
      'table readers': () => checkTableReaders(config),
      mandates: () => checkMandates(config),
      orders: () => checkOrders(config),
      backup: () => checkBackup(config),
      ...backupStoreChecks(config),
      ...(config.DATABASE_URL && { 'server settings': () => checkServerSettings(config) }),
      ...extensionCheck(config),
      alerts: () => checkAlerts(config),
      processes: () => checkProcesses(config),
      'legal holds': () => checkHolds(config),
      'personal data': () => checkPersonalData(config),
    },
    reachable: {
      database: () => checkDatabase(config),
      'object store': () => checkObjectStore(config),
      'api port': () => checkPort(config),
      ...withPartnerAlerts(config, externalChecks(config, sandbox)),
      ...(config.MESSAGES_SQS_URL === undefined ? {} : { 'messages queue': () => checkQueue(config) }),
      ...(config.REDIS_URL === undefined ? {} : { redis: () => checkRedis(config) }),
    },
  };
};

const dataChecks = (config: Config): Record<Group, Checks> => {
  const { configuration, installed, data, reachable } = checksFor(config);
  const only = (checks: Checks, ...names: string[]): Checks =>
    Object.fromEntries(Object.entries(checks).filter(([name]) => names.includes(name)));

  return {
    configuration,
    installed: only(installed, 'node', 'postgres binaries', 'machine'),
    data: {
      ...only(
        data,
        'home',
        'disk',
        'data version',
        'table readers',
        'alerts',
        'legal holds',
        'personal data',
      ),
      secrets: () => checkDataSecrets(config),
      maintenance: () => checkMaintenance(config),
    },
    // `connections` is there only if their file is invalid.
    reachable: {
      ...only(reachable, 'database', 'object store', 'connections'),
      ...(reachable['connections'] ? {} : connectionChecks(config)),
    },
  };
};

const checkNode = (version: string): Finding =>
  Number(version.split('.')[0]) >= 24
    ? ok(`v${version}`)
    : fail(`v${version}`, 'Lastro needs Node 24: reinstall it with npm, and start it with `npx lastro up`.');

const checkBinaries = async (config: Config): Promise<Finding> => {
  if (config.DATABASE_URL) return ok('not needed: DATABASE_URL is set');
  const { postgres } = await findPostgresBinaries();
  const { stdout } = await run(postgres, ['-V']);
  const root = process.getuid?.() === 0 ? '; runs as a non-root user' : '';
  return ok(`${stdout.trim()}${root}`);
};

/** Checks a program that only development needs. Its absence is not a failure. */
const checkOptional = async (program: string, args: string[], use: string): Promise<Finding> => {
  const answer = await run(program, args, { timeout: 10_000 }).catch(() => undefined);
  if (!answer) return ok(`not installed; only needed for ${use}`);
  return ok((answer.stdout || answer.stderr).split('\n')[0] ?? program);
};

const checkMachine = (): Finding => {
  const memory = Math.round(totalmem() / megabyte);
  const found = `${plainCount(cpus().length, 'core')}, ${memory} MB of memory`;
  return memory < 1_500 ? warn(found, 'PostgreSQL and DuckDB need at least 2 GB of memory.') : ok(found);
};

const checkHome = async (home: string): Promise<Finding> => {
  try {
    await access(home, constants.R_OK | constants.W_OK | constants.X_OK);
    return ok(home);
  } catch (error) {
    if (codeOf(error) === 'ENOENT') return ok(`${home} (created at the first start)`);
    return fail(`${home} is not writable`, 'Run lastro as its owner, or set LASTRO_HOME to another folder.');
  }
};

/**
 * Returns the free space on a folder's disk. If the folder does not exist yet, uses its nearest existing
 * parent.
 */
const freeBytes = async (folder: string): Promise<number> => {
  try {
    const { bavail, bsize } = await statfs(folder);
    return bavail * bsize;
  } catch (error) {
    const parent = join(folder, '..');
    if (parent === folder) throw error;
    return freeBytes(parent);
  }
};

/** Rates the free disk space. Below 200 MB, PostgreSQL may stop when it needs new WAL segments. */
export const diskFinding = (bytes: number): Finding => {
  const found = `${Math.round(bytes / megabyte)} MB free`;
  if (bytes < 200 * megabyte)
    return fail(found, 'Free some space: orders are rejected when the disk is full.');
  return bytes < 2_000 * megabyte ? warn(found, 'Free some space soon.') : ok(found);
};

const checkDataVersion = async (home: string): Promise<Finding> => {
  const version = await readFile(join(home, 'postgres', 'data', 'PG_VERSION'), 'utf8').catch(() => undefined);
  if (version === undefined) return ok('no embedded database yet');
  const { version: own } = await findPostgresBinaries();
  if (version.trim() === own) return ok(`PostgreSQL ${own}`);
  return fail(
    `created by PostgreSQL ${version.trim()}, but the installed version is ${own}`,
    'Use the Lastro release that created it, or set LASTRO_HOME to another folder.',
  );
};

const checkDatabase = async (config: Config): Promise<Finding> => {
  const url = config.DATABASE_URL ?? (await findEmbeddedPostgres(config.LASTRO_HOME));
  if (url === undefined) return embeddedStopped;
  const pool = openInspectionPool(config, { url, max: 2, name: 'lastro doctor' });
  try {
    await checkServer(pool);
    if (config.MIGRATE_AT_START) await checkRightsToInstall(pool);
    const { rows } = await pool.query<{ server_version: string }>('SHOW server_version');
    const where = config.DATABASE_URL ? new URL(url).host : 'embedded, running';
    const found = `${where}, PostgreSQL ${rows[0]?.server_version}`;
    return (await isReplica(pool)) ? await checkReplica(pool, config.AWS_REGION, found) : ok(found);
  } catch (error) {
    if (error instanceof ExpectedError)
      return fail(error.message, 'Lastro will not start until this is fixed.');
    return fail(
      reasonOf(error),
      'Check DATABASE_URL, the network and the role; see docs/runbooks/database-away.md.',
    );
  } finally {
    await pool.end();
  }
};

const checkObjectStore = async (config: Config): Promise<Finding> => {
  // Do not create LASTRO_HOME here, because its absence is how a first start is recognised.
  if (!config.OBJECT_STORE && !existsSync(config.LASTRO_HOME))
    return ok(`${join(config.LASTRO_HOME, 'store')} (created at the first start)`);
  const { store, close } = await openConfiguredStore(config);
  const key = `.doctor/${process.pid}`;
  try {
    await store.put(key, 'probe');
    await store.remove(key);
    return ok(`${store.url} is writable`);
  } catch (error) {
    const found = `${store.url}: ${reasonOf(error)}`;
    return fail(
      found,
      'Check OBJECT_STORE, the credentials and write permissions; see docs/runbooks/store-fails.md.',
    );
  } finally {
    await close();
  }
};

/** Whether a `lastro api` is connected to this database, and what answers on the API's port is Lastro. */
const isOwnApi = async (config: Config): Promise<boolean> => {
  const processes = await withRunningDatabase(config, connectedProcesses).catch(() => undefined);
  return Boolean(processes?.api) && isLastroAt(localUrl(config.LASTRO_HOST, config.LASTRO_PORT));
};

/**
 * Whether a standby Lastro API is listening on the API's port: it is alive, but `/readyz` returns 503. This uses HTTP
 * because a standby has not yet opened the database connection that `connectedProcesses` counts.
 */
const isStandbyApi = async (config: Config): Promise<boolean> => {
  const url = localUrl(config.LASTRO_HOST, config.LASTRO_PORT);
  if (config.REGION_LEASE === undefined || !(await isLastroAt(url))) return false;

  const ready = await fetch(`${url}/readyz`, { signal: AbortSignal.timeout(timeoutMs) }).catch(
    () => undefined,
  );
  return ready?.status === 503;
};

const checkPort = async (config: Config): Promise<Finding> => {
  const { LASTRO_HOST: host, LASTRO_PORT: port } = config;
  const fault = await listenError(host, port);
  if (!fault) return ok(`${host}:${port} is free`);
  const record = await readUpRecord(config.LASTRO_HOME);
  if (record && (await servesPort(record, port)))
    return ok(`${record.api} is served by this installation (process ${record.pid})`);
  if (await isOwnApi(config)) return ok(`${host}:${port} is served by this installation's API`);
  if (await isStandbyApi(config)) return ok(`${host}:${port} is served by a Lastro API on standby`);
  return warn(
    `${host}:${port}: ${fault.code === 'EADDRINUSE' ? 'in use by another program' : fault.message}`,
    'Set LASTRO_PORT to a free port, or stop the other program.',
  );
};

const checkSandbox = async (url: string): Promise<Finding> => {
  const answer = await fetch(url, { signal: AbortSignal.timeout(timeoutMs) }).catch(() => undefined);
  if (answer) return ok(`${url} (sandbox) is reachable`);
  return warn(`${url} (sandbox) is unreachable`, 'Start it with `lastro up`, or configure the real systems.');
};

/** Returns the checks of the OIDC issuer, the partner systems and every other outbound connection. */
const externalChecks = (config: Config, sandbox: () => Promise<string>): Checks => {
  try {
    const connections = connectionChecks(config);
    if (config.OIDC_ISSUER !== undefined)
      return { ...identityChecks(config, config.OIDC_ISSUER), ...connections };
    const issuer = async (): Promise<Finding> =>
      usesSandbox(config) || (await readUpRecord(config.LASTRO_HOME))?.sandbox
        ? checkSandbox(`${await sandbox()}/oidc`)
        : ok(requireSetting(config, 'OIDC_ISSUER'));
    return {
      issuer,
      ...connections,
      ...(usesSandbox(config) && { partners: async () => checkSandbox(await sandbox()) }),
    };
  } catch (error) {
    return { connections: () => fail(reasonOf(error), 'Lastro will not start until this is fixed.') };
  }
};

const checkQueue = async (config: Config): Promise<Finding> => {
  const { GetQueueAttributesCommand, SQSClient } = await import('@aws-sdk/client-sqs');
  const client = new SQSClient({
    region: config.AWS_REGION,
    maxAttempts: 1,
    requestHandler: awsRequests(),
    endpoint: config.AWS_ENDPOINT_URL,
  });
  try {
    await client.send(
      new GetQueueAttributesCommand({ QueueUrl: config.MESSAGES_SQS_URL, AttributeNames: ['QueueArn'] }),
      { abortSignal: AbortSignal.timeout(timeoutMs) },
    );
    return ok(`${config.MESSAGES_SQS_URL} is reachable`);
  } catch (error) {
    return fail(
      `${config.MESSAGES_SQS_URL}: ${reasonOf(error)}`,
      'Check MESSAGES_SQS_URL and the credentials; messages wait in the outbox.',
    );
  } finally {
    client.destroy();
  }
};

const checkRedis = async (config: Config): Promise<Finding> => {
  const { Redis } = await import('ioredis');
  const redis = new Redis(config.REDIS_URL ?? '', {
    lazyConnect: true,
    connectTimeout: timeoutMs,
    maxRetriesPerRequest: 0,
    retryStrategy: () => null,
  });
  redis.on('error', () => {});
  try {
    await redis.connect();
    await redis.ping();
    return ok('reachable');
  } catch (error) {
    return warn(
      reasonOf(error),
      'Check REDIS_URL; only the in-memory cache is used while Redis is unavailable.',
    );
  } finally {
    redis.disconnect();
  }
};
