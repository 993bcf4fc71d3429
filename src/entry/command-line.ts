import { Command, CommanderError } from 'commander';
import { effectOf, honoursDryRun, isDryRun } from '../platform/cli/effects.ts';
import { protectGlobalFetch } from '../platform/connections/brotli.ts';
import { ExpectedError, expectedError } from '../platform/errors.ts';
import { findHome, ignoreInGit, isDedicated } from '../platform/home-dir.ts';
import { useProxy } from '../platform/proxy.ts';
import { ObjectNotFoundError } from '../platform/store/store.ts';
import { version } from '../platform/version.ts';
import { codeOf, firstError, messageOf } from '../shared/errors.ts';
import { type OpenCliContext, openCliContext } from './commands/context.ts';
import { commandGroups, commandSections } from './commands/groups.ts';
import { adviceFor } from './outside-failures.ts';
import { refuseFormerPrimary } from './recovery/former-primary.ts';

const projectsHelp = `Start with the example project that is closest to your work:
  lastro init desk       decide who may sign, and archive and report on orders
  lastro init medallion  build a lake from APIs and small files
  lastro init migration  move SQL Server to PostgreSQL
  lastro init credit     train and monitor a credit model`;

const helpForAll = (): Command => {
  const program = newProgram().helpCommand(false);
  program.description(`${program.description()}\n\n${projectsHelp}`);

  for (const [heading, groups] of Object.entries(commandSections)) {
    program.commandsGroup(`${heading}:`);
    for (const [name, { about }] of Object.entries(groups)) program.command(name).description(about);
  }
  return program.addHelpText(
    'after',
    '\nRun `lastro COMMAND --help` for details. Exit codes: 0 success, 1 failure or a negative result, 2 invalid usage or input.',
  );
};

const newProgram = (): Command =>
  new Command('lastro')
    .description('The signature-order desk of a bank and the lakehouse behind it.')
    .version(version)
    .exitOverride()
    .showHelpAfterError('(run with --help to see the options)');

/** The words that name a command, without `lastro`. */
export const commandPath = (command: Command): string =>
  command.parent ? `${commandPath(command.parent)} ${command.name()}`.trim() : '';

const refuseIgnoredDryRun = (command: Command): void => {
  if (isDryRun(command) && !honoursDryRun(command)) {
    throw new ExpectedError(`${commandPath(command)} has no --dry-run; nothing was changed`);
  }
};

const publishChanges = async (context: OpenCliContext, command: Command, begun: number): Promise<void> => {
  const effect = effectOf(command);
  const mayHaveWritten = effect === 'writes-journal' || effect === 'writes-tables';
  const pool = mayHaveWritten && (await context.openedPool());
  if (!pool) return;

  const journal = await import('../platform/journal/watch.ts');
  if (effect === 'writes-tables') {
    await journal.publishTableChanges(context, pool, performance.now() - begun);
  } else if (await journal.hasUnpublishedEntries(pool)) {
    await journal.publishOrWarn(context);
  }
};

/** Runs a command, and copies its journal entries to the object store. One that fails may have committed some too. */
const runAndPublish = async (
  program: Command,
  context: OpenCliContext,
  args: readonly string[],
): Promise<void> => {
  const begun = performance.now();
  let started = program;
  program.hook('preAction', (_, command) => {
    started = command;
  });

  try {
    await program.parseAsync(args, { from: 'user' });
  } catch (error) {
    // If the database is what failed, the command's own error says so.
    await publishChanges(context, started, begun).catch(() => {});
    throw error;
  }
  await publishChanges(context, started, begun);
};

/** Explains a missing object that no command handled, which usually means that the store is not the database's. */
const missingObject = (error: unknown): ExpectedError | undefined =>
  error instanceof ObjectNotFoundError
    ? new ExpectedError(
        `${error.message}. Check OBJECT_STORE. If the database was restored or moved, put its object store back too.`,
        1,
      )
    : undefined;

/** Explains a failure of the database, a store, the network or a file that no command handled. */
const outsideFailure = async (error: unknown): Promise<ExpectedError | undefined> => {
  const advice = await adviceFor(error);
  const reason = (messageOf(error) || codeOf(error)).replaceAll(/\s+/g, ' ').replace(/[. ]+$/, '');
  return advice === undefined ? undefined : new ExpectedError(`${reason}. ${advice}`, 1);
};

/** Stores the error of a command that a worker started. If that is impossible, the worker quotes standard error. */
const tellWorker = async (context: OpenCliContext, error: unknown, message: string): Promise<void> => {
  const jobId = context.env['LASTRO_RUN_JOB'];
  const pool = jobId && (await context.openedPool());
  if (!pool) return;

  const { storeFailure } = await import('../platform/jobs/outcomes/job-outcome.ts');
  await storeFailure(pool, jobId, error, message);
};

/** Runs one command line and returns its exit code: 0 success, 1 failure or a negative result, 2 invalid usage. */
export const runCommandLine = async (proc: NodeJS.Process, argv: readonly string[]): Promise<number> => {
  const args = argv[0] === 'help' ? [...argv.slice(1), '--help'] : argv;
  const context: OpenCliContext = Object.assign(openCliContext(proc), {
    refreshDownstream: async (tables: readonly string[]) =>
      (await import('../transforms/cli.ts')).refreshDownstream(context, tables),
  });
  const home = findHome(proc.env);
  const dedicated = isDedicated(home);
  try {
    useProxy();
    await protectGlobalFetch();
    const name = args[0] ?? '';
    const group = Object.hasOwn(commandGroups, name) ? commandGroups[name] : undefined;
    const program = group ? newProgram() : helpForAll();
    if (group) (await group.load(args[1])).register(program, context);
    if (args.length === 0) {
      proc.stderr.write(program.helpInformation());
      return 2;
    }
    program.hook('preAction', (_, command) => refuseIgnoredDryRun(command));
    program.hook('preAction', (_, command) => context.begin(command));
    program.hook('preAction', (_, command) => refuseFormerPrimary(context, command));
    await runAndPublish(program, context, args);
    return context.exitCode();
  } catch (failure) {
    const error = firstError(failure);
    if (error instanceof CommanderError) return error.exitCode === 0 ? 0 : 2;
    const known = expectedError(error) ?? missingObject(error) ?? (await outsideFailure(error));
    const message = known?.message ?? `unexpected failure: ${messageOf(error)}`;
    await tellWorker(context, error, message).catch(() => {});
    if (known) {
      proc.stderr.write(`lastro: ${known.message}\n`);
      return known.exitCode;
    }
    // Print the message last, because a worker that spawned this process may quote the last line of stderr.
    const [words, stack] = error instanceof Error ? [error.message, error.stack] : [String(error), ''];
    proc.stderr.write(`${stack}\nlastro: unexpected failure: ${words.replaceAll(/\s*\n\s*/g, ' ')}\n`);
    return 1;
  } finally {
    await context.close();
    // Even a command that writes only keys or temporary files creates LASTRO_HOME, which Git must ignore.
    if (dedicated) await ignoreInGit(home);
  }
};
