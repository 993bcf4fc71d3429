// An API or worker reads its connections and adapters once, at its start. To show which versions it has, it holds a
// shared advisory lock for each on its probe connection. The lock's key is a fingerprint, and nothing ever waits for it.

import { hash } from 'node:crypto';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { isDefinitionScript } from '../../platform/cli/declared-files.ts';
import type { Config } from '../../platform/config.ts';
import type { Db } from '../../platform/postgres/pool.ts';
import { parseYamlSetting } from '../../platform/yaml-file.ts';

const kinds = [
  {
    name: 'connections',
    setting: 'LASTRO_CONNECTIONS',
    lockClass: 5_279,
    read: parseYamlSetting,
  },
  {
    name: 'adapters',
    setting: 'LASTRO_PARTNERS',
    lockClass: 5_280,
    read: (folder: string): unknown =>
      readdirSync(folder)
        .filter(isDefinitionScript)
        .sort()
        .map((name) => readFileSync(join(folder, name), 'utf8')),
  },
] as const;

const lockClasses = kinds.map(({ lockClass }) => lockClass);

/** It has only 16 bits, because every role can read the locks, and the file may hold passwords. */
const fingerprintOf = (config: Config, { setting, read }: (typeof kinds)[number]): number => {
  const value = config[setting];
  let content: unknown = null;
  try {
    content = value === undefined ? null : read(value);
  } catch {
    // Whatever loads the file reports why it is unreadable.
  }
  return hash('sha256', JSON.stringify(content), 'buffer').readUInt16BE();
};

/** Reads the files now, and returns the statement with which each new probe connection shows their versions. */
export const showLoadedFiles = (config: Config): string => {
  const locks = kinds.map(
    (kind) => `pg_try_advisory_lock_shared(${kind.lockClass}, ${fingerprintOf(config, kind)})`,
  );
  return `SELECT ${locks.join(', ')}`;
};

/** Names the files of these settings that differ from those of a running API or worker. A data worker may have its own. */
export const filesNotLoaded = async (db: Db, config: Config): Promise<string[]> => {
  const { rows } = await db.query<{ lockClass: number; fingerprint: number }>(
    `SELECT classid::int AS "lockClass", objid::int AS fingerprint FROM pg_locks JOIN pg_stat_activity USING (pid)
     WHERE locktype = 'advisory' AND objsubid = 2 AND classid = ANY ($1::oid[]) AND datname = current_database()
       AND application_name IN ('lastro-probe api', 'lastro-probe worker', 'lastro-probe lastro')`,
    [lockClasses],
  );

  return kinds
    .filter((kind) => config[kind.setting] !== undefined)
    .filter((kind) => {
      const current = fingerprintOf(config, kind);
      return rows.some(
        ({ lockClass, fingerprint }) => lockClass === kind.lockClass && fingerprint !== current,
      );
    })
    .map(({ name }) => name);
};
