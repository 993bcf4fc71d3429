import type { Store } from '../../../platform/store/store.ts';
import { readManifest } from '../io.ts';
import type { TableMetadata } from '../metadata.ts';
import { type ManifestEntry, type ManifestFile, specColumns } from './manifests.ts';

/** Reads a manifest as `readManifest` does; the entries are shared and must not be changed. */
export type ManifestReader = (
  store: Store,
  metadata: TableMetadata,
  manifest: ManifestFile,
) => Promise<readonly ManifestEntry[]>;

/**
 * Returns a reader with an LRU cache of at most `maxEntries` manifest entries in total. Larger manifests and
 * failed reads are not cached. Manifests are immutable, so entries never go stale.
 *
 * The cache is per store object, not per URL: two stores may share a URL (the same bucket name at two
 * endpoints), and an unused store's entries are garbage-collected with it.
 */
export const manifestCache = (maxEntries: number, read: ManifestReader = readManifest): ManifestReader => {
  const stores = new WeakMap<Store, Kept>();
  return async (store, metadata, manifest) => {
    const kept = stores.get(store) ?? { manifests: new Map(), entries: 0 };
    stores.set(store, kept);
    const key = keyOf(metadata, manifest);
    const known = kept.manifests.get(key);
    if (known) {
      // Reinsert the entry: a Map keeps insertion order, so the least recently used comes first.
      kept.manifests.delete(key);
      kept.manifests.set(key, known);
      return known;
    }
    const entries = await read(store, metadata, manifest);
    if (entries.length <= maxEntries && !kept.manifests.has(key)) {
      kept.manifests.set(key, entries);
      kept.entries += entries.length;
      dropOldest(kept, maxEntries);
    }
    return entries;
  };
};

type Kept = { readonly manifests: Map<string, readonly ManifestEntry[]>; entries: number };

const dropOldest = (kept: Kept, maxEntries: number): void => {
  for (const [key, entries] of kept.manifests) {
    if (kept.entries <= maxEntries) return;
    kept.manifests.delete(key);
    kept.entries -= entries.length;
  }
};

/** The cache key: every input of decoding other than the manifest's own bytes. */
const keyOf = (metadata: TableMetadata, manifest: ManifestFile): string =>
  JSON.stringify([
    manifest.path,
    manifest.length,
    manifest.specId,
    manifest.sequenceNumber,
    manifest.addedSnapshotId,
    specColumns(metadata, manifest.specId),
  ]);
