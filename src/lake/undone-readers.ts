import type { Undone } from '../platform/journal/undone.ts';
import { ObjectNotFoundError } from '../platform/store/store.ts';
import { formatTableName } from './iceberg/catalog.ts';
import {
  declaredPersonal,
  declaredReaders,
  formatReaders,
  personalProperty,
  type Readers,
  readersProperty,
} from './iceberg/governance.ts';
import { keyOf, readMetadata } from './iceberg/io.ts';
import type { TableMetadata } from './iceberg/metadata.ts';
import { currentSchema } from './iceberg/metadata.ts';
import { masksChange, rememberedMasks } from './iceberg/remembered-masks.ts';
import type { Lake, Table } from './iceberg/table.ts';
import { listTables, loadTable, setProperties } from './iceberg/tables.ts';
import { findReadableTable } from './iceberg/unreadable.ts';
import { endedDeclassification, recordedDeclassification } from './lineage/declassification.ts';
import { savedProtection } from './policies/masks/saved-protection.ts';
import { strictness } from './policies/table-policy.ts';
import { linkedTables } from './privacy/erasure/subjects.ts';

/**
 * The period between the restore point and the restore. The restore discarded the table changes made in it.
 */
type Period = { readonly since: Date; readonly until: Date };

/**
 * Finds the last metadata file of a table that was written after the restore point, and that the restore
 * discarded.
 */
const findAbandoned = async (
  { store }: Lake,
  { metadata, metadataLocation }: Table,
  { since, until }: Period,
): Promise<{ metadata: TableMetadata; at: Date } | undefined> => {
  const folder = keyOf(store, metadataLocation)?.replace(/[^/]+$/, '');
  if (folder === undefined) return undefined;
  const locations = [
    metadataLocation,
    ...(metadata['metadata-log'] ?? []).map((each) => each['metadata-file']),
  ];
  const own = new Set(locations.map((location) => keyOf(store, location)));
  // The metadata log drops its oldest entries, so an unlisted file that is older than the first entry was not
  // discarded by the restore.
  const from = Math.max(+since, metadata['metadata-log']?.[0]?.['timestamp-ms'] ?? 0);
  let last: { key: string; lastModified: Date } | undefined;
  for await (const object of store.list(folder)) {
    const { key, lastModified } = object;
    // S3 modification times have whole seconds. File names start with the metadata version, which breaks a
    // tie.
    const isInPeriod = +lastModified > from - 1_000 && lastModified <= until;
    if (!key.endsWith('.metadata.json') || own.has(key) || !isInPeriod) continue;
    if (!last || (+lastModified - +last.lastModified || key.localeCompare(last.key)) > 0) last = object;
  }
  return last && { metadata: await readMetadata(store, `${store.url}/${last.key}`), at: last.lastModified };
};

const isMissingObject = (error: unknown): boolean =>
  error instanceof ObjectNotFoundError || (error instanceof Error && isMissingObject(error.cause));

const nullIfMissing = (error: unknown): null => {
  if (isMissingObject(error)) return null;
  throw error;
};

/** Returns the read permission that admits only those whom both given permissions admit. */
const commonReaders = (one: Readers, other: Readers): Readers => {
  if (one === 'lake' || other === 'admin') return other;
  if (other === 'lake' || one === 'admin') return one;
  const areas = one.areas.filter((area) => other.areas.includes(area));
  return areas.length > 0 ? { areas } : 'admin';
};

/**
 * Returns the table properties that re-apply the protections in `later`, the table metadata that a restore
 * discarded: its column masks, and its removal of a declassification (an exemption from the source tables'
 * masks and row filters).
 */
