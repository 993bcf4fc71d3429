import { randomBytes } from 'node:crypto';
import { mkdir, readdir, rm } from 'node:fs/promises';
import { join } from 'node:path';

/** A file in the cache's folder. It is not evicted while it has holders. */
export type Slot = { readonly path: string; readonly onRemove: () => void; bytes: number; holders: number };

/** The cache's folder, which whole files and ranges share. */
export type DiskSpace = {
  readonly maxBytes: number;
  /** Returns an empty slot. Its path is never reused, so a late deletion cannot hit a newer copy. */
  readonly add: (onRemove: () => void) => Slot;
  readonly resize: (slot: Slot, bytes: number) => void;
  /** Marks a slot as the most recently used. */
  readonly touch: (slot: Slot) => void;
  readonly remove: (slot: Slot) => Promise<void>;
  /** Evicts the least recently used slots until the rest fit. Returns false if those with holders do not. */
  readonly makeRoom: () => Promise<boolean>;
};

/** Bounds the memory that the index of many small ranges takes. */
const maxSlots = 100_000;

/** Opens the folder, and deletes the files that an earlier process cached there. */
export const openDiskSpace = async (folder: string, maxBytes: number): Promise<DiskSpace> => {
  await mkdir(folder, { recursive: true });
  for (const name of await readdir(folder)) {
    if (/^[0-9a-f]{64}\.(parquet|part)$/.test(name)) await rm(join(folder, name), { force: true });
  }

  // The set's order is the order of use.
  const slots = new Set<Slot>();
  let usedBytes = 0;

  const remove = async (slot: Slot): Promise<void> => {
    if (!slots.delete(slot)) return;

    usedBytes -= slot.bytes;
    slot.onRemove();
    // A file that cannot be deleted now goes with the folder, when the process ends.
    await rm(slot.path, { force: true }).catch(() => {});
  };

  return {
    maxBytes,
    remove,
    add: (onRemove) => {
      const path = join(folder, `${randomBytes(32).toString('hex')}.parquet`);
      const slot = { path, onRemove, bytes: 0, holders: 0 };
      slots.add(slot);
      return slot;
    },
    resize: (slot, bytes) => {
      usedBytes += bytes - slot.bytes;
      slot.bytes = bytes;
    },
    touch: (slot) => {
      if (slots.delete(slot)) slots.add(slot);
    },
    makeRoom: async () => {
      const removals: Promise<void>[] = [];
      for (const slot of slots) {
        if (usedBytes <= maxBytes && slots.size <= maxSlots) break;
        if (slot.holders === 0) removals.push(remove(slot));
      }

      const fits = usedBytes <= maxBytes;
      await Promise.all(removals);
      return fits;
    },
  };
};
