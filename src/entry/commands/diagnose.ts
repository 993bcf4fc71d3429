import type { Config } from '../../platform/config.ts';
import { findEmbeddedPostgres, startEmbeddedPostgres } from '../../platform/postgres/embedded.ts';
import { hasEmbeddedDatabase } from '../../recovery/recovery.ts';
import { firstError } from '../../shared/errors.ts';
import { checkTableReaders } from '../diagnose-lake.ts';
import { checkBackup, checkServerSettings } from '../doctor/backup-check.ts';
import { backupStoreChecks } from '../doctor/backup-store-checks.ts';
import { configFileChecks } from '../doctor/config-files.ts';
import { connectionChecks } from '../doctor/connection-checks.ts';
import { checkDataSecrets, checkHiddenSchedules, checkMaintenance } from '../doctor/data-checks.ts';
import { allWarnings } from '../doctor/definition-checks.ts';
import { checkDocumentCertificate } from '../doctor/document-certificate.ts';
import { extensionCheck } from '../doctor/extension-check.ts';
import { checkQueue, checkRedis, externalChecks } from '../doctor/external-checks.ts';
import { type Checks, describeError, type Finding, fail, ok, unchecked } from '../doctor/finding.ts';
import {
  checkBinaries,
  checkDataVersion,
  checkHome,
  checkMachine,
  checkNode,
  checkOptional,
  diskFinding,
  readFreeBytes,
} from '../doctor/machine-checks.ts';
import { checkMandates } from '../doctor/mandate-checks.ts';
import { checkOrders } from '../doctor/order-checks.ts';
import { ordersTableCheck } from '../doctor/orders-table-check.ts';
import { withPartnerAlerts } from '../doctor/partner-alerts.ts';
import { checkPort } from '../doctor/port-check.ts';
import { checkHolds, checkPersonalData } from '../doctor/privacy-checks.ts';
import { routingChecks } from '../doctor/route-check.ts';
import { checkSecrets } from '../doctor/secret-check.ts';
import { checkAlerts, checkProcesses } from '../doctor/service-checks.ts';
import { signatureChecks } from '../doctor/signature-checks.ts';
import { checkDatabase, checkObjectStore, embeddedStopped } from '../doctor/storage-checks.ts';
import { readUpRecord } from '../home-lock.ts';
import { adviceFor } from '../outside-failures.ts';
import { checkRecovery } from '../recovery/diagnose.ts';
import { checkSchemaVersion } from '../schema-check.ts';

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

const runCheck = async (
  group: Group,
  name: string,
  check: () => Finding | Promise<Finding>,
): Promise<Diagnosis> => {
  try {
    return { group, name, ...(await check()) };
  } catch (error) {
    const advice = (await adviceFor(firstError(error))) ?? `See docs/${pages[group]}.`;
    return { group, name, ...fail(describeError(error), advice) };
  }
};

/** Gives each warning about the definitions an entry of its own. */
export const diagnoseDefinitions = async (finding: Promise<Finding[]>): Promise<Diagnosis[]> => {
  const findings = await finding.catch((error: unknown) => [
    unchecked(describeError(error), `See docs/${pages.configuration}.`),
  ]);
  return findings.map((each) => ({ group: 'configuration', name: 'definitions', ...each }));
};

/** Checks only the files of the configuration folder, without the database or any other system. */
export const diagnoseConfigFolder = async (
  config: Config,
  env: NodeJS.ProcessEnv,
  { secrets = true } = {},
): Promise<Diagnosis[]> =>
  Promise.all(
    Object.entries(await configFileChecks(config, env, { secrets })).map(([name, check]) =>
      runCheck('configuration', name, check),
    ),
  );

/**
 * Checks the machine and the systems that Lastro depends on. The only write is a probe object in the object store. A check
 * that throws is reported as `fail` with the error's message, and the others still run.
 */
export const diagnose = async (config: Config): Promise<Diagnosis[]> => {
  const checks = config.WORKER_ROLE === 'data' ? listDataChecks(config) : listChecks(config);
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

  const checking = groups.flatMap((group) =>
    Object.entries(checks[group]).map(([name, check]) => runCheck(group, name, check)),
  );
  const [warnings, ...found] = await Promise.all([
    diagnoseDefinitions(allWarnings(config, process.env)),
    ...checking,
  ]).finally(() => started?.stop());

  // This check runs alone, because it starts and stops the embedded server itself.
  return [...warnings, ...found, await runCheck('data', 'recovery', () => checkRecovery(config))];
};

/**
 * Starts a stopped embedded database, so that its data can be checked. The `schema` check reports a failure to start.
 */
const startIfStopped = async ({ DATABASE_URL: url, LASTRO_HOME: home }: Config) => {
  if (url !== undefined || !hasEmbeddedDatabase(home)) return undefined;
  return findEmbeddedPostgres(home)
    .then((running) => (running ? undefined : startEmbeddedPostgres({ home })))
    .catch(() => undefined);
};

const listChecks = (config: Config): Record<Group, Checks> => {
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
      disk: async () => diskFinding(await readFreeBytes(config.LASTRO_HOME)),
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
      ...(config.LASTRO_CONSOLIDATIONS && { consolidations: () => checkHiddenSchedules(config) }),
      alerts: () => checkAlerts(config),
      processes: () => checkProcesses(config),
      'legal holds': () => checkHolds(config),
      'personal data': () => checkPersonalData(config),
    },
    reachable: {
      database: () => checkDatabase(config),
      'object store': () => checkObjectStore(config),
      'api port': () => checkPort(config),
      ...ordersTableCheck(config),
      ...withPartnerAlerts(config, externalChecks(config, sandbox)),
      ...(config.MESSAGES_SQS_URL === undefined ? {} : { 'messages queue': () => checkQueue(config) }),
      ...(config.REDIS_URL === undefined ? {} : { redis: () => checkRedis(config) }),
    },
  };
};

const listDataChecks = (config: Config): Record<Group, Checks> => {
  const { configuration, installed, data, reachable } = listChecks(config);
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
        'consolidations',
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
