/**
 * A draft is a copy-on-write view of a lake. The code of a run works on it as usual, but its files go to the DuckDB
 * session's folder, and its commits to memory. Plans and tests are runs on a draft, so they need no right to write, and
 * leave nothing in the lake if they are killed.
 */

import { randomUUID } from 'node:crypto';
import { mkdir, stat, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import type { DuckSession } from '../../platform/duckdb/session.ts';
import { emptyDatabase } from '../../platform/postgres/empty-database.ts';
import { directoryPath, openDirectoryStore } from '../../platform/store/directory.ts';
import type { Store } from '../../platform/store/store.ts';
import type { PinnedFiles } from '../cache/whole-files.ts';
import { type FileCache, openFileCache } from '../file-cache.ts';
import { type Catalog, type CatalogEntry, formatTableName, parseTableName } from '../iceberg/catalog.ts';
import { requireKey } from '../iceberg/io.ts';
import type { ScanFile } from '../iceberg/scan/scan.ts';
import type { Lake } from '../iceberg/table.ts';
import { dropTable, openLake } from '../iceberg/tables.ts';
import { orderListTable } from '../layouts/order-list.ts';
import type { ModelDeps } from '../sql-models/result.ts';

export type Draft = ModelDeps & {
  /** The lake below the draft. Each table stays as it was when it was first read, whatever a worker commits meanwhile. */
  readonly stored: ModelDeps;
};

/** Keeps commits in memory, and reads each of the other entries only once. */
const overlayCatalog = (base?: Catalog): Catalog => {
  const entries = new Map<string, CatalogEntry | null>();

  return {
    views: base?.views,
    list: async (namespace) => {
      const below = (await base?.list(namespace))?.map(formatTableName) ?? [];
      const names = [...new Set([...below, ...entries.keys()])].filter((name) => entries.get(name) !== null);
      return names.map(parseTableName).filter((name) => name.namespace === (namespace ?? name.namespace));
    },
    load: async (table) => {
      const name = formatTableName(table);
      if (!entries.has(name)) entries.set(name, (await base?.load(table)) ?? null);
      return entries.get(name) ?? null;
    },
    swap: async (table, { to }) => {
      entries.set(formatTableName(table), to === null ? null : { metadataLocation: to });
      return 'done';
    },
  };
};

const overlayStore = (base: Store, local: Store, written: Set<string>): Store => ({
  // With the address of a directory, a file cache would open the stored files directly, and miss the draft's.
  url: `draft://${randomUUID()}`,
  formerUrls: [base.url, ...(base.formerUrls ?? [])],
  // A draft need not survive a crash, so it saves the syncs of the directory store.
  put: async (key, body) => {
    const path = directoryPath(local.url, key);
    await mkdir(dirname(path), { recursive: true });
    await writeFile(path, body);

    written.add(key);
    return { size: (await stat(path)).size };
  },
  get: (key, options) => (written.has(key) ? local : base).get(key, options),
  remove: local.remove,
  async *list(prefix) {
    yield* local.list(prefix);
    for await (const object of base.list(prefix)) if (!written.has(object.key)) yield object;
  },
});

/** Serves the draft's files from where they are, and the stored ones through the lake's cache. */
const overlayFiles = (base: FileCache, draftPath: (location: string) => string | undefined): FileCache => {
  const isStored = (location: string): boolean => draftPath(location) === undefined;
  const storedOf = (files: readonly ScanFile[]): ScanFile[] =>
    files.filter(({ file }) => isStored(file.path));
  const withDraft = <Files extends PinnedFiles>(pinned: Files): Files => ({
    ...pinned,
    localPath: (location: string) => draftPath(location) ?? pinned.localPath(location),
  });

  return {
    ...base,
    hold: (locations, signal) => base.hold(locations.filter(isStored), signal).then(withDraft),
    holdScan: (files) => base.holdScan(storedOf(files)).then(withDraft),
    read: (files, reader) => base.read(storedOf(files), reader).then(withDraft),
    tryRanges: (files, reader) =>
      base.tryRanges(storedOf(files), reader).then((read) => read && withDraft(read)),
  };
};

const openLocalStore = ({ folder }: DuckSession): Promise<Store> =>
  openDirectoryStore(join(folder, `draft-${randomUUID()}`));

/** Opens a draft over a lake. It computes everything on DuckDB, and lasts as long as the session. */
export const openDraft = async (deps: ModelDeps): Promise<Draft> => {
  const { pool, session, signal } = deps;
  const { clock, limits, cache, erasures, orderList } = deps.lake;
  const stored = { ...deps, lake: { ...deps.lake, catalog: overlayCatalog(deps.lake.catalog) } };

  const local = await openLocalStore(session);
  const written = new Set<string>();
  const store = overlayStore(deps.lake.store, local, written);
  const files = overlayFiles(deps.files, (location) => {
    const key = requireKey(store, location);
    return written.has(key) ? directoryPath(local.url, key) : undefined;
  });

  const lake: Lake = {
    ...openLake({ store, catalog: overlayCatalog(stored.lake.catalog), clock }),
    zone: stored.lake.zone,
    limits,
    cache,
    // Declaring a table's personal columns records its links there. To screen rows, see `withErasures`.
    erasures: erasures && { ...erasures, db: emptyDatabase },
    orderList: orderList && {
      ...orderList,
      remove: async () => void (await dropTable(lake, orderListTable)),
    },
  };
  return { lake, files, pool, session, signal, stored };
};

/** Returns the draft's lake with the installation's records of erasures, for computing rows that must be screened. */
export const withErasures = ({ lake, pool }: Draft): Lake => ({
  ...lake,
  erasures: lake.erasures && { ...lake.erasures, db: pool },
});

/** Opens a draft that has no tables, and belongs to no installation. */
export const openEmptyDraft = async (session: DuckSession, signal?: AbortSignal): Promise<Draft> => {
  const store = await openLocalStore(session);
  const files = await openFileCache({ store, folder: session.folder });
  const lake = openLake({ store, catalog: overlayCatalog() });

  return openDraft({ lake, files, pool: emptyDatabase, session, signal });
};
