import type { Config } from '../../platform/config.ts';
import { readUpRecord } from '../home-lock.ts';
import { connectedProcesses, withRunningDatabase } from '../installation/running.ts';
import { isLastroAt, listenError, localUrl, servesPort } from '../ports.ts';
import { type Finding, ok, timeoutMs, warn } from './finding.ts';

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

export const checkPort = async (config: Config): Promise<Finding> => {
  const { LASTRO_HOST: host, LASTRO_PORT: port } = config;
  const fault = await listenError(host, port);
  if (!fault) return ok(`${host}:${port} is free`);

  const record = await readUpRecord(config.LASTRO_HOME);
  if (record && (await servesPort(record, port))) {
    return ok(`${record.api} is served by this installation (process ${record.pid})`);
  }
  if (await isOwnApi(config)) return ok(`${host}:${port} is served by this installation's API`);
  if (await isStandbyApi(config)) return ok(`${host}:${port} is served by a Lastro API on standby`);

  return warn(
    `${host}:${port}: ${fault.code === 'EADDRINUSE' ? 'in use by another program' : fault.message}`,
    'Set LASTRO_PORT to a free port, or stop the other program.',
  );
};
