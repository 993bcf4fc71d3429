import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readFileSync } from 'node:fs';
import { mkdir, open, rename, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Job } from './jobs.ts';
import { type Skip, skipsIn } from './skips.ts';

export type Check = {
  /** The folder for the results and logs of all commits. */
  folder: string;
  commit: string;
  seed: string;
  limitMs: number;
  /** Throws if the checkout differs from `commit`. */
  requireUnchanged: () => void;
  signal: AbortSignal;
};

export type Result = {
  commit: string;
  seed: string;
  startedAt: string;
  seconds: number;
  outcome: 'passed' | 'failed' | 'timed out';
  skips: Skip[];
};

const folderOf = ({ folder, commit, seed }: Check): string => join(folder, `${commit}-seed-${seed}`);
const resultFile = (check: Check, job: Job): string => join(folderOf(check), `${job.name}.json`);
export const logFile = (check: Check, job: Job): string => join(folderOf(check), `${job.name}.log`);

/** Returns a job's latest result for this commit and seed. */
export const resultOf = (check: Check, job: Job): Result | undefined => {
  const file = resultFile(check, job);
  return existsSync(file) ? JSON.parse(readFileSync(file, 'utf8')) : undefined;
};

const execute = async (check: Check, job: Job): Promise<Result['outcome']> => {
  const [program, ...args] = job.command;
  const env = {
    ...process.env,
    CI: 'true',
    NO_COLOR: '1',
    LASTRO_TEST_SEED: check.seed,
    LASTRO_TEST_SHARD: '1/1',
    LASTRO_TEST_PART: '',
    ...job.env,
  };
  await using log = await open(logFile(check, job), 'w');

  // The job gets its own process group, so that stopping it also stops the servers that its tests started.
  const child = spawn(program, args, { env, detached: true, stdio: ['ignore', log.fd, log.fd] });
  const timeout = AbortSignal.timeout(check.limitMs);

  try {
    const [code] = await once(child, 'exit', { signal: AbortSignal.any([check.signal, timeout]) });
    return code === 0 ? 'passed' : 'failed';
  } catch (error) {
    if (child.pid) process.kill(-child.pid, 'SIGKILL');
    if (timeout.aborted) return 'timed out';
    throw error;
  }
};

/** Runs a job and records its result, unless it has already passed. An interrupted job records nothing. */
export const runJob = async (check: Check, job: Job): Promise<Result> => {
  const earlier = resultOf(check, job);
  if (earlier?.outcome === 'passed') return earlier;

  check.requireUnchanged();
  await mkdir(folderOf(check), { recursive: true });
  const startedAt = new Date();
  const ended = await execute(check, job);
  check.requireUnchanged();

  const skips = skipsIn(readFileSync(logFile(check, job), 'utf8'), job.titles);
  const hasForbiddenSkip = skips.some(({ reason }) => reason === null);
  const result: Result = {
    commit: check.commit,
    seed: check.seed,
    startedAt: startedAt.toISOString(),
    seconds: Math.round((Date.now() - startedAt.getTime()) / 1_000),
    outcome: ended === 'passed' && hasForbiddenSkip ? 'failed' : ended,
    skips,
  };

  const file = resultFile(check, job);
  await writeFile(`${file}.part`, `${JSON.stringify(result, null, 2)}\n`);
  await rename(`${file}.part`, file);
  return result;
};
