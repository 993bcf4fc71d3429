import { join } from 'node:path';
import { defineConfig } from 'vitest/config';
import { BaseSequencer, type TestSpecification } from 'vitest/node';
import { leftOutReporter } from './test/services/runner/left-out-reporter.ts';
import { ProgressReporter } from './test/services/runner/progress-reporter.ts';
import { partOf, separateSuites, suiteNamed } from './test/services/runner/suites.ts';

const name = process.env.LASTRO_TEST_SUITE ?? 'everyday';
const suite = partOf(suiteNamed(name), process.env.LASTRO_TEST_PART);
const isEveryday = name !== 'long' && !separateSuites.includes(name);

const briefReporter = process.stdout.isTTY ? 'dot' : new ProgressReporter();
const localReporter = name === 'quick' ? briefReporter : 'default';
const reporter = process.env.CI === 'true' ? 'verbose' : localReporter;

// Share Node's compile cache, so that the test files and the many Lastro processes that they spawn start
// faster.
process.env.NODE_COMPILE_CACHE = join(import.meta.dirname, 'node_modules/.cache/node');

// A test that lacks AWS credentials must fail, instead of asking the machine for those of its role.
process.env.AWS_EC2_METADATA_DISABLED = 'true';

/**
 * Runs the Chromium test file first. It takes minutes, so if it started last it would run alone while the
 * other workers sat idle.
 */
class LongestFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const isLong = ({ moduleId }: TestSpecification): number => Number(moduleId.includes('.chromium.'));
    return (await super.sort(files)).sort((one, other) => isLong(other) - isLong(one));
  }
}

export default defineConfig({
  test: {
    include: suite.files,
    tags: [
      { name: 'slow', description: "Takes two seconds or more, and is not its capability's end-to-end test" },
      { name: 'long', description: 'A long variation of a scenario that a quicker test covers' },
      { name: 'chained', description: "The file's long tests build on the tests before them" },
      { name: 'extended', description: 'Left to a release job when all CI stages share one machine' },
    ],
    ...(suite.tagsFilter && { tagsFilter: [suite.tagsFilter] }),
    globalSetup: [name === 'package' ? 'test/package/setup.ts' : 'test/services/runner/run-setup.ts'],
    setupFiles: [
      'test/services/runner/process-state.ts',
      ...(name === 'package' ? [] : ['test/services/runner/file-setup.ts']),
    ],
    // Far longer than any test needs, so that the timeout catches hung tests but not slow runs on a busy
    // machine.
    testTimeout: isEveryday ? 180_000 : 1_800_000,
    hookTimeout: name === 'package' ? 1_200_000 : 180_000,
    // The default `expect.poll` timeout of one second is too short for a busy machine.
    expect: { poll: { timeout: 60_000 } },
    // Tests spend half of their time waiting, so three workers keep two processors busy. The package tests
    // run in one worker, because they share their installations.
    maxWorkers: name === 'package' ? 1 : 3,
    // An example of the manual uses about one processor.
    ...(name === 'package' && { maxConcurrency: 2 }),
    sequence: { sequencer: LongestFirst },
    // Tests allocate many short-lived objects, so a larger V8 young generation saves a tenth of the CPU time.
    execArgv: ['--max-semi-space-size=64'],
    // Load modules once per worker instead of once per test file, which would take a third of the run time. A
    // test that changes a module's state must restore it.
    isolate: false,
    // Let Node run the TypeScript directly, as it runs the product, which is a quarter less work than going
    // through Vite. No test mocks modules, so Vitest's loader for module mocks is off too.
    experimental: { viteModuleRunner: false, nodeLoader: false },
    coverage: {
      include: ['src/**/*.ts'],
      exclude: ['**/*.test.ts', '**/*.d.ts'],
      reporter: ['text-summary', 'html', 'json', 'json-summary'],
      reportOnFailure: true,
    },
    reporters: name === 'everyday' ? [reporter] : [leftOutReporter(suite), reporter],
    silent: name === 'quick' ? 'passed-only' : false,
  },
});
