import { join } from 'node:path';
import { defineConfig } from 'vitest/config';
import { BaseSequencer, type TestSpecification } from 'vitest/node';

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

const suite = process.env.LASTRO_TEST_SUITE ?? 'everyday';
const include = separateSuites.includes(suite) ? [filesOf(suite)] : everyday;
const excludedKinds: Record<string, string[]> = {
  everyday: separateSuites,
  unit: [...separateSuites, 'pg', 's3', 'chromium'],
};
const excluded = excludedKinds[suite];

// Many tests start the program itself, and the tests are modules too: with their code compiled once, both start sooner.
process.env.NODE_COMPILE_CACHE = join(import.meta.dirname, 'node_modules/.cache/node');

/** Chromium's tests take minutes in one file: begun last, they would run alone while the other workers have nothing left. */
class LongestFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const isLong = ({ moduleId }: TestSpecification): number => Number(moduleId.includes('.chromium.'));
    return (await super.sort(files)).sort((one, other) => isLong(other) - isLong(one));
  }
}

export default defineConfig({
  test: {
    include,
    exclude: ['**/node_modules/**', ...(excluded ?? []).map(filesOf)],
    globalSetup: [suite === 'package' ? 'test/package/setup.ts' : 'test/services/run-setup.ts'],
    setupFiles: excluded ? ['test/services/file-setup.ts'] : [],
    // Far more than any test needs: the limit is for tests that hang, not for machines that are busy.
    testTimeout: excluded ? 180_000 : 1_800_000,
    hookTimeout: suite === 'package' ? 1_200_000 : 180_000,
    // The default of one second is too short for a busy machine.
    expect: { poll: { timeout: 60_000 } },
    // Tests wait for half of their time: three keep two processors busy.
    // The package tests share their installations, in one worker.
    maxWorkers: suite === 'package' ? 1 : 3,
    sequence: { sequencer: LongestFirst },
    // Tests make much and keep little: with more room for what is new, a tenth less CPU goes by.
    execArgv: ['--max-semi-space-size=64'],
    // Modules are loaded once a worker and not once a file, which was a third of the run. A test that changes
    // what a module keeps puts it back.
    isolate: false,
    // Node runs TypeScript by itself, as it runs the program: a quarter less work than through Vite. No test replaces
    // modules, so none has to be searched for that.
    experimental: { viteModuleRunner: false, nodeLoader: false },
    coverage: {
      include: ['src/**/*.ts'],
      exclude: ['**/*.test.ts', '**/*.d.ts'],
      reporter: ['text-summary', 'html', 'json', 'json-summary'],
    },
    reporters: process.env.CI === 'true' ? ['verbose'] : ['default'],
  },
});
