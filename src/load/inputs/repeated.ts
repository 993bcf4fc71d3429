import type { LoadedFile } from '../journal.ts';
import type { LoadRequest } from '../request.ts';
import type { SourceFile } from './input.ts';
import { isSamePartition } from './partitions.ts';

/** A skipped file, with the run that loaded it. `runId` is absent if it duplicates another file of this load. */
export type Repeated = { readonly name: string; readonly runId?: string };

/**
 * Returns the previously loaded files that count as duplicates. An upsert may load an older file again to
 * restore its values, so only the last load's files count for an upsert.
 */
const comparable = (
  { replace, force, key }: LoadRequest,
  loaded: readonly LoadedFile[],
  files: readonly SourceFile[],
): readonly LoadedFile[] => {
  if (replace || force) return [];
  if (!key) return loaded;
  const last = loaded.filter(({ runId }) => runId === loaded.at(-1)?.runId);
  const wasLoadedLast = (file: SourceFile): boolean =>
    last.some(({ fingerprint, name }) => fingerprint === file.fingerprint && isSamePartition(file, name));
  return files.every(wasLoadedLast) ? last : [];
};

/**
 * Splits `files` into new files and duplicates. A duplicate has the same content and partition as a loaded file, or as
 * an earlier entry of `files`.
 */
export const splitRepeated = <File extends SourceFile>(
  request: LoadRequest,
  loaded: readonly LoadedFile[],
  files: readonly File[],
): { fresh: File[]; repeated: Repeated[] } => {
  const known: Map<string, readonly Repeated[]> = Map.groupBy(
    comparable(request, loaded, files),
    ({ fingerprint }) => fingerprint,
  );
  const fresh: File[] = [];
  const repeated: Repeated[] = [];

  for (const file of files) {
    const equal = known.get(file.fingerprint) ?? [];
    const earlier = equal.findLast(({ name }) => isSamePartition(file, name));

    if (earlier) repeated.push({ name: file.name, runId: earlier.runId });
    else fresh.push(file);
    if (!earlier && !request.key) known.set(file.fingerprint, [...equal, file]);
  }
  return { fresh, repeated };
};

/** Returns a lookup that, given a file, finds the last entry in `records` with the same fingerprint and partition. */
export const contentIndex = <Entry extends Pick<LoadedFile, 'name' | 'fingerprint'>>(
  records: readonly Entry[],
) => {
  const byContent = Map.groupBy(records, ({ fingerprint }) => fingerprint);
  return (file: SourceFile): Entry | undefined =>
    byContent.get(file.fingerprint)?.findLast(({ name }) => isSamePartition(file, name));
};