const missingProtection = (
  { properties }: TableMetadata,
  later: TableMetadata,
): Record<string, string | null> | undefined => {
  const current = new Map(declaredPersonal(properties));
  const stricter = declaredPersonal(later.properties).filter(
    ([column, { shown }]) => strictness[shown] > strictness[current.get(column)?.shown ?? 'clear'],
  );
  const ended = endedDeclassification(properties, recordedDeclassification(later.properties));
  const masks = rememberedMasks(properties);
  const listed = masksChange(properties, {
    ...masks,
    listed: { ...masks.listed, ...rememberedMasks(later.properties).listed },
  });
  if (stricter.length === 0 && Object.keys({ ...ended, ...listed }).length === 0) {
    return undefined;
  }

  return {
    ...(stricter.length > 0 && {
      [personalProperty]: JSON.stringify(Object.fromEntries([...current, ...stricter])),
    }),
    ...listed,
    ...ended,
  };
};

/**
 * Returns a table's metadata as it was at the time of the restore, before any process narrowed its read
 * permissions.
 */
const restoredMetadata = async ({ store }: Lake, { metadata }: Table, at: Date): Promise<TableMetadata> => {
  const restored = metadata['metadata-log']?.findLast((each) => each['timestamp-ms'] <= +at);
  return restored && metadata['last-updated-ms'] > +at
    ? ((await readMetadata(store, restored['metadata-file']).catch(nullIfMissing)) ?? metadata)
    : metadata;
};

/** Gives a restored table the masks and the declaration that the journal has for it. A link to a lost table waits. */
const protectAgain = async (lake: Lake, table: Table, existing: readonly string[]): Promise<void> => {
  const name = formatTableName(table.name);
  const changes = await savedProtection(lake.erasures?.db, {
    name,
    columns: currentSchema(table.metadata).fields,
    properties: table.metadata.properties,
    applies: (column) => linkedTables({ column }).every((target) => existing.includes(target)),
  });
  if (Object.keys(changes).length > 0) await setProperties(lake, name, changes);
};

/**
 * After a database restore: revokes again any read access to tables that had been revoked since the restore
 * point. Read permissions are stored in each table's metadata, and the discarded metadata files are still in
 * the object store, so this needs no journal entry.
 * @param except a table to leave as it is
 */
export const narrowUndoneReaders = async (lake: Lake, period: Period, except?: string): Promise<Undone[]> => {
  const readersOf = ({ properties }: TableMetadata): Readers => {
    const declared = declaredReaders(properties);
    return declared === 'legacy' ? 'lake' : declared === 'undeclared' ? 'admin' : declared;
  };
  const undone: Undone[] = [];
  const names = (await listTables(lake)).map(formatTableName);
  for (const name of names) {
    if (name === except) continue;
    // Skip a table whose metadata cannot be read: it is closed, and the reconciliation after a restore
    // reports it.
    const table = await findReadableTable(lake, name);
    const later = table && (await findAbandoned(lake, table, period));
    if (table) await protectAgain(lake, table, names);
    if (!table || later?.metadata['table-uuid'] !== table.metadata['table-uuid']) continue;
    const [current, wanted] = [readersOf(table.metadata), readersOf(later.metadata)];
    const common = formatReaders(commonReaders(current, wanted));
    const changes = {
      ...missingProtection((await loadTable(lake, name)).metadata, later.metadata),
      ...(common !== formatReaders(current) && { [readersProperty]: common }),
    };
    if (Object.keys(changes).length > 0) await setProperties(lake, name, changes);

    const restored = await restoredMetadata(lake, table, period.until);
    const change = { area: null, kind: 'readers', id: name, at: later.at.toISOString() } as const;
    if (missingProtection(restored, later.metadata))
      undone.push({ ...change, reapplied: true, text: 'columns protected' });
    if (formatReaders(readersOf(restored)) === formatReaders(wanted)) continue;
    const reapplied = common === formatReaders(wanted);
    const text = `changed to ${formatReaders(wanted)}${reapplied ? '' : `; now ${common}, until the table is written again`}`;
    undone.push({ ...change, reapplied, text });
  }
  return undone;
};
