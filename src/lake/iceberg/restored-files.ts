/**
 * Protects files that an undone commit brought back. Java's snapshot expiry, which Trino uses, deletes every file that
 * an expiring snapshot removed, even if a later one restored it. It refuses to run if `gc.enabled` is false.
 */
import type { TableMetadata } from './metadata.ts';

const gcProperty = 'gc.enabled';

/** The sequence number of the last snapshot that restored files. It also shows that Lastro set `gc.enabled`. */
const restoredAtProperty = 'lastro.files-restored-at';

/** Turns off other engines' garbage collection, after the newest snapshot has restored files. */
export const withGcGuard = (metadata: TableMetadata): TableMetadata => {
  const { properties } = metadata;
  const isOffByUser =
    properties[gcProperty]?.toLowerCase() === 'false' && !(restoredAtProperty in properties);
  if (isOffByUser) return metadata;

  const guard = { [gcProperty]: 'false', [restoredAtProperty]: String(metadata['last-sequence-number']) };
  return { ...metadata, properties: { ...properties, ...guard } };
};

/** Turns it on again once no snapshot from before the restoration is left. */
export const withoutSpentGcGuard = (metadata: TableMetadata): TableMetadata => {
  const { [gcProperty]: _, [restoredAtProperty]: restoredAt, ...properties } = metadata.properties;
  if (restoredAt === undefined) return metadata;

  const isNeeded = metadata.snapshots.some((snapshot) => snapshot['sequence-number'] < Number(restoredAt));
  return isNeeded ? metadata : { ...metadata, properties };
};
