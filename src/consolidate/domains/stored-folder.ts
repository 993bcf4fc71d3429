// A schedule outlives the workspace that added it. If its domains are in the configuration folder, the stored path
// marks where that folder ends, as in `/srv/config/./files/domains`.

import { existsSync } from 'node:fs';
import { join, resolve, sep } from 'node:path';

const mark = `${sep}.${sep}`;

const configRoot = (): string | undefined => process.env['LASTRO_CONFIG_ROOT'];

/** Returns the absolute path to store for a folder of domains. */
export const storedFolder = (folder: string): string => {
  const path = resolve(folder);
  const root = configRoot();
  return root && path.startsWith(root + sep) ? root + mark + path.slice(root.length + 1) : path;
};

/** Finds a stored folder in this process's configuration folder or, failing that, at its original path. */
export const currentFolder = (stored: string): string => {
  const [, inConfig] = stored.split(mark);
  const root = configRoot();
  const moved = root && inConfig && join(root, inConfig);
  return moved && existsSync(moved) ? moved : resolve(stored);
};

/** Returns a stored input with the paths at which this process finds its domains and schemas. */
export const withCurrentFolder = <
  Input extends { domains?: string | undefined; schema?: string | undefined },
>(
  input: Input,
): Input => ({
  ...input,
  ...(input.domains && { domains: currentFolder(input.domains) }),
  ...(input.schema && { schema: currentFolder(input.schema) }),
});
