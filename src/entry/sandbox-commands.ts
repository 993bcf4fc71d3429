import { access } from 'node:fs/promises';
import type { RegisterCommands } from '../platform/cli/context.ts';
import { ExpectedError } from '../platform/errors.ts';

/**
 * Loads a module, usually a command group, from the sandbox. It is imported dynamically by URL, because src/ must not depend on
 * the sandbox and an installation may omit it.
 * @throws ExpectedError if the installation has no sandbox
 */
export const loadSandboxCommands = async <Module = { register: RegisterCommands }>(
  address: URL,
): Promise<Module> => {
  await access(address).catch(() => {
    throw new ExpectedError('this installation has no sandbox: use the npm package or a checkout');
  });
  return (await import(address.href)) as Module;
};
