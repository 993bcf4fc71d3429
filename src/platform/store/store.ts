import type { Readable } from 'node:stream';
import { ExpectedError } from '../errors.ts';

/** An object as `list` sees it. `key` is relative to the store's root and never begins with a slash. */
export type StoredObject = {
  readonly key: string;
  readonly size: number;
  readonly lastModified: Date;
  /**
   * An opaque content tag, if the store provides it. Within one store, objects with equal content have equal
   * tags.
   */
  readonly etag?: string;
};

export type PutOptions = {
  /** Fails with ObjectExistsError if the key exists. Exactly one of several concurrent writers succeeds. */
  readonly ifNoneMatch?: boolean;
  /** The time that a folder store lists for the object, as for a restored one. Default: now. */
  readonly lastModified?: Date;
};

export type GetOptions = {
  /** Bytes `[start, end)`; `end` absent = to the end of the object. */
  readonly range?: { readonly start: number; readonly end?: number };
  readonly signal?: AbortSignal;
};

/** The content of an object (or of the range asked for). Read it exactly once: all at once, or as a stream. */
export type ObjectBody = {
  /** The size of this body in bytes. For a range request, it is the length of the range. */
  readonly size: number;
  bytes(): Promise<Buffer>;
  stream(): Readable;
};

export type PutBody = string | Uint8Array | AsyncIterable<Uint8Array>;

/**
 * The object store: a directory or S3. `put` is atomic: readers see the old object, the
 * new one or none, never a part, also when the process dies in the middle. Keys are `/`-separated relative paths.
 */
export type Store = {
  /** `file:///folder` or `s3://bucket/prefix`, without a trailing slash. */
  readonly url: string;
  /** Earlier URLs of the same objects, if the store was copied or is a replica. */
  readonly formerUrls?: readonly string[];
  /**
   * Writes an object atomically.
   * @throws ObjectExistsError with `ifNoneMatch`; StoreFullError; BadKeyError
   */
  readonly put: (key: string, body: PutBody, options?: PutOptions) => Promise<{ readonly size: number }>;
  /**
   * Reads an object.
   * @throws ObjectNotFoundError; BadKeyError; RangeError for a range that starts beyond the end
   */
  readonly get: (key: string, options?: GetOptions) => Promise<ObjectBody>;
  /** Every object whose key begins with `prefix` (plain text, not a folder), in no promised order. */
  readonly list: (prefix: string) => AsyncIterable<StoredObject>;
  /** Deletes an object. Succeeds if it does not exist. */
  readonly remove: (key: string) => Promise<void>;
  /** Waits until a running `lastro backup` has copied a folder store's changes. False if it has fallen behind or failed. */
  readonly untilBackedUp?: () => Promise<boolean>;
};

export type SignOptions = {
  readonly expiresInSeconds: number;
  /** Name that the browser saves the object under. */
  readonly filename?: string;
  /**
   * The link's recipient (`holderOf`). The directory store rejects the link once any of the recipient's
   * access rights is revoked; S3 cannot do that.
   */
  readonly holder?: string;
};

/** Creates a signed link that reads one object without credentials until it expires. */
export type SignUrl = (key: string, options: SignOptions) => Promise<string>;

/** Reads a whole object as UTF-8 text. @throws ObjectNotFoundError */
export const readText = async (store: Store, key: string): Promise<string> =>
  (await (await store.get(key)).bytes()).toString('utf8');

/** Returns a view of a store that refuses every write, for work that must leave it as it is. */
export const readOnlyStore = (store: Store): Store => {
  const refuse = (key: string): Promise<never> =>
    Promise.reject(
      new Error(`cannot change ${JSON.stringify(key)}: ${store.url} was opened for reading only`),
    );
  return { ...store, put: refuse, remove: refuse };
};

/** A `Store` together with its link signer and a function that closes its connections. */
export type OpenedStore = {
  readonly store: Store;
  readonly signedUrl: SignUrl;
  readonly close: () => Promise<void>;
};

/** The store cannot be used: its address is wrong, or it refuses or does not answer. */
export class StoreAccessError extends Error {}

export class ObjectNotFoundError extends Error {
  constructor(key: string, storeUrl: string) {
    super(`no object ${JSON.stringify(key)} in ${storeUrl}`);
    this.name = 'ObjectNotFoundError';
  }
}

export class ObjectExistsError extends Error {
  constructor(key: string, storeUrl: string) {
    super(`object ${JSON.stringify(key)} is already in ${storeUrl}, and the write required a new key`);
    this.name = 'ObjectExistsError';
  }
}

export class StoreFullError extends ExpectedError {
  constructor(key: string, storeUrl: string, cause: unknown) {
    super(
      `no space left in ${storeUrl} for ${JSON.stringify(key)}; nothing was stored. Free space or move the store, then try again`,
      1,
      { cause },
    );
    this.name = 'StoreFullError';
  }
}

export class BadKeyError extends Error {
  constructor(key: string, expected: string) {
    super(`${JSON.stringify(key)} is not a key of the object store: ${expected}`);
    this.name = 'BadKeyError';
  }
}
