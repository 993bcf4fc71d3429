import { join } from 'node:path';
import { defineConfig } from 'vitest/config';
import { BaseSequencer, type TestSpecification } from 'vitest/node';
import { skippedTestsReporter } from './test/services/skipped-tests-reporter.ts';
import { slowFiles } from './test/slow-files.ts';

// A test's file name says what it needs: `x.test.ts` nothing, `x.pg.test.ts` PostgreSQL (embedded),
// `x.s3.test.ts` the local S3 stand-in. `x.crash.test.ts` (long), `x.peers.test.ts` (needs other
// programs) and `x.package.test.ts` (installs the package) have their own commands.
const everyday = [
  'src/**/*.test.ts',
  'sandbox/**/*.test.ts',
  'test/**/*.test.ts',
  'bench/**/*.test.ts',
  'portal/**/*.test.ts',
];
const separateSuites = ['crash', 'peers', 'package'];
const filesOf = (name: string): string => `**/*.${name}.test.ts`;

// `quick` and `slow` divide the everyday files between them. Without a suite, Vitest runs any of them by name.
const suite = process.env.LASTRO_TEST_SUITE ?? 'everyday';
const candidates = suite === 'slow' ? [...slowFiles] : everyday;
const include = separateSuites.includes(suite) ? [filesOf(suite)] : candidates;
const excludedKinds: Record<string, string[]> = {
  everyday: separateSuites,
  quick: separateSuites,
  slow: separateSuites,
  unit: [...separateSuites, 'pg', 's3', 'chromium'],
};
const excluded = excludedKinds[suite];
const localReporters = suite === 'quick' ? [skippedTestsReporter, 'dot'] : ['default'];

// Share Node's compile cache, so that the test files and the many Lastro processes that they spawn start
// faster.
process.env.NODE_COMPILE_CACHE = join(import.meta.dirname, 'node_modules/.cache/node');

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
    include,
    exclude: [
      '**/node_modules/**',
      ...(excluded ?? []).map(filesOf),
      ...(suite === 'quick' ? slowFiles : []),
    ],
    globalSetup: [suite === 'package' ? 'test/package/setup.ts' : 'test/services/run-setup.ts'],
    setupFiles: excluded ? ['test/services/file-setup.ts'] : [],
    // Far longer than any test needs, so that the timeout catches hung tests but not slow runs on a busy
    // machine.
    testTimeout: excluded ? 180_000 : 1_800_000,
    hookTimeout: suite === 'package' ? 1_200_000 : 180_000,
    // The default `expect.poll` timeout of one second is too short for a busy machine.
    expect: { poll: { timeout: 60_000 } },
    // Tests spend half of their time waiting, so three workers keep two processors busy. The package tests
    // run in one worker, because they share their installations.
    maxWorkers: suite === 'package' ? 1 : 3,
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
    reporters: process.env.CI === 'true' ? ['verbose'] : localReporters,
    silent: suite === 'quick' ? 'passed-only' : false,
  },
});
