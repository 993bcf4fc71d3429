import { mapSettled } from '../../platform/concurrency.ts';
import type { Store } from '../../platform/store/store.ts';
import { readManifestList } from './io.ts';
import { manifestCache } from './manifests/cache.ts';
import type { LiveFile } from './manifests/data-file.ts';
import type { ManifestEntry, ManifestFile } from './manifests/manifests.ts';
import type { Snapshot, TableMetadata } from './metadata.ts';

/** How many manifests are read concurrently: enough to hide S3's latency, few enough to bound memory. */
export const manifestConcurrency = 8;

/** Caches 5,000 manifest entries: under 40 MB, at a measured 7 KB each for a table of sixteen columns. */
const readManifest = manifestCache(5_000);

export const liveFile = (entry: ManifestEntry): LiveFile => ({
  ...entry.file,
  sequenceNumber: entry.sequenceNumber,
  fileSequenceNumber: entry.fileSequenceNumber,
  snapshotId: entry.snapshotId,
});

export const hasLiveFiles = (manifest: ManifestFile): boolean =>
  manifest.addedFiles + manifest.existingFiles > 0;

/**
 * Returns the data and delete files of a snapshot, reading only the manifests for which `wanted` returns
 * true.
 */
export const liveFiles = async (
  store: Store,
  metadata: TableMetadata,
  snapshot: Snapshot | null,
  wanted: (manifest: ManifestFile) => boolean = () => true,
): Promise<LiveFile[]> => {
  if (!snapshot) return [];
  const manifests = (await readManifestList(store, snapshot)).filter(
    (manifest) => hasLiveFiles(manifest) && wanted(manifest),
  );
  const entries = await mapSettled(manifests, manifestConcurrency, (manifest) =>
    readManifest(store, metadata, manifest),
  );
  return entries.flat().flatMap((entry) => (entry.status === 'deleted' ? [] : [liveFile(entry)]));
};
