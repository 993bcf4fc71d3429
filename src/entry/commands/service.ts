import { once } from 'node:events';
import { type CliContext, type RegisterCommands, write } from '../../platform/cli/context.ts';
import { effect } from '../../platform/cli/effects.ts';
import type { WorkerRole } from '../../platform/jobs/roles.ts';
import { enterRegion } from '../../recovery/recovery.ts';
import { startApi } from '../api.ts';
import type { ProcessDeps } from '../base-services.ts';
import { openCommandPostgres } from '../command-postgres.ts';
import { handOverAlerts } from '../recovery/hand-over.ts';
import { openStandby, serveStandby } from '../recovery/standby.ts';
import { openParts, type Parts } from '../services.ts';
import { requireDataSecrets } from '../worker/data-secrets.ts';
import { openDataWorker } from '../worker/data-worker.ts';
import { startWorker } from '../worker.ts';
import { serveWorkerHealth } from '../worker-http.ts';
import { startShutdownTimeout } from './shutdown-timeout.ts';

type Running = {
  line: Record<string, unknown>;
  /** Shutdown functions, called in reverse order. */
  closers: (() => Promise<void>)[];
};

/** Runs one service until SIGINT or SIGTERM, then finishes the running requests and jobs. */
const run = async <Opened extends Pick<Parts, 'alerts' | 'db' | 'close'>>(
  { config: configOf, stdout, stderr, signal }: CliContext,
  service: 'api' | 'worker',
  open: (deps: ProcessDeps) => Promise<Opened>,
  start: (parts: Opened) => Promise<Running>,
): Promise<void> => {
  const config = configOf();
  await using closing = new AsyncDisposableStack();
  const notice = (line: string): void => void stderr.write(`lastro: ${line}\n`);
  const standby = await openStandby(config, service);
  closing.defer(() => standby?.close());
  const stopServing = await serveStandby(config, service, standby);
  closing.defer(stopServing);
  const region = await enterRegion(config, { signal, notice, onStandby: standby?.onStandby });
  closing.defer(region.close);
  standby?.onActive();

  const postgres = await openCommandPostgres(config, stderr, undefined, { isService: true });
  closing.defer(postgres.close);
  // This pool was needed only for the schema upgrade. The service opens its own.
  await postgres.pool.end();
  const parts = await open({ config, databaseUrl: postgres.url });
  closing.defer(parts.close);
  region.onTakeover(handOverAlerts(parts));
  await stopServing();
  const { line, closers } = await start(parts);
  for (const close of closers) closing.defer(close);
  await parts.alerts.start();
  await write(stdout, `${JSON.stringify({ service, pid: process.pid, ...line })}\n`);
  if (!signal.aborted) await once(signal, 'abort');
  stderr.write(`lastro: stopping the ${service} once running requests and jobs are finished\n`);
  startShutdownTimeout(stderr);
};

const notes = `
Needs OIDC_ISSUER. Without PARTNERS_URL, orders are decided from stored mandates (lastro mandates).
Without DATABASE_URL, the embedded PostgreSQL of LASTRO_HOME is used.
When it is ready it prints one line of JSON. Any number of processes may run on one database.

Examples:
  PARTNERS_URL=https://partners.example OIDC_ISSUER=https://id.example lastro api
  DATABASE_URL=postgres://… OBJECT_STORE=s3://lake/desk LASTRO_HOST=0.0.0.0 lastro api`;

export const registerApi: RegisterCommands = (program, context) => {
  effect(program.command('api'), 'operates')
    .description('run only the API, for production')
    .addHelpText('after', notes)
    .action(() =>
      run(
        context,
        'api',
        (deps) => openParts(deps, { service: 'api', works: false }),
        async (parts) => {
          const api = await startApi(parts);
          return { line: { url: api.url }, closers: [api.close, api.endConnections] };
        },
      ),
    );
};

/** `lastro worker`, without `--once`. */
export const runWorker = async (context: CliContext, role: WorkerRole | undefined): Promise<void> => {
  if (role === 'data') await requireDataSecrets(context.config());
  const open = (deps: ProcessDeps): ReturnType<typeof openDataWorker> =>
    role === 'data' ? openDataWorker(deps) : openParts(deps, { service: 'worker', works: true, role });

  await run(context, 'worker', open, async (parts) => {
    const worker = await startWorker(parts);
    if (parts.config.LASTRO_WORKER_PORT === 0) return { line: { role }, closers: [worker.close] };

    const health = await serveWorkerHealth(parts).catch(async (error: unknown) => {
      await worker.close();
      throw error;
    });
    return { line: { role, port: health.port }, closers: [health.close, worker.close] };
  });
};
