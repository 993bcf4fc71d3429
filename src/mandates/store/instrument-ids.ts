import { startOf } from '../model/instruments.ts';
import type { Company, Instrument } from '../model/schema.ts';

/**
 * Whether an instrument that was removed and later added again is the same document. Its end date may have
 * moved earlier.
 */
const isRestored = (removed: Instrument, added: Instrument): boolean =>
  (['kind', 'issued', 'from'] as const).every((field) => removed[field] === added[field]) &&
  (added.until ?? '9') <= (removed.until ?? '9');

const renamed = (company: Company, ids: ReadonlyMap<string, string>): Company => {
  const idOf = (id: string): string => ids.get(id) ?? id;
  const citing = <T extends { instrument?: string | undefined }>(entries: readonly T[] = []): T[] =>
    entries.map((one) => (one.instrument === undefined ? one : { ...one, instrument: idOf(one.instrument) }));
  return {
    ...company,
    instruments: (company.instruments ?? []).map((one) => ({
      ...one,
      id: idOf(one.id),
      ...(one.delegatedFrom && { delegatedFrom: idOf(one.delegatedFrom) }),
      ...(one.replaces && { replaces: one.replaces.map(idOf) }),
    })),
    people: citing(company.people),
    rules: citing(company.rules),
    approvals: citing(company.approvals),
  };
};

/** One document that has had an id: how it was listed, in which version, and its id in the whole history. */
type Listing = { instrument: Instrument; version: number; id: string };

/** Whether an instrument has the id of an older one, as when a clerk enters a renewal over the expired paper. */
export const isReissued = (old: Instrument, now: Instrument): boolean =>
  Boolean(old.issued && now.issued && old.issued !== now.issued) &&
  (startOf(now) ?? '') > (startOf(old) ?? '');

/**
 * Returns the versions after `base`, with a new id for each instrument that reuses the id of a removed or older one.
 * An id then means one document in the whole history.
 * @returns also the stored id of each instrument that got a new one
 */
export const withDistinctInstruments = (
  base: Company,
  later: readonly Company[],
): { versions: Company[]; storedIds: Map<string, string> } => {
  const taken = new Set([base, ...later].flatMap(({ instruments = [] }) => instruments.map(({ id }) => id)));
  const storedIds = new Map<string, string>();
  const newId = (id: string, n = 2): string => {
    const free = `${id.slice(0, 56)}-${n}`;
    if (taken.has(free) || storedIds.has(free)) return newId(id, n + 1);
    storedIds.set(free, id);
    return free;
  };

  const listings = new Map<string, Listing[]>(
    base.instruments?.map((instrument) => [instrument.id, [{ instrument, version: -1, id: instrument.id }]]),
  );
  const idOf = (instrument: Instrument, version: number): string => {
    const earlier = listings.get(instrument.id) ?? [];
    const last = earlier.at(-1);
    if (!last) return instrument.id;
    if (last.version < version - 1)
      return isRestored(last.instrument, instrument) ? last.id : newId(instrument.id);
    if (isReissued(last.instrument, instrument)) return newId(instrument.id);

    // A renewal that was entered by mistake can be taken back.
    const isTakenBack = isReissued(instrument, last.instrument);
    const restored = isTakenBack && earlier.findLast((old) => old.instrument.issued === instrument.issued);
    return (restored || last).id;
  };

  const versions = later.map((company, version) => {
    const ids = new Map<string, string>();
    for (const instrument of company.instruments ?? []) {
      const id = idOf(instrument, version);
      if (id !== instrument.id) ids.set(instrument.id, id);
      listings.set(instrument.id, [...(listings.get(instrument.id) ?? []), { instrument, version, id }]);
    }
    return ids.size === 0 ? company : renamed(company, ids);
  });
  return { versions, storedIds };
};
