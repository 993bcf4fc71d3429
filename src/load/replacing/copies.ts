import type { Db } from '../../platform/postgres/pool.ts';
import type { SourceFile } from '../inputs/input.ts';
import { contentIndex } from '../inputs/repeated.ts';
import { pathsOf, recordCopy } from '../journal.ts';
import { recordedName } from '../sources/files.ts';
import type { Work } from '../work.ts';
import { type Replacement, supersededFiles } from './select.ts';

/**
 * Records the files that `--replace-by` skipped as copies of a loaded file. A later load then knows that such a file is
 * not new, and notices if only one of two equal files was corrected.
 */
export const recordCopies = async (
  db: Db,
  work: Work,
  {
    fresh,
    replacement,
  }: { readonly fresh: readonly SourceFile[]; readonly replacement: Replacement | undefined },
  runId: string,
): Promise<void> => {
  if (!replacement) return;

  const superseded = new Set(supersededFiles(work, replacement));
  const findOriginal = contentIndex([
    ...work.target.loaded.filter((file) => !superseded.has(file)),
    ...fresh.map(({ name, fingerprint }) => ({ name: recordedName(name), fingerprint, runId, copies: null })),
  ]);

  for (const file of replacement.unread) {
    const [original, path] = [findOriginal(file), recordedName(file.name)];
    if (original && !pathsOf(original).includes(path)) await recordCopy(db, original, path);
  }
};
