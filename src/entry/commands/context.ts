import type { Command } from 'commander';
import type { Pool } from 'pg';
import type { CliContext } from '../../platform/cli/context.ts';
import { declaredEffect, effectOf, type Needs } from '../../platform/cli/effects.ts';
import type { Config } from '../../platform/config.ts';
import { withSandbox } from '../../platform/sandbox.ts';
import { mayCreateDatabase, requireBackupStore } from '../installation/existing.ts';

const usesConfigFolder = ({ needsSettings }: Needs, source: string): boolean =>
  needsSettings === undefined || (needsSettings === 'local' && !source.startsWith('s3://'));

/** Opens the database as the command's declaration allows. */
const openPostgresFor = async (
  command: Command,
  config: Config,
  stderr: NodeJS.WriteStream,
): Promise<{ pool: Pool; close: () => Promise<void> }> => {
  const { openCommandPostgres } = await import('../command-postgres.ts');
  const effect = effectOf(command);

  return openCommandPostgres(config, stderr, undefined, {
    mustExist: !mayCreateDatabase(command, config),
    onlyReads: effect === 'reads' || effect === 'writes-files',
    neverMigrates: declaredEffect(command)?.neverMigrates ?? false,
  });
};

/**
 * Adds the configuration folder's settings to both `env`, for this process, and `inherited`, for its child
 * processes.
 */
const applyConfigFolder = async (env: NodeJS.ProcessEnv, inherited: NodeJS.ProcessEnv): Promise<void> => {
  const { configFolderSettings } = await import('../installation/config-folder.ts');
  const { trustConfiguredAuthorities } = await import('../../platform/connections/authorities.ts');
  const settings = await configFolderSettings(env);
  for (const each of [env, inherited]) Object.assign(each, settings);
  trustConfiguredAuthorities(settings);
};

export type OpenCliContext = CliContext & {
  /**
   * Records the command that is about to run, and loads the settings that it needs.
   * @throws ExpectedError if the configuration folder cannot be used, or the command needs a backup store and there is none
   */
  readonly begin: (command: Command) => Promise<void>;
  /** Keeps the command from opening the database. */
  readonly refuse: (reason: Error) => void;
  /** Removes the signal handlers and closes the database, if the command opened it. */
  readonly close: () => Promise<void>;
  /** The exit code that the command has set, or 0. */
  readonly exitCode: () => number;
  /** The pool, if the command has opened the database. */
  readonly openedPool: () => Promise<Pool | undefined>;
};

/** Creates the CLI context for this process. */
export const openCliContext = (proc: NodeJS.Process): OpenCliContext => {
  const abort = new AbortController();
  let abortedAt = 0;
  const stop = (): void => {
    if (!abort.signal.aborted) {
      abortedAt = Date.now();
      abort.abort();
      return;
    }
    // npm forwards the Ctrl-C that the terminal has already sent, so one key press arrives as two signals.
    if (Date.now() - abortedAt < 1_000) return;
    proc.stderr.write('lastro: forced exit; unfinished work resumes at the next start\n');
    proc.exit(130);
  };
  proc.on('SIGINT', stop);
  proc.on('SIGTERM', stop);
  // If the reader closes the pipe (`| head`), exit quietly instead of with a stack trace.
  proc.stdout.on('error', (error: NodeJS.ErrnoException) => {
    if (error.code === 'EPIPE') proc.exit(0);
    proc.stderr.write(`lastro: cannot write to standard output: ${error.message}\n`);
    proc.exit(1);
  });

  const env = withSandbox(proc.env);
  let opened: Promise<{ pool: Pool; close: () => Promise<void> }> | undefined;
  let running: Command | undefined;
  let refusal: Error | undefined;
  let exitCode = 0;
  let readConfig = (): Config => {
    throw new Error(`the settings are not loaded for the command ${running?.name()}`);
  };
  return {
    begin: async (command) => {
      running = command;
      const needs: Needs = declaredEffect(command) ?? {};
      if (needs.needsSettings === 'none') return;

      const { parseConfig } = await import('../../platform/config.ts');
      const { misspeltSettings } = await import('../installation/misspelt-settings.ts');
      readConfig = () => parseConfig(env);
      for (const warning of misspeltSettings(proc.env)) {
        const { settingMisspeltNotice } = await import('../installation/notices.ts');
        proc.stderr.write(`lastro: warning: ${settingMisspeltNotice({ warning }).message}\n`);
      }

      const source = env['LASTRO_CONFIG'];
      if (source && usesConfigFolder(needs, source)) await applyConfigFolder(env, proc.env);
      if (needs.readsBackups) requireBackupStore(readConfig());
    },
    env,
    stdin: proc.stdin,
    stdout: proc.stdout,
    stderr: proc.stderr,
    signal: abort.signal,
    config: () => readConfig(),
    refuse: (reason) => {
      refusal = reason;
    },
    refusal: () => refusal,
    postgres: async () => {
      if (refusal) throw refusal;
      if (!running) throw new Error('no command has begun');

      opened ??= openPostgresFor(running, readConfig(), proc.stderr);
      return (await opened).pool;
    },
    setExitCode: (code) => {
      exitCode = code;
    },
    exitCode: () => exitCode,
    openedPool: async () => (await opened)?.pool,
    close: async () => {
      proc.off('SIGINT', stop);
      proc.off('SIGTERM', stop);
      if (opened) await (await opened.catch(() => undefined))?.close();
    },
  };
};
