import type { Config } from '../platform/config.ts';
import { openConfiguredStore } from '../platform/store/configured-store.ts';
import type { OpenedStore } from '../platform/store/store.ts';

/** Opens the backup store: `BACKUP_STORE`, or by default the main object store. */
export const openBackupStore = (config: Config): Promise<OpenedStore> =>
  openConfiguredStore({ ...config, OBJECT_STORE: config.BACKUP_STORE ?? config.OBJECT_STORE });
