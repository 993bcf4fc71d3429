import { z } from 'zod';
import { ObjectExistsError, ObjectNotFoundError, readText, type Store } from '../../platform/store/store.ts';
import type { LeaseTiming } from './timing.ts';

// The region lease is a sequence of numbered objects in an object store. Each is written only if its key is
// free, so exactly one of several concurrent writers wins. The store is in a third region, so that it
// survives the loss of the active or the standby region.

/**
 * Do not add fields: the records outlast a rollback, and the restored release rejects unknown fields.
 */
const holderSchema = z.strictObject({
  /** The active region. It accepts orders as long as it keeps writing lease records. */
  region: z.string(),
  /** The region whose database has all orders so far. */
  data: z.string(),
  /** Whether the active region may have accepted orders that are not yet copied to the backup store. */
  alone: z.boolean(),
  /** When the record was written. No takeover depends on it, since the clocks of two regions may differ. */
  at: z.iso.datetime(),
});

export type Holder = z.output<typeof holderSchema>;

export type LeaseRecord = { readonly number: number; readonly holder: Holder };

/** This region's name, and the lease store that all regions share. */
export type Region = { readonly name: string; readonly store: Store };

const folder = 'region/';
const keyOf = (number: number): string => `${folder}${String(number).padStart(12, '0')}.json`;
/**
 * Number of lease records to keep; older ones are deleted. No writer lags so far behind that it would reuse a
 * deleted record's number.
 */
const retainedRecords = 1_000;
/** Maximum number of new lease records to read one by one. Beyond that, listing the folder is faster. */
const maxProbes = 3;

const readRecord = async (store: Store, number: number): Promise<LeaseRecord | undefined> => {
  try {
    return { number, holder: holderSchema.parse(JSON.parse(await readText(store, keyOf(number)))) };
  } catch (error) {
    if (error instanceof ObjectNotFoundError) return undefined;
    throw error;
  }
};

/**
 * Reads the newest lease record; undefined if no region has ever held the lease.
 * @param recent a record that was the newest less than one lease period ago. Reading on from it avoids a LIST
 * request, which is larger and costs twelve times as much on S3.
 */
export const readHolder = async (store: Store, recent?: LeaseRecord): Promise<LeaseRecord | undefined> => {
  for (let probe = 0, newest = recent; newest && probe < maxProbes; probe++) {
    const next = await readRecord(store, newest.number + 1);
    if (!next) return newest;
    newest = next;
  }
  for (;;) {
    let last = '';
    for await (const { key } of store.list(folder)) if (key > last) last = key;
    if (last === '') return undefined;
    const record = await readRecord(store, Number.parseInt(last.slice(folder.length), 10));
    // If the newest lease record was deleted after the folder was listed, list the folder again.
    if (record) return record;
  }
};

/**
 * Writes the lease record that follows `last`.
 * @returns undefined if another process wrote it first
 */
export const appendRecord = async (
  store: Store,
  last: LeaseRecord | undefined,
  next: Omit<Holder, 'at'>,
): Promise<LeaseRecord | undefined> => {
  const number = (last?.number ?? 0) + 1;
  const holder: Holder = { ...next, at: new Date().toISOString() };
  try {
    await store.put(keyOf(number), `${JSON.stringify(holder)}\n`, { ifNoneMatch: true });
  } catch (error) {
    if (error instanceof ObjectExistsError) return undefined;
    throw error;
  }
  if (number > retainedRecords) await store.remove(keyOf(number - retainedRecords)).catch(() => {});
  return { number, holder };
};

/**
 * Renews this region's lease and records `change` in it.
 * @returns false if another region holds the lease
 */
export const renewLease = async (
  { name, store }: Region,
  change: Partial<Pick<Holder, 'data' | 'alone'>> = {},
): Promise<boolean> => {
  for (;;) {
    const last = await readHolder(store);
    if (last?.holder.region !== name) return false;
    if (await appendRecord(store, last, { ...last.holder, ...change })) return true;
  }
};

/**
 * Accepts the loss of the orders that only the lease holder has, so that another region may take over.
 * @returns false if the holder renewed its lease within `ttlMs`
 */
export const acceptOrderLoss = async (store: Store, { ttlMs, clock }: LeaseTiming): Promise<boolean> => {
  const last = await readHolder(store);
  if (!last) return true;
  await clock.sleep(ttlMs);
  return (await appendRecord(store, last, { ...last.holder, alone: false })) !== undefined;
};
