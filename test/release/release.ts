// `npm run test:release`: runs the release jobs one at a time, and records each result with its commit.

import { execFileSync } from 'node:child_process';
import { matchesGlob } from 'node:path';
import { Command } from 'commander';
import { messageOf } from '../../src/shared/errors.ts';
import { recordDurations } from './durations.ts';
import { type Job, releaseJobs } from './jobs.ts';
import { type Check, logFile, resultOf, runJob } from './run-jobs.ts';

const durationsFile = 'test/release/durations.md';

const program = new Command('npm run test:release --')
  .description('Run the release jobs that have not yet passed on this commit.')
  .argument('[jobs...]', "names or patterns, such as 'crash-*' (default: all)")
  .option('--list', 'show the jobs and their results, and run nothing')
  .option('--names', "print the jobs' names as JSON, and run nothing")
  .option('--record [commit]', `add the jobs that passed on a commit to ${durationsFile} (default: this one)`)
  .option('--seed <number>', 'the seed of property tests that name none', '1')
  .parse();
const options = program.opts();

const git = (...args: string[]): string => execFileSync('git', args, { encoding: 'utf8' }).trim();

const interrupted = new AbortController();
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.once(signal, () => interrupted.abort());

const check: Check = {
  folder: '.release',
  commit: git('rev-parse', 'HEAD'),
  seed: options.seed,
  limitMs: 30 * 60_000,
  signal: interrupted.signal,
  requireUnchanged: () => {
    if (git('status', '--porcelain') !== '' || git('rev-parse', 'HEAD') !== check.commit)
      throw new Error(`the checkout differs from ${check.commit}. Commit your changes, and run this again.`);
  },
};

const all = releaseJobs();

const jobsMatching = (pattern: string): Job[] => {
  const found = all.filter(({ name }) => matchesGlob(name, pattern));
  return found.length > 0 ? found : program.error(`no job matches ${pattern}; --list shows them`);
};

const hasPassed = (job: Job): boolean => resultOf(check, job)?.outcome === 'passed';

const describeResult = (job: Job): string => {
  const result = resultOf(check, job);
  if (!result) return 'not run';

  const hint = result.outcome === 'passed' ? '' : `; see ${logFile(check, job)}`;
  const skips = result.skips.map(({ test, reason }) => `\n    skipped (${reason ?? 'NOT ALLOWED'}): ${test}`);
  return `${result.outcome} after ${(result.seconds / 60).toFixed(1)} min${hint}${skips.join('')}`;
};

if (!/^\d+$/.test(check.seed)) program.error(`--seed: expected a whole number, found ${check.seed}`);
const chosen = program.args.length > 0 ? [...new Set(program.args.flatMap(jobsMatching))] : all;

if (options.names) {
  console.log(JSON.stringify(chosen.map(({ name }) => name)));
} else if (options.record) {
  const commit = options.record === true ? check.commit : git('rev-parse', `${options.record}^{commit}`);
  const results = new Map(all.map((job) => [job.name, resultOf({ ...check, commit }, job)]));

  const passed = [...results.values()].filter((result) => result?.outcome === 'passed');
  if (passed.length === 0) program.error(`--record: no job has passed on ${commit}; run some first`);

  recordDurations(durationsFile, results);
  console.log(`recorded ${passed.length} of ${all.length} jobs on ${commit}`);
} else {
  for (const job of chosen) {
    process.stdout.write(job.name.padEnd(24));
    if (!options.list) await runJob(check, job).catch((error) => program.error(messageOf(error)));
    console.log(describeResult(job));
  }

  console.log(`\n${all.filter(hasPassed).length} of ${all.length} jobs have passed on ${check.commit}`);
  if (!options.list && !chosen.every(hasPassed)) process.exitCode = 1;
}
