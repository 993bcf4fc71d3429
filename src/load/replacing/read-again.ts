import { deletionAfter, readAgainNotice } from '../../lake/lake.ts';
import type { Notice } from '../../shared/notice.ts';
import type { SourceFile } from '../inputs/input.ts';
import { isSamePartition } from '../inputs/partitions.ts';
import type { LoadedFile } from '../journal.ts';
import { recordedName } from '../sources/files.ts';
import type { Work } from '../work.ts';
import { type Replacement, supersededFiles } from './select.ts';

/** Warns if reloading a file, or loading a new version of it, may bring back rows that were deleted from the table. */
export const readAgainNotices = async (
  work: Work,
  {
    fresh,
    replacement,
  }: { readonly fresh: readonly SourceFile[]; readonly replacement: Replacement | undefined },
  unrelatedDeletions: readonly string[] = [],
): Promise<Notice[]> => {
  const { deps, request, target } = work;
  const superseded = new Set(supersededFiles(work, replacement));
  const byContent = Map.groupBy(fresh, ({ fingerprint }) => fingerprint);
  const paths = new Set(fresh.map(({ name }) => recordedName(name)));

  const isReadAgain = (old: LoadedFile): boolean => {
    if (byContent.get(old.fingerprint)?.some((file) => isSamePartition(file, old.name))) return true;
    return replacement ? superseded.has(old) : paths.has(old.name) && Boolean(request.replace || request.key);
  };
  // If a path was loaded several times, keep only its latest run.
  const again = new Map(target.loaded.filter(isReadAgain).map(({ name, runId }) => [name, runId]));
  if (again.size === 0) return [];

  const deletion = await deletionAfter(deps.pool, request.table, [...again.values()], unrelatedDeletions);
  if (!deletion) return [];

  // With --replace-by, the earlier files may no longer exist, so the notice lists the new files instead.
  const successors =
    replacement?.groups.flatMap(({ files, loaded }) => (loaded.length > 0 ? files : [])) ?? [];
  const files = successors.length > 0 ? successors.map(({ name }) => name) : [...again.keys()];
  return [readAgainNotice({ files, deletion })];
};
