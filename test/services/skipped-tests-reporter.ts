import type { Reporter, TestModule } from 'vitest/node';

/** Lists the skipped tests with their reasons, which Vitest's dot reporter only counts. */
export const skippedTestsReporter: Reporter = {
  onTestRunEnd(modules: readonly TestModule[]): void {
    for (const module of modules)
      for (const test of module.children.allTests('skipped')) {
        const result = test.result();
        const reason = result.state === 'skipped' && result.note ? ` (${result.note})` : '';
        process.stdout.write(`\nskipped: ${test.fullName}${reason}`);
      }
  },
};
