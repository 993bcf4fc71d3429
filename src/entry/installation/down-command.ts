import { setTimeout as sleep } from 'node:timers/promises';
import { type CliContext, type RegisterCommands, writeOutput } from '../../platform/cli/context.ts';
import { effect } from '../../platform/cli/effects.ts';
import { jsonOption } from '../../platform/cli/json-option.ts';
import { isProcessRunning } from '../../platform/cli/temp-dir.ts';
import { ExpectedError } from '../../platform/errors.ts';
import { findEmbeddedPostgres, startEmbeddedPostgres } from '../../platform/postgres/embedded.ts';
import { hasEmbeddedDatabase } from '../../recovery/recovery.ts';
import { messageOf } from '../../shared/errors.ts';
import type { UpRecord } from '../home-lock.ts';
import { noInstallation } from './existing.ts';
import { connectedProcesses, findUp, withRunningDatabase } from './running.ts';

/** Jobs get 20 s to finish, and the embedded database up to 75 s to stop. */
const patienceMs = 120_000;

const stopUp = async ({ pid, process: name }: UpRecord, signal: AbortSignal): Promise<void> => {
  try {
    process.kill(pid, 'SIGTERM');
  } catch (error) {
    throw new ExpectedError(`cannot stop lastro up (process ${pid}): ${messageOf(error)}`, 1);
  }
  const deadline = performance.now() + patienceMs;
  while (isProcessRunning(name)) {
    if (performance.now() > deadline)
      throw new ExpectedError(
        `lastro up (process ${pid}) is still shutting down. Run \`lastro down\` again to stop it at once.`,
        1,
      );
    await sleep(100, undefined, { signal });
  }
};

const down = async (context: CliContext, { json }: { json?: boolean }): Promise<void> => {
  const config = context.config();
  const { LASTRO_HOME: home, DATABASE_URL: url } = config;
  const up = await findUp(home);
  if (!up && url === undefined && !hasEmbeddedDatabase(home)) throw noInstallation(config);
  const isEmbeddedRunning = async (): Promise<boolean> =>
    url === undefined && (await findEmbeddedPostgres(home)) !== undefined;
  const hadDatabase = await isEmbeddedRunning();
  if (up) await stopUp(up, context.signal);
  // The last process to disconnect stops the embedded server. Connecting and disconnecting therefore stops a
  // server that a killed process left running.
  if (await isEmbeddedRunning()) await (await startEmbeddedPostgres({ home })).stop();
  const isInUse = await isEmbeddedRunning();
  const stopped = [...(up ? ['lastro up'] : []), ...(hadDatabase && !isInUse ? ['PostgreSQL'] : [])];
  const connected = Object.entries((await withRunningDatabase(config, connectedProcesses)) ?? {});
  const services = connected.flatMap(([name, count]) => (count > 0 ? [`lastro ${name}`] : []));
  const running = [...services, ...(isInUse ? ['PostgreSQL'] : [])];
  const lines = [
    stopped.length > 0 ? `Stopped ${stopped.join(' and ')} in ${home}.` : `Nothing was stopped in ${home}.`,
    ...(running.length > 0
      ? [`Still running: ${running.join(', ')}. Stop the other lastro processes where you started them.`]
      : []),
  ];
  await writeOutput(context, json, { home, stopped, running }, lines.join('\n'));
  if (running.length > 0) context.setExitCode(1);
};

export const register: RegisterCommands = (program, context) => {
  effect(program.command('down'), 'operates', { needsSettings: 'environment' })
    .description('stop `lastro up` and the embedded database of this installation')
    .option(...jsonOption)
    .addHelpText(
      'after',
      `
Waits for running requests and jobs, and keeps all data. It does not stop \`lastro api\`, \`worker\` or \`backup\`, which
their supervisor would restart. Exit code 1 if anything is still running.

Examples:
  lastro down`,
    )
    .action((options: { json?: boolean }) => down(context, options));
};
