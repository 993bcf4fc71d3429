import type { Reporter, TestCase, TestModule } from 'vitest/node';
import type { Suite } from './suites.ts';

/** Returns the command that runs a test, if the suite left it out for its tags. */
const otherCommand = ({ tags }: TestCase, filter = ''): string | undefined => {
  if (tags.includes('long')) return filter.includes('!long') ? 'test:release' : undefined;
  if (filter === 'long') return tags.includes('slow') ? 'test:slow' : 'test';
  if (tags.includes('slow')) return filter.includes('!slow') ? 'test:slow' : undefined;
  return filter.startsWith('slow') ? 'test' : undefined;
};

const counted = (count: number, noun: string): string[] =>
  count === 0 ? [] : [`${count} ${noun}${count === 1 ? '' : 's'}`];

/** Lists the skipped tests with their reasons, and counts what the suite leaves to other commands. */
export const leftOutReporter = ({ tagsFilter, leftOut: files }: Suite): Reporter => ({
  onTestRunEnd(modules: readonly TestModule[]): void {
    const tests: Record<string, number> = {};
    for (const test of modules.flatMap((module) => [...module.children.allTests('skipped')])) {
      const command = otherCommand(test, tagsFilter);
      const result = test.result();
      const reason = result.state === 'skipped' && result.note ? ` (${result.note})` : '';

      if (command) tests[command] = (tests[command] ?? 0) + 1;
      else process.stdout.write(`\nskipped: ${test.module.relativeModuleId}: ${test.fullName}${reason}`);
    }

    for (const command of Object.keys({ ...files, ...tests })) {
      const counts = [
        ...counted(files[command] ?? 0, 'file'),
        ...counted(tests[command] ?? 0, 'tagged test'),
      ];
      process.stdout.write(`\nleft to npm run ${command}: ${counts.join(' and ')}`);
    }
    process.stdout.write('\n');
  },
});
