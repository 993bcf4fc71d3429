import { join } from 'node:path';
import { pathToFileURL } from 'node:url';

/** One generated file that describes part of Lastro's public interface. */
export type SurfacePart<Content> = {
  readonly file: string;
  /**
   * Extracts the file's content from the source code at `root`, which is the current checkout or a past
   * release.
   */
  read(root: string): Promise<Content>;
  /** Lists what `released` offered and `current` removed or narrowed. */
  breaks(released: Content, current: Content): string[];
};

/** Imports a module of the checkout at `root`. */
export const importFrom = <Module>(root: string, path: string): Promise<Module> =>
  import(pathToFileURL(join(root, path)).href);

/** Lists the breaking changes between two maps, key by key. A released key that `current` lacks is one. */
export const compareEntries = <Value>(
  released: Record<string, Value>,
  current: Record<string, Value>,
  compare: (released: Value, current: Value) => string[] = () => [],
): string[] =>
  Object.entries(released).flatMap(([name, before]) =>
    (Object.hasOwn(current, name) ? compare(before, current[name] as Value) : [': was removed']).map(
      (line) => name + line,
    ),
  );

/** Builds a record with sorted keys, so that generated files are stable. */
export const sortedRecord = <Value>(entries: Iterable<readonly [string, Value]>): Record<string, Value> =>
  Object.fromEntries([...entries].sort(([one], [other]) => Number(one > other) - Number(one < other)));
