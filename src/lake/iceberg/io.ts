import { gunzipSync } from 'node:zlib';
import { type GetOptions, ObjectExistsError, type PutBody, type Store } from '../../platform/store/store.ts';
import { messageOf } from '../../shared/errors.ts';
import { sumOf } from '../../shared/sum.ts';
import {
  decodeManifest,
  decodeManifestList,
  type ManifestEntry,
  type ManifestFile,
} from './manifests/manifests.ts';
import { parseMetadata, type Snapshot, type TableMetadata } from './metadata.ts';

/**
 * Returns the store key of a location. Accepts the different spellings that engines use (`file:/x` and
 * `file:///x`, `s3a://` and `s3://`), and the store's former addresses.
 * @returns null for a location outside the store
 */
export const keyOf = (store: Store, location: string): string | null => {
  const normal = normalLocation(location);
  const [root] = [store.url, ...(store.formerUrls ?? [])]
    .filter((url) => normal.startsWith(`${url}/`))
    .sort((one, next) => next.length - one.length);
  return root === undefined ? null : normal.slice(root.length + 1);
};

export const normalLocation = (location: string): string => {
  if (location.startsWith('/')) return `file://${location}`;
  return location.replace(/^file:\/+/, 'file:///').replace(/^s3[an]:\/\//, 's3://');
};

const outsideStore = (store: Store, location: string): string =>
  `${location} is outside the lake's object store ${store.url}; other locations cannot be read`;

export const requireKey = (store: Store, location: string): string => {
  const key = keyOf(store, location);
  if (key === null) throw new Error(outsideStore(store, location));
  return key;
};

export const readLocation = async (store: Store, location: string, options?: GetOptions): Promise<Buffer> =>
  (await store.get(requireKey(store, location), options)).bytes();

/**
 * Writes a new table file. Names have a random part and are never reused; as a safeguard, the put fails if
 * the key exists, so a live file cannot be overwritten.
 */
export const writeLocation = async (store: Store, location: string, body: PutBody): Promise<number> => {
  try {
    return (await store.put(requireKey(store, location), body, { ifNoneMatch: true })).size;
  } catch (error) {
    if (error instanceof ObjectExistsError) {
      throw new Error(`${location} already exists; table files are never overwritten`, { cause: error });
    }
    throw error;
  }
};

type Cached = { readonly location: string; readonly metadata: TableMetadata; readonly length: number };

/**
 * Each table's last read or written metadata file, by its folder. The files are immutable, and parsing them is most of a
 * commit's cost. A plan or a pass visits every table several times, so many small files are kept, or a few large ones.
 */
const recentMetadata = new WeakMap<Store, Map<string, Cached>>();
const maxRecent = { files: 16, length: 8 * 1024 * 1024 };

const folderOf = (location: string): string => location.slice(0, location.lastIndexOf('/'));

export const cacheMetadata = (store: Store, cached: Cached): void => {
  const recent = recentMetadata.get(store) ?? new Map<string, Cached>();
  recentMetadata.set(store, recent);
  recent.delete(folderOf(cached.location));
  recent.set(folderOf(cached.location), cached);

  let total = sumOf([...recent.values()], ({ length }) => length);
  for (const [folder, { length }] of recent) {
    if (recent.size <= maxRecent.files || total <= maxRecent.length) break;
    recent.delete(folder);
    total -= length;
  }
};

/** A metadata file is outside the store, damaged, or of a format that Lastro does not read. Trying again does not help. */
export class MetadataError extends Error {}

export class OutsideStoreError extends MetadataError {}

/** @throws MetadataError, or the store's error */
export const readMetadata = async (store: Store, location: string): Promise<TableMetadata> => {
  const known = recentMetadata.get(store)?.get(folderOf(location));
  if (known?.location === location) return known.metadata;
  if (keyOf(store, location) === null) throw new OutsideStoreError(outsideStore(store, location));

  const bytes = await readLocation(store, location);
  try {
    const text = bytes[0] === 0x1f && bytes[1] === 0x8b ? gunzipSync(bytes) : bytes;
    const metadata = parseMetadata(text.toString(), location);
    cacheMetadata(store, { location, metadata, length: text.length });
    return metadata;
  } catch (cause) {
    throw new MetadataError(messageOf(cause), { cause });
  }
};

export const readManifestList = async (store: Store, snapshot: Snapshot): Promise<ManifestFile[]> =>
  decodeManifestList(await readLocation(store, snapshot['manifest-list']), snapshot['manifest-list']);

/**
 * Reads a manifest and checks its length, because a file truncated at a block boundary would still parse.
 * @throws Error if the length differs from the one in the manifest list
 */
export const readManifest = async (
  store: Store,
  metadata: TableMetadata,
  manifest: ManifestFile,
): Promise<ManifestEntry[]> => {
  const bytes = await readLocation(store, manifest.path);
  if (bytes.length !== manifest.length) {
    throw new Error(
      `${manifest.path} has ${bytes.length} bytes, but its manifest list says ${manifest.length}`,
    );
  }
  return decodeManifest(metadata, manifest, bytes);
};
