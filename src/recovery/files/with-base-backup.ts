// The part of a base backup that copies a folder store.

import type { Pool } from 'pg';
import type { BaseBackup } from '../base-backup.ts';
import { type Copied, type CopierDeps, openCopier } from './copier.ts';
import { forgetLostFiles } from './expiry.ts';
import { type FileIndex, readIndex } from './file-index.ts';

/** Copies what is new in a folder store, and what the backup has lost. */
export const copyStore = async (deps: CopierDeps): Promise<{ index: FileIndex; copied: Copied }> => {
  const index = await readIndex(deps.backup);
  await forgetLostFiles(deps.backup, index);
  return { index, copied: await openCopier(deps, index)() };
};

/** Returns the location of each table's metadata file, so that the backup can be verified without a database. */
export const readTables = async (
  db: Pool,
  root: string,
): Promise<Pick<NonNullable<BaseBackup['files']>, 'addresses' | 'tables'>> => {
  const { formatTableName, formerAddresses, jdbcCatalog, listTables } = await import('../../lake/lake.ts');
  const url = `file://${root}`;
  const catalog = jdbcCatalog({ db });

  const tables: Record<string, string> = {};
  for (const name of await listTables({ catalog })) {
    const entry = await catalog.load(name);
    if (entry) {
      tables[formatTableName(name)] = entry.metadataLocation;
    }
  }
  return { addresses: [url, ...(await formerAddresses(db, url))], tables };
};
