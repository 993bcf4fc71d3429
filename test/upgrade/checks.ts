import { messageOf } from '../../src/shared/errors.ts';

/** Runs one check of a scenario. If it fails, the later checks still run. */
export type Check = (name: string, run: () => Promise<unknown>) => Promise<void>;

/** Returns a scenario's `check`, and `summarise`, which prints how many passed. A failure sets the exit code. */
export const openChecks = (title: string): { check: Check; summarise: () => void } => {
  let [passed, total] = [0, 0];

  return {
    check: async (name, run) => {
      total += 1;
      try {
        await run();
        passed += 1;
      } catch (error) {
        console.log(`  FAILED ${name}\n${messageOf(error).replaceAll(/^/gm, '    ')}`);
        process.exitCode = 1;
      }
    },
    summarise: () => console.log(`${title}: ${passed} of ${total} checks passed`),
  };
};
