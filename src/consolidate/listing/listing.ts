import { blocksOf, openTextList, receivedTexts, type TextList, textAt } from './packed-strings.ts';

/**
 * One source folder and its objects, packed in buffers. 70,000 objects take 3 MB, outside the JavaScript
 * heap.
 */
export type ListedFolder = {
  /** Path relative to the source, with a trailing `/`. Empty for the source itself. */
  readonly path: string;
  readonly names: TextList;
  readonly sizes: Float64Array;
  /** Milliseconds since 1970. */
  readonly modified: Float64Array;
  /** ETags of the objects. Absent if the source has none. */
  readonly etags?: TextList;
};

/**
 * Returns an object's version, which changes on every overwrite: its ETag, or its size and modification time.
 */
export const versionAt = ({ sizes, modified, etags }: ListedFolder, index: number): string =>
  etags ? textAt(etags, index) : `${sizes[index]}-${modified[index]}`;

/**
 * Builds a version from size and modification time, for an object store without ETags. It has the form of a
 * weak ETag, so it is never sent in a conditional GET.
 */
export const syntheticVersion = (size: number, modified: number): string => `W/${size}-${modified}`;

/**
 * Returns the version if it is a strong ETag, usable in a conditional GET. A weak ETag does not identify
 * exact bytes (RFC 9110, 8.8.1).
 */
export const comparableEtag = (version: string | undefined): string | undefined =>
  version?.startsWith('W/') ? undefined : version;

export type ListedObject = { name: string; size: number; modified: number; etag?: string };

/** Creates a builder for a folder's listing. Either all objects have an ETag, or none does. */
export const openListedFolder = (path: string) => {
  const names = openTextList();
  const sizes: number[] = [];
  const modified: number[] = [];
  const etags = openTextList();
  let tagged = false;
  return {
    add: (object: ListedObject): void => {
      names.push(object.name);
      sizes.push(object.size);
      modified.push(object.modified);
      if (object.etag === undefined) return;
      tagged = true;
      etags.push(object.etag);
    },
    folder: (): ListedFolder => ({
      path,
      names: names.list(),
      sizes: Float64Array.from(sizes),
      modified: Float64Array.from(modified),
      ...(tagged ? { etags: etags.list() } : {}),
    }),
  };
};

/** Returns a folder's buffers as a `postMessage` transfer list, to avoid copying them. */
export const folderBlocks = ({ names, sizes, modified, etags }: ListedFolder): ArrayBuffer[] => [
  ...blocksOf(names),
  ...([sizes.buffer, modified.buffer] as ArrayBuffer[]),
  ...(etags ? blocksOf(etags) : []),
];

/** Restores the Buffers of a folder received from another thread. */
export const receivedFolder = (folder: ListedFolder): ListedFolder => ({
  ...folder,
  names: receivedTexts(folder.names),
  ...(folder.etags ? { etags: receivedTexts(folder.etags) } : {}),
});
