import { once } from 'node:events';
import { createServer, type IncomingMessage } from 'node:http';
import type { Config } from '../../platform/config.ts';
import { openMetrics } from '../../platform/metrics.ts';
import { registerStandbyMetrics } from '../../recovery/recovery.ts';
import { describePortError } from '../ports.ts';

export type StandbyServer = {
  /** Updates the standby's metric of the time since the active region last renewed its lease. */
  readonly onStandby: (leaseAgeMs: number) => void;
  /**
   * Called once this process's region holds the lease that makes it the active region. From then on the
   * process is starting up and no longer a standby.
   */
  readonly onActive: () => void;
  readonly close: () => Promise<void>;
};

/**
 * Whether a request comes directly from this machine. A process in the standby region cannot check tokens, so
 * it serves its metrics only to such requests.
 */
const isLocal = ({ socket, headers }: IncomingMessage): boolean =>
  ['127.0.0.1', '::1', '::ffff:127.0.0.1'].includes(socket.remoteAddress ?? '') &&
  headers['x-forwarded-for'] === undefined &&
  headers.forwarded === undefined;

/**
 * Serves `/livez` and `/metrics` until a process has started; everything else is 503. Without `/livez`, the orchestrator
 * would keep replacing standby processes, and a failover would have to wait for a new one.
 */
export const serveStandby = async (config: Config, service: 'api' | 'worker'): Promise<StandbyServer> => {
  const setting = service === 'api' ? 'LASTRO_PORT' : 'LASTRO_WORKER_PORT';
  const [host, port] = [config.LASTRO_HOST, config[setting]];
  if (config.REGION_LEASE === undefined || port === 0)
    return { onStandby: () => {}, onActive: () => {}, close: async () => {} };
  const metrics = openMetrics(service);
  const showLeaseAge = registerStandbyMetrics(metrics);
  let isStandby = false;
  const server = createServer((request, response) => {
    if (request.url === '/metrics' && isStandby && isLocal(request))
      metrics.metrics().then(
        (text) => response.writeHead(200, { 'content-type': metrics.contentType }).end(text),
        () => response.writeHead(500).end(),
      );
    else response.writeHead(request.url === '/livez' ? 200 : 503).end();
  });
  server.listen({ host, port });
  await once(server, 'listening').catch((error: NodeJS.ErrnoException) => {
    throw describePortError(error, {
      host,
      port,
      what: `the ${service}`,
      advice: `${setting} to a free port`,
    });
  });
  return {
    onStandby: (leaseAgeMs) => {
      isStandby = true;
      showLeaseAge(leaseAgeMs);
    },
    onActive: () => {
      isStandby = false;
    },
    close: async () => {
      server.closeAllConnections();
      await new Promise((resolve) => server.close(resolve));
    },
  };
};
