import { mkdir, mkdtemp, writeFile } from 'node:fs/promises';
import { dirname, join, resolve } from 'node:path';
import { workFolder } from '../../platform/cli/temp-dir.ts';
import { mapSettled } from '../../platform/concurrency.ts';
import { type Config, parseConfig } from '../../platform/config.ts';
import { readAuthorities } from '../../platform/connections/authorities.ts';
import { makeHome } from '../../platform/home-dir.ts';
import { openConfiguredStore } from '../../platform/store/configured-store.ts';
import type { Store } from '../../platform/store/store.ts';
import { codeOf, messageOf } from '../../shared/errors.ts';
import { folderError, isIgnored, manifestName, readLayout } from './config-layout.ts';

/**
 * Size limits of a configuration folder in S3. Every process downloads it at start-up, so they guard against
 * pointing at a data bucket by mistake.
 */
const limits = { files: 5_000, megabytes: 256 };

const listFiles = async (store: Store): Promise<string[]> => {
  const keys: string[] = [];
  let bytes = 0;
  for await (const { key, size } of store.list('')) {
    if (isIgnored(key)) continue;
    keys.push(key);
    bytes += size;
    if (keys.length > limits.files || bytes > limits.megabytes * 2 ** 20)
      throw new Error(`it has more than ${limits.files} files or ${limits.megabytes} MiB; check the prefix`);
  }
  if (keys.length === 0) throw new Error('it has no objects; check the bucket and the prefix');
  if (!keys.includes(manifestName))
    throw new Error(`it has no ${manifestName}, which shows that the upload is complete`);
  return keys;
};

/** Downloads the folder from S3 into this process's temporary folder, and returns the local path. */
const download = async (config: Config, url: string): Promise<string> => {
  try {
    const { store, close } = await openConfiguredStore({ ...config, OBJECT_STORE: url });
    try {
      const keys = await listFiles(store);
      await makeHome(config.LASTRO_HOME);
      // `mkdtemp` makes the folder unreadable to other users, which matters because it may hold private keys.
      const root = await mkdtemp(join(await workFolder(config.LASTRO_HOME), 'config-'));
      await mapSettled(keys, 8, async (key) => {
        await mkdir(dirname(join(root, key)), { recursive: true });
        await writeFile(join(root, key), await (await store.get(key)).bytes());
      });
      return root;
    } finally {
      await close();
    }
  } catch (error) {
    throw folderError(url, [messageOf(error) || codeOf(error)]);
  }
};

/**
 * Reads the folder that LASTRO_CONFIG names, and returns the variables to add to the environment: a path for
 * each file whose setting is unset, and LASTRO_CONFIG_ROOT, the local folder. A child process inherits them
 * instead of downloading again, so it uses the same files as its parent, even if S3 is unreachable.
 * @throws ExpectedError if the folder cannot be used
 */
export const configFolderSettings = async (env: NodeJS.ProcessEnv): Promise<Record<string, string>> => {
  const { LASTRO_CONFIG: source, LASTRO_CONFIG_ROOT: inherited } = env;
  if (!source || inherited) return {};
  const config = parseConfig(env);
  const root = source.startsWith('s3://') ? await download(config, source) : resolve(source);
  const found = Object.entries(await readLayout(root, source));
  const settings = Object.fromEntries(found.filter(([name]) => !env[name]));
  if (settings['NODE_EXTRA_CA_CERTS']) readAuthorities(settings['NODE_EXTRA_CA_CERTS']);
  return { ...settings, LASTRO_CONFIG_ROOT: root };
};
