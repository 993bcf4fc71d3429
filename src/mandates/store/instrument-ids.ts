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
    })),
    people: citing(company.people),
    rules: citing(company.rules),
    approvals: citing(company.approvals),
  };
};

/**
 * Returns the versions after `base`, with a new id for each instrument that reuses the id of a removed one. An id then
 * means one document in the whole history.
 */
export const withDistinctInstruments = (base: Company, later: readonly Company[]): Company[] => {
  const taken = new Set([base, ...later].flatMap(({ instruments = [] }) => instruments.map(({ id }) => id)));
  const freeId = (id: string, n = 2): string => {
    const free = `${id.slice(0, 56)}-${n}`;
    return taken.has(free) ? freeId(id, n + 1) : free;
  };
  const seen = new Map(base.instruments?.map((instrument) => [instrument.id, { instrument, version: -1 }]));
  const ids = new Map<string, string>();
  return later.map((company, version) => {
    for (const instrument of company.instruments ?? []) {
      const last = seen.get(instrument.id);
      if (last && last.version < version - 1 && !isRestored(last.instrument, instrument)) {
        const id = freeId(instrument.id);
        taken.add(id);
        ids.set(instrument.id, id);
      }
      seen.set(instrument.id, { instrument, version });
    }
    return ids.size === 0 ? company : renamed(company, ids);
  });
};
