import { openHttp } from '../platform/http/server.ts';
import { listenAt } from './ports.ts';
import { checkReadiness, type Parts, rateLimits } from './services.ts';

/**
 * Serves a worker's health checks and metrics on `LASTRO_HOST:LASTRO_WORKER_PORT`, with the same access
 * control as the API.
 */
export const serveWorkerHealth = async (
  parts: Pick<Parts, 'config' | 'db' | 'jobs' | 'metrics' | 'log' | 'authenticate'>,
): Promise<{ port: number; close: () => Promise<void> }> => {
  const { config, metrics, log, authenticate } = parts;
  const app = await openHttp({
    log,
    metrics,
    authenticate,
    limits: rateLimits(config),
    trustedProxies: config.LASTRO_TRUSTED_PROXIES,
    redisUrl: config.REDIS_URL,
    ready: () => checkReadiness(parts),
  });
  try {
    const url = await listenAt(app, {
      host: config.LASTRO_HOST,
      port: config.LASTRO_WORKER_PORT,
      what: "the worker's health and metrics",
      advice: 'LASTRO_WORKER_PORT to a free port, or to 0 for none',
    });
    return { port: Number(new URL(url).port), close: () => app.close() };
  } catch (error) {
    await app.close();
    throw error;
  }
};
