import type { Writable } from 'node:stream';
import { processName } from '../platform/cli/temp-dir.ts';
import type { Config } from '../platform/config.ts';
import { ExpectedError } from '../platform/errors.ts';
import { makeHome } from '../platform/home-dir.ts';
import { requireSetting, usesSandbox } from '../platform/real-systems.ts';
import { type EnteredRegion, enterRegion } from '../recovery/recovery.ts';
import type { ProcessDeps } from './base-services.ts';
import { openCommandPostgres } from './command-postgres.ts';
import {
  lockHome,
  portalLinkOf,
  readUpRecord,
  removeUpRecord,
  type UpRecord,
  writeUpRecord,
} from './home-lock.ts';
import { describePortError, listenError, servesPort } from './ports.ts';
import { handOverAlerts } from './recovery/hand-over.ts';
import { type SandboxProcess, startSandboxProcess } from './sandbox-process.ts';

export type UpDeps = {
  config: Config;
  /** Whether to start the sandbox. By default it starts if no real system is configured. */
  sandbox?: boolean;
  stderr: Writable;
  /** Aborting this signal cancels the startup at the next step. */
  signal: AbortSignal;
};

export type Addresses = {
  readonly api: string;
  /** With the sandbox, this link carries its secret. */
  readonly portal: string;
  readonly docs: string;
  readonly sandbox: string | null;
  readonly issuer: string | null;
  readonly home: string;
  readonly pid: number;
};

export type Running = { readonly addresses: Addresses; readonly stop: () => Promise<void> };

/**
 * Starts PostgreSQL, the sandbox, the API and the worker, and returns their addresses. `stop` shuts them down
 * in reverse order: requests, then jobs, then their dependencies.
 * @throws ExpectedError if a setting is missing, a port is in use, `lastro up` already runs for this
 * LASTRO_HOME, or a service cannot start. Everything already started is stopped first.
 */
export const up = async ({
  config,
  sandbox = usesSandbox(config),
  stderr,
  signal,
}: UpDeps): Promise<Running> => {
  if (!sandbox) requireSetting(config, 'OIDC_ISSUER');
  const notice = (line: string): void => void stderr.write(`lastro: ${line}\n`);
  const { LASTRO_HOME: home } = config;
  await checkPorts(config, sandbox);

  await makeHome(home);

  await using starting = new AsyncDisposableStack();
  const region = await waitForRegion(config, signal, notice);
  starting.defer(() => region?.close());
  // Load the modules while PostgreSQL and the sandbox start in their own processes.
  const code = Promise.all([
    import('./services.ts'),
    import('./worker.ts'),
    import('./api.ts'),
    import('../alerts/alerts.ts'),
  ]);
  const box = sandbox ? startSandbox(home, config.LASTRO_SANDBOX_PORT, notice) : undefined;
  starting.defer(async () => (await box?.catch(() => undefined))?.stop());
  // Avoid an unhandled rejection: these errors are thrown when awaited below, after any from PostgreSQL.
  Promise.all([code, box]).catch(() => {});
  const postgres = await openCommandPostgres(config, stderr, undefined, { isService: true });
  starting.defer(postgres.close);
  // This pool was needed only for the schema upgrade. The services open their own.
  await postgres.pool.end();
  notice(
    config.DATABASE_URL
      ? 'connected to DATABASE_URL'
      : `PostgreSQL ${postgres.reused ? 'joined' : 'started'}`,
  );
  // Lock only the embedded database: a DATABASE_URL may be shared with Lastro on other machines.
  if (!config.DATABASE_URL) {
    const release = await lockHome(postgres.url);
    if (!release) throw alreadyUp(home, await readUpRecord(home));
    starting.defer(release);
  }
  const addresses = await box;
  if (addresses) notice(`sandbox started (${addresses.url})`);
  const [{ openParts }, { startWorker }, { startApi }, { exampleRoutes }] = await code;
  signal.throwIfAborted();

  const deps: ProcessDeps = {
    config: {
      ...config,
      // With port 0, the operating system has chosen the sandbox's port.
      ...(addresses && { LASTRO_SANDBOX_PORT: Number(new URL(addresses.url).port) }),
      OIDC_ISSUER: config.OIDC_ISSUER ?? addresses?.issuer,
      PARTNERS_URL: config.PARTNERS_URL ?? addresses?.url,
      MANDATES_FIRST: config.MANDATES_FIRST ?? config.PARTNERS_URL === undefined,
      // The mandate scopes are added only for the sandbox, because a real issuer may reject scopes that it
      // does not know.
      PORTAL_SCOPE: `${config.PORTAL_SCOPE}${config.OIDC_ISSUER ? '' : ' orders:contacts mandates:read mandates:write mandates:approve privacy:read privacy:write'}`,
      SMTP_URL: config.SMTP_URL ?? addresses?.smtp,
      // The example alert routes name fictitious people, so use them only with the sandbox's mail server,
      // which delivers nothing.
      ALERT_ROUTES: config.ALERT_ROUTES ?? (config.SMTP_URL || !addresses ? undefined : exampleRoutes),
    },
    databaseUrl: postgres.url,
  };
  const desk = await openParts(deps, { service: 'lastro', works: true });
  starting.defer(desk.close);
  region?.onTakeover(handOverAlerts(desk));
  const worker = await startWorker(desk, { hasSandbox: sandbox });
  starting.defer(worker.close);
  notice('worker started');
  signal.throwIfAborted();
  const api = await startApi(desk);
  starting.defer(api.close);
  notice(`API started (${api.url})`);
  await desk.alerts.start();

  const record: UpRecord = {
    pid: process.pid,
    process: processName(),
    api: api.url,
    sandbox: addresses?.url ?? null,
    signsInAtSandbox: deps.config.OIDC_ISSUER === addresses?.issuer,
    startedAt: new Date().toISOString(),
  };
  await writeUpRecord(home, record);
  starting.defer(() => removeUpRecord(home));
  const portal = await portalLinkOf(home, record);
  const parts = starting.move();
  return {
    addresses: {
      api: api.url,
      portal,
      docs: `${api.url}/docs`,
      sandbox: record.sandbox,
      issuer: deps.config.OIDC_ISSUER ?? null,
      home,
      pid: process.pid,
    },
    stop: () => parts.disposeAsync(),
  };
};

