import type { CliContext } from '../src/platform/cli/context.ts';

/** Returns the URL of the sandbox that `lastro up` starts with these settings. */
export const sandboxAddress = (context: CliContext): string =>
  `http://127.0.0.1:${context.config().LASTRO_SANDBOX_PORT}`;
