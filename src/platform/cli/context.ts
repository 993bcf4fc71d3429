import type { Readable, Writable } from 'node:stream';
import type { Command } from 'commander';
import type { Pool } from 'pg';
import type { Config } from '../config.ts';

/**
 * The I/O and services available to a command. Standard output carries only the result; progress and logs go
 * to `stderr`. `postgres` is lazy: a command that never calls it starts no database.
 */
export type CliContext = {
  /** Refreshes these derived tables and those downstream, and returns a line for each. Only the entry point knows them all. */
  readonly refreshDownstream?: (tables: readonly string[]) => Promise<string[]>;
  readonly env: NodeJS.ProcessEnv;
  readonly stdin: Readable;
  readonly stdout: Writable;
  readonly stderr: Writable & { isTTY?: boolean };
  /** Aborted on SIGINT and SIGTERM: long work stops at its next safe point. */
  readonly signal: AbortSignal;
  readonly config: () => Config;
  /**
   * Returns a pool on `DATABASE_URL`, or on the embedded PostgreSQL, which is started if needed. Migrations
   * are applied.
   */
  readonly postgres: () => Promise<Pool>;
  /** Returns the reason if the command may not run here. `postgres` then rejects with it. */
  readonly refusal?: () => Error | undefined;
  /** Sets the exit code of a command that ends without throwing: 1 for a negative result, 2 for invalid input. */
  readonly setExitCode: (code: 1 | 2) => void;
};

/** Adds a feature's commands to the CLI program. Each feature's `cli.ts` exports one such function. */
export type RegisterCommands = (program: Command, context: CliContext) => void;

/**
 * Writes to a stream and waits for the flush, so that large output to a slow pipe is neither buffered nor
 * truncated.
 */
export const write = (stream: Writable, text: string | Uint8Array): Promise<void> =>
  new Promise((resolve, reject) => {
    stream.write(text, (error) => (error ? reject(error) : resolve()));
  });

/** Prints a command's result: one line of JSON for programs, otherwise text. */
export const writeOutput = (
  { stdout }: Pick<CliContext, 'stdout'>,
  json: boolean | undefined,
  value: unknown,
  text: string,
): Promise<void> => write(stdout, json ? `${JSON.stringify(value)}\n` : `${text}\n`);

/** Runs `work` with a resource and closes the resource afterwards, even if `work` throws. */
export const withOpened = async <Opened extends { readonly close: () => Promise<void> }, Result>(
  opening: Promise<Opened>,
  work: (opened: Opened) => Promise<Result>,
): Promise<Result> => {
  const opened = await opening;
  try {
    return await work(opened);
  } finally {
    await opened.close();
  }
};
