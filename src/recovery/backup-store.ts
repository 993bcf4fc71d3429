import type { Config } from '../platform/config.ts';
import {
  configuredStoreUrl,
  openConfiguredStore,
  openSeparateStore,
} from '../platform/store/configured-store.ts';
import type { OpenedStore } from '../platform/store/store.ts';
import type { StoreTarget } from './files/restore-files.ts';

/** Opens the backup store: `BACKUP_STORE`, or by default the main object store. */
export const openBackupStore = (config: Config): Promise<OpenedStore> =>
  config.BACKUP_STORE === undefined
    ? openConfiguredStore(config)
    : openSeparateStore(config, config.BACKUP_STORE);

/** Returns the object store that a restore with these settings completes. */
export const storeTargetOf = (config: Config): StoreTarget => ({
  url: configuredStoreUrl(config),
  keepDays: config.BACKUP_KEEP_DAYS,
});
