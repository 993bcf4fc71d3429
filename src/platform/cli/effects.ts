// What a command declares about its effects, beside its action. The command line acts on these declarations.

import type { Command } from 'commander';

const readers = new WeakSet<Command>();
const journalWriters = new WeakSet<Command>();
const tableWriters = new WeakSet<Command>();

/** Declares that a command changes nothing, so it may ignore a `--dry-run` that it inherits. */
export const onlyReads = (command: Command): Command => {
  readers.add(command);
  return command;
};

/**
 * Declares that a command may add to the recovery journal, usually through a database trigger. The command line then
 * copies the entries to the object store, because an API or worker might not be running.
 */
export const writesJournal = (command: Command): Command => {
  journalWriters.add(command);
  return command;
};

/**
 * Declares that a command loads or builds tables. The command line copies the recovery journal after the runs that
 * add to it, such as a build that completes a receipt.
 */
export const writesTables = (command: Command): Command => {
  tableWriters.add(command);
  return command;
};

export const isTableWriter = (command: Command): boolean => tableWriters.has(command);

export const isJournalWriter = (command: Command): boolean => journalWriters.has(command);

export const isDryRun = (command: Command): boolean => command.optsWithGlobals()['dryRun'] === true;

/** Whether `--dry-run` keeps a command from acting. A subcommand accepts its parent's flag, whether or not it reads it. */
export const honoursDryRun = (command: Command): boolean =>
  readers.has(command) || command.options.some(({ long }) => long === '--dry-run');
