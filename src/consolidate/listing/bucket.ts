import { bulkhead } from 'cockatiel';
import type { ListPage, ListRequest } from '../../platform/store/s3-list.ts';
import type { AwsCredentials } from '../../platform/store/sigv4.ts';
import { type ListedFolder, openListedFolder, syntheticVersion } from './listing.ts';
import { listingError, type Source } from './source.ts';

/** One page of a listing: its objects grouped by folder, and its subfolders (common prefixes). */
export type BucketPage = {
  readonly listed: readonly ListedFolder[];
  /** Folder of the page's first object, even if that folder is hidden. Absent if the page has no objects. */
  readonly firstFolder?: string;
  readonly below: readonly string[];
  readonly token?: string;
};

/** Fetches one page of a listing. Prefixes are empty or end in a slash. */
export type FetchPage = (request: ListRequest, signal: AbortSignal) => Promise<BucketPage>;

const pagesAtOnce = 16;

/** Lists every object of a source in S3. @throws ExpectedError */
export const listObjects = async (
  { url, s3 }: Source & { kind: 's3' },
  credentials: () => Promise<AwsCredentials>,
  add: (folder: ListedFolder) => void,
  signal: AbortSignal,
): Promise<void> => {
  try {
    // Imported lazily, because these modules would dominate the command's startup time.
    const [{ openS3Get }, { s3Location }] = await Promise.all([
      import('../../platform/store/s3-get.ts'),
      import('../../platform/store/s3-location.ts'),
    ]);
    const { region } = s3;
    const bucket = openS3Get({ location: s3Location(url, s3), region, clock: () => new Date(), credentials });
    try {
      return await listBucket(
        async (request, ends) => bucketPage(await bucket.list(request, ends)),
        add,
        signal,
      );
    } finally {
      await bucket.close();
    }
  } catch (error) {
    signal.throwIfAborted();
    throw listingError(url, error);
  }
};

/**
 * If a page spans more folders than this, the folders are small, and listing each separately would cost more
 * requests.
 */
const foldersOfPage = 10;

/**
 * Lists every object of a bucket, in no particular order. A folder is reported once for each page that
 * contains part of it. Pagination is sequential (70 pages of 1,000 keys take at least seven seconds on AWS),
 * so large folders are listed in parallel.
 *
 * The first page determines the strategy. Listing stays sequential if that page is the only one, starts with
 * a key directly under the prefix, or spans many small folders. Otherwise all ancestor folders of its first
 * key are listed concurrently, and their other subfolders are listed recursively in the same way.
 * @throws any error of `fetchPage`
 */
export const listBucket = async (
  fetchPage: FetchPage,
  add: (folder: ListedFolder) => void,
  signal?: AbortSignal,
): Promise<void> => {
  const limiter = bulkhead(pagesAtOnce, Number.MAX_SAFE_INTEGER);
  const failed = new AbortController();
  const ends = signal ? AbortSignal.any([signal, failed.signal]) : failed.signal;
  const page = (request: ListRequest): Promise<BucketPage> =>
    limiter.execute(() => {
      ends.throwIfAborted();
      return fetchPage(request, ends);
    });

  const rest = async (
    first: BucketPage,
    request: ListRequest,
    each: (page: BucketPage) => void,
  ): Promise<void> => {
    let current = first;
    for (;;) {
      each(current);
      if (current.token === undefined) return;
      current = await page({ ...request, token: current.token });
    }
  };

  const walk = async (prefix: string): Promise<void> => {
    const first = await page({ prefix });
    const parents = foldersTo(prefix, first.firstFolder ?? prefix);
    const isScattered = first.listed.length > foldersOfPage;
    if (first.token === undefined || parents.length === 1 || isScattered) {
      return rest(first, { prefix }, ({ listed }) => listed.forEach((folder) => void add(folder)));
    }
    const siblings: Promise<void>[] = [];
    const listLevel = async (folder: string): Promise<void> => {
      const request = { prefix: folder, byFolder: true };
      await rest(await page(request), request, ({ listed, below: folders }) => {
        if (listed.some(({ path }) => path !== folder))
          throw new Error('the object store does not support listing with a delimiter');
        listed.forEach((folder) => void add(folder));
        for (const below of folders) {
          if (parents.includes(below)) continue;
          const walked = walk(below);
          // Avoids an unhandled rejection if an earlier failure prevents this promise from being awaited.
          walked.catch(() => {});
          siblings.push(walked);
        }
      });
    };
    await Promise.all(parents.map(listLevel));
    await Promise.all(siblings);
  };
  try {
    await walk('');
  } catch (error) {
    failed.abort(error);
    throw error;
  }
};

/** Returns `prefix` and each folder on the path from it down to `folder`. */
const foldersTo = (prefix: string, folder: string): string[] => {
  const folders = [prefix];
  for (let slash = folder.indexOf('/', prefix.length); slash >= 0; slash = folder.indexOf('/', slash + 1)) {
    folders.push(folder.slice(0, slash + 1));
  }
  return folders;
};

/** Groups a page's objects by folder, omitting hidden folders. */
export const bucketPage = ({ objects, folders: below, token }: ListPage): BucketPage => {
  const folders = new Map<string, ReturnType<typeof openListedFolder>>();
  const folderOf = (key: string): string => key.slice(0, key.lastIndexOf('/') + 1);
  for (const { key, size, lastModified, etag } of objects) {
    const path = folderOf(key);
    if (/(?:^|\/)[._]/.test(path)) continue;
    let folder = folders.get(path);
    if (!folder) {
      folder = openListedFolder(path);
      folders.set(path, folder);
    }
    const modified = lastModified.getTime();
    folder.add({
      name: key.slice(path.length),
      size,
      modified,
      etag: etag || syntheticVersion(size, modified),
    });
  }
  return {
    listed: [...folders.values()].map((folder) => folder.folder()),
    firstFolder: objects[0] && folderOf(objects[0].key),
    below,
    token,
  };
};
