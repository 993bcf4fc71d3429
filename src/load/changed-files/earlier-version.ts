/** Finds the loaded file of which an appended file is a new version. */
import { existsSync } from 'node:fs';
import { basename, dirname } from 'node:path';
import type { SourceFile } from '../inputs/input.ts';
import { isSamePartition } from '../inputs/partitions.ts';
import { hashLength, type RecordedFile, sheetIn } from '../journal.ts';
import { recordedName } from '../sources/files.ts';
import { modeOf } from '../summary.ts';
import type { Work } from '../work.ts';

/** Whether the path is where the file was before its folder moved, as a scheduler's workspace does. */
const isFormerPath = (path: string, current: string): boolean =>
  !path.includes('://') && basename(dirname(path)) === basename(dirname(current)) && !existsSync(path);

/** Returns a lookup of the latest load of a file's path, if the file has changed since. Only an append has any. */
export const earlierVersions = ({
  request,
  target,
}: Work): ((file: SourceFile) => RecordedFile | undefined) => {
  const isQuery = 'url' in request.from && 'query' in request.from;
  const loaded = modeOf(request) === 'append' && !isQuery ? target.loaded : [];
  const byName = Map.groupBy(loaded, ({ name }) => basename(name));

  return (file) => {
    // Overlapping statements are compared by their transactions instead.
    if (file.name.startsWith('standard input') || ('format' in file && file.format.identity))
      return undefined;

    // The rest of a fingerprint has the sheet, and the values from the name and the constants.
    const kinds = [file.fingerprint.slice(hashLength), sheetIn(file)];
    const alike = (byName.get(basename(file.name)) ?? []).filter(
      ({ fingerprint, name }) => kinds.includes(fingerprint.slice(hashLength)) && isSamePartition(file, name),
    );

    const path = recordedName(file.name);
    const earlier =
      alike.findLast(({ name }) => recordedName(name) === path) ??
      alike.findLast(({ name }) => isFormerPath(name, path));
    return earlier?.fingerprint === file.fingerprint ? undefined : earlier;
  };
};
