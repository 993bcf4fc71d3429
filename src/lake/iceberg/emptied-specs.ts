import { randomUUID } from 'node:crypto';
import type { Store } from '../../platform/store/store.ts';
import { readManifestList, writeLocation } from './io.ts';
import { encodeManifestList, type ManifestFile } from './manifests/manifests.ts';
import type { Snapshot, TableMetadata } from './metadata.ts';

const emptySpecs = (metadata: TableMetadata): number[] =>
  metadata['partition-specs'].flatMap((spec) => (spec.fields.length === 0 ? spec['spec-id'] : []));

/**
 * If a change empties a partition spec (see `withLayout`), rewrites the manifest lists that summarise its fields. Java and
 * PyIceberg look up each summary's field in the spec, and fail to read the table `all_manifests` if it is missing.
 */
export const withoutEmptiedSummaries = async (
  store: Store,
  before: TableMetadata,
  after: TableMetadata,
): Promise<TableMetadata> => {
  const empty = emptySpecs(after);
  const isEmptied = before['partition-specs'].some(
    (spec) => spec.fields.length > 0 && empty.includes(spec['spec-id']),
  );
  if (!isEmptied) {
    return after;
  }

  const isOutdated = ({ specId, partitions = [] }: ManifestFile): boolean =>
    empty.includes(specId) && partitions.length > 0;

  const rewrite = async (snapshot: Snapshot): Promise<Snapshot> => {
    const manifests = await readManifestList(store, snapshot);
    if (!manifests.some(isOutdated)) {
      return snapshot;
    }

    const snapshotId = snapshot['snapshot-id'];
    const path = `${after.location}/metadata/snap-${snapshotId}-${randomUUID()}.avro`;
    const list = encodeManifestList(
      manifests.map((manifest) => (isOutdated(manifest) ? { ...manifest, partitions: [] } : manifest)),
      {
        snapshotId,
        parentId: snapshot['parent-snapshot-id'] ?? null,
        sequenceNumber: snapshot['sequence-number'],
      },
    );
    await writeLocation(store, path, list);
    return { ...snapshot, 'manifest-list': path };
  };
  return { ...after, snapshots: await Array.fromAsync(after.snapshots, rewrite) };
};
