import { readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { z } from 'zod';
import { homeSecret } from '../platform/security/home-secret.ts';

/**
 * The files that an installation creates once, outside its database: keys, secrets and the database password.
 */
const homeFiles = z.strictObject({
  password: z.string(),
  secrets: z.record(z.string().regex(/^[\w.-]+$/), z.string()),
});

/**
 * Files left out of a backup: `up.json`, which describes the running process, and secrets that are still
 * being written (see `homeSecret`).
 */
const temporary = /^up\.json|\.\d+\.[0-9a-f]{8}$/;

/** Returns the keys, secrets and database password in `LASTRO_HOME` as one JSON text, for a backup. */
export const readHomeFiles = async (home: string): Promise<string> => {
  const secrets: Record<string, string> = {};
  for (const entry of await readdir(home, { withFileTypes: true }))
    if (entry.isFile() && !temporary.test(entry.name))
      secrets[entry.name] = await readFile(join(home, entry.name), 'utf8');
  const password = await readFile(join(home, 'postgres', 'password'), 'utf8');
  return JSON.stringify({ password, secrets } satisfies z.output<typeof homeFiles>);
};

/**
 * Writes the database password beside the restored data folder, and each secret atomically into
 * `LASTRO_HOME`. Existing secrets are kept.
 */
export const writeHomeFiles = async (home: string, postgres: string, text: string): Promise<void> => {
  const { password, secrets } = homeFiles.parse(JSON.parse(text));
  await writeFile(join(postgres, 'password'), password, { mode: 0o600 });
  for (const [name, content] of Object.entries(secrets))
    await homeSecret(join(home, name), () => content.trimEnd());
};
