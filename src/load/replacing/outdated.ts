// Prevents a load from silently restoring rows that were corrected. A file is *outdated* if its content is a version
// that a correction supersedes. For example, after `mov_28.csv` is corrected, a leftover copy of the original is outdated.

import { basename } from 'node:path';
import { ExpectedError } from '../../platform/errors.ts';
import type { SourceFile } from '../inputs/input.ts';
import { isSamePartition } from '../inputs/partitions.ts';
import { contentIndex, type Repeated } from '../inputs/repeated.ts';
import { type LoadedFile, pathsOf } from '../journal.ts';
import type { LoadRequest } from '../request.ts';
import { isListedBy, recordedName } from '../sources/files.ts';
import type { Work } from '../work.ts';
import { replacedContentRestoredNotice, replacedFileSkippedNotice } from './notices.ts';

/**
 * Whether `path` is in a folder, or matches a glob, that the request loads. For example, `in/a.csv` is in the listing
 * when the user loads `in/` or `in/*.csv`, but not when the user loads only `in/a_v2.csv`.
 */
export const isInListing = ({ from }: LoadRequest, path: string): boolean =>
  !('url' in from) && from.some((source) => isListedBy(source, path));

const inDoubt = (file: SourceFile, content: string): ExpectedError =>
  new ExpectedError(
    `--replace-by: ${file.name} has ${content}, so nothing was loaded. If ${basename(file.name)} is outdated, remove it and load again. If its rows belong in the table, load all files of its day or partition with --replace-by and --force`,
    1,
  );

/**
 * Returns a lookup that finds a loaded file's corrected version in `files`: a file with the same base name and
 * partition, but different content. Full paths are not compared, because the folder may have moved.
 */
const correctionsAmong = (files: readonly SourceFile[]) => {
  const byName = Map.groupBy(files, ({ name }) => basename(name));

  return (old: LoadedFile): SourceFile | undefined =>
    pathsOf(old).flatMap((path) => {
      const namesakes = byName.get(basename(path))?.filter((file) => isSamePartition(file, path)) ?? [];
      return namesakes.some(({ fingerprint }) => fingerprint === old.fingerprint) ? [] : namesakes;
    })[0];
};

/**
 * Skips files that would undo a correction, such as `a.csv` after the user replaced its rows by loading `a_v2.csv`. A
 * file is not skipped if the user names it with `--force`, or if it overwrote a currently loaded file.
 * @throws ExpectedError with `--replace-by`, if a file has outdated content and the user's intent is unclear
 */
export const withoutOutdated = <File extends SourceFile>(
  { request, target, notices }: Work,
  files: readonly File[],
): { current: readonly File[]; skipped: Repeated[] } => {
  if (request.replace || request.key) return { current: files, skipped: [] };

  const [findLoaded, findReplaced] = [contentIndex(target.loaded), contentIndex(target.replaced)];
  const contentByPath = new Map(
    target.loaded.flatMap((old) => pathsOf(old).map((path) => [path, old.fingerprint] as const)),
  );
  const correctionOf = correctionsAmong(files);
  const current: File[] = [];
  const skipped: Repeated[] = [];

  for (const file of files) {
    const path = recordedName(file.name);
    const loaded = findLoaded(file);
    const replaced = loaded ? undefined : findReplaced(file);
    const replacedContent = `content that ${replaced?.replacedBy} replaced`;
    const isOverwritten = contentByPath.has(path) && contentByPath.get(path) !== file.fingerprint;
    const isDemanded = request.force && !isInListing(request, path);

    if (replaced?.isReplacedByChoice && !isOverwritten && !isDemanded) {
      skipped.push({ name: file.name, runId: replaced.runId });
      notices.push(
        replacedFileSkippedNotice({ name: file.name, replacedContent, replaceBy: request.replaceBy }),
      );
      continue;
    }

    if (request.replaceBy && !request.force && !isOverwritten) {
      const correction = loaded && correctionOf(loaded);
      if (correction) throw inDoubt(file, `the content that ${correction.name} had before it changed`);
      if (replaced) throw inDoubt(file, replacedContent);
    }

    if (request.replaceBy && replaced)
      notices.push(replacedContentRestoredNotice({ name: file.name, replacedContent }));
    current.push(file);
  }
  return { current, skipped };
};
