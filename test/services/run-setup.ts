import { chmod, mkdir, mkdtemp, readdir, rm, statfs } from 'node:fs/promises';
import { freemem, tmpdir } from 'node:os';
import { join } from 'node:path';
import type { TestProject } from 'vitest/node';
import { processExists } from '../../src/platform/cli/temp-dir.ts';
import { findEmbeddedPostgres, startEmbeddedPostgres } from '../../src/platform/postgres/embedded.ts';
import { readMigrations } from '../../src/platform/postgres/migrations.ts';

declare module 'vitest' {
  interface ProvidedContext {
    /** Home of the run's PostgreSQL, which the first test that needs it starts. */
    postgresHome: string;
    /** The migrations as they were at the run's start, as JSON. */
    postgresMigrations: string;
  }
}

const prefix = 'lastro-test-';
const homeIn = (folder: string): string => join(folder, 'postgres-home');

/**
 * Gives the run a folder for all its temporary files, and in it a home for one PostgreSQL without fsync. That is started
 * by the first test that asks for a database (`testDatabase`), so that runs without any pay nothing, and stopped and
 * removed with the folder here at the end.
 */
export default async (project: TestProject): Promise<() => Promise<void>> => {
  const parent = await parentFolder();
  await sweepKilledRuns(parent);
  const folder = await mkdtemp(join(parent, `${prefix}${process.pid}-`));
  const home = homeIn(folder);
  await mkdir(home);
  // PostgreSQL does not run as root.
  if (process.getuid?.() === 0) for (const path of [folder, home]) await chmod(path, 0o711);
  process.env['TMPDIR'] = folder;
  project.provide('postgresHome', home);
  project.provide('postgresMigrations', JSON.stringify(await readMigrations()));
  return () => stopAndRemove(folder);
};

const memory = '/dev/shm';
const roomy = 8 * 1024 ** 3;

/** Stores wait for the disk after each file, and tests with them. Not in memory, where there is room. */
const parentFolder = async (): Promise<string> => {
  const free = await statfs(memory).then(
    ({ bavail, bsize }) => bavail * bsize,
    () => 0,
  );
  return Math.min(free, freemem()) > roomy ? memory : tmpdir();
};

/** The server may still count a worker that has just ended as a user, and then goes on: so it is asked again. */
const stopAndRemove = async (folder: string): Promise<void> => {
  const home = homeIn(folder);
  for (let tries = 0; tries < 100 && (await findEmbeddedPostgres(home)); tries++) {
    await (await startEmbeddedPostgres({ home, durable: false })).stop();
  }
  await rm(folder, { recursive: true, force: true });
};

/** A run that was killed leaves its folder, and its server with it. */
const sweepKilledRuns = async (parent: string): Promise<void> => {
  for (const name of await readdir(parent)) {
    const pid = new RegExp(`^${prefix}(\\d+)-`).exec(name)?.[1];
    if (pid === undefined || processExists(Number(pid))) continue;
    await stopAndRemove(join(parent, name)).catch(() => {});
  }
};
