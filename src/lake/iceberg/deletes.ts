import { normalLocation } from './io.ts';
import type { DataFile, LiveFile } from './manifests/data-file.ts';
import { specColumns } from './manifests/manifests.ts';
import type { TableMetadata } from './metadata.ts';
import { sameValue } from './partitions/transforms.ts';
import type { Field } from './schema/schema.ts';

const pathFieldId = 2147483546;

/** The columns of a position delete file, with the field ids that the Iceberg spec reserves for them. */
export const positionFields: readonly Field[] = [
  { id: pathFieldId, name: 'file_path', required: true, type: 'string' },
  { id: 2147483545, name: 'pos', required: true, type: 'long' },
];

/** Untruncated bounds on `file_path`: that is how readers of format version 2 see which file a delete file is for. */
export const pathBounds = (path: string): Pick<DataFile, 'lowerBounds' | 'upperBounds'> => {
  const bounds = new Map([[pathFieldId, Buffer.from(path)]]);
  return { lowerBounds: bounds, upperBounds: bounds };
};

/** The one data file whose rows a position delete file lists; undefined if it may list rows of several. */
export const targetOf = (file: DataFile): string | undefined => {
  if (file.content !== 'position-deletes') return undefined;
  if (file.referencedDataFile !== undefined) return file.referencedDataFile;
  const [lower, upper] = [file.lowerBounds?.get(pathFieldId), file.upperBounds?.get(pathFieldId)];
  return lower && upper && Buffer.compare(lower, upper) === 0 ? Buffer.from(lower).toString() : undefined;
};

type Sequenced = DataFile & Pick<LiveFile, 'sequenceNumber'>;

/** Returns a function that gives the delete files that apply to a data file, by the spec's rules for scan planning. */
export const indexDeletes = <Delete extends Sequenced>(
  metadata: TableMetadata,
  deletes: readonly Delete[],
): ((data: Sequenced) => Delete[]) => {
  const byTarget = Map.groupBy(deletes, (file) => {
    const target = targetOf(file);
    return target && normalLocation(target);
  });
  const shared = byTarget.get(undefined) ?? [];
  const applies = (del: Delete, data: Sequenced): boolean => {
    const samePartition =
      del.specId === data.specId &&
      del.partition.every((value, at) => sameValue(value, data.partition[at] ?? null));
    if (del.content === 'position-deletes') return data.sequenceNumber <= del.sequenceNumber && samePartition;
    const isGlobal = specColumns(metadata, del.specId).length === 0;
    return data.sequenceNumber < del.sequenceNumber && (isGlobal || samePartition);
  };
  return (data) =>
    [...(byTarget.get(normalLocation(data.path)) ?? []), ...shared].filter((del) => applies(del, data));
};

/** Returns the total row count of these files. */
export const rowsIn = (files: readonly DataFile[]): number =>
  files.reduce((sum, file) => sum + file.records, 0);