const startSandbox = async (
  home: string,
  port: number,
  notice: (line: string) => void,
): Promise<SandboxProcess> => {
  const box = await startSandboxProcess({ port, home });
  let stopping = false;
  void box.ended.then((words) => {
    if (!stopping) notice(`the sandbox exited; orders wait until lastro is restarted. ${words}`);
  });
  const stop = (): Promise<void> => {
    stopping = true;
    return box.stop();
  };
  return { ...box, stop };
};

const alreadyUp = (home: string, record: UpRecord | undefined): ExpectedError =>
  new ExpectedError(
    `lastro is already running on ${home}` +
      (record ? ` (process ${record.pid}, ${record.api})` : '') +
      '. Use that instance, stop it with `lastro down`, or set LASTRO_HOME to another folder to run a second one.',
    1,
  );

/** Checks the ports before anything starts. The error says if another Lastro process holds one. */
const checkPorts = async (config: Config, sandbox: boolean): Promise<void> => {
  const {
    LASTRO_HOME: home,
    LASTRO_HOST: host,
    LASTRO_PORT: port,
    LASTRO_SANDBOX_PORT: sandboxPort,
  } = config;
  const fault = await listenError(host, port);
  if (fault) {
    const record = await readUpRecord(home);
    if (fault.code === 'EADDRINUSE' && (await servesPort(record, port))) throw alreadyUp(home, record);
    throw describePortError(fault, {
      host,
      port,
      what: 'the API',
      advice: 'LASTRO_PORT (or --port) to a free port',
    });
  }
  const sandboxFault = sandbox && (await listenError('127.0.0.1', sandboxPort));
  if (sandboxFault) {
    const advice = 'LASTRO_SANDBOX_PORT to a free port, or use --no-sandbox';
    throw describePortError(sandboxFault, {
      host: '127.0.0.1',
      port: sandboxPort,
      what: 'the sandbox',
      advice,
    });
  }
};

/** Waits until this region is the active one, and meanwhile alerts if no region is. */
const waitForRegion = async (
  config: Config,
  signal: AbortSignal,
  notice: (line: string) => void,
): Promise<EnteredRegion | undefined> => {
  if (config.REGION_LEASE === undefined) return undefined;

  await using opened = new AsyncDisposableStack();
  const standby = await (await import('./recovery/standby.ts')).openStandby(config, 'lastro');
  opened.defer(() => standby?.close());
  const region = await enterRegion(config, { signal, notice, onStandby: standby?.onStandby });
  opened.defer(region.close);
  standby?.onActive();

  const kept = opened.move();
  return { ...region, close: () => kept.disposeAsync() };
};
