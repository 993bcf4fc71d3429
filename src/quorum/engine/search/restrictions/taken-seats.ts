/**
 * Tracks which people are already assigned to a required signature (a seat). A person normally counts once. With
 * `sharesSigners`, a person can count once in their own name and once for each company that they represent.
 */

/**
 * On whose behalf a person signs. For example, `[{ slot: twoPartners, company: 'holding' }]` means "for the holding, as
 * one of two required partners". Has one entry per enclosing requirement with `sharesSigners`, outermost first.
 */
export type Capacity = readonly { readonly slot: object; readonly company: string | undefined }[];

/**
 * Whether one person may give both signatures because they count for different members of the same requirement. For
 * example, under "two partners", Ana signs once as a partner and once for a holding company that is another partner.
 */
const areSeparate = (one: Capacity, other: Capacity): boolean => {
  const fork = one.findIndex(
    ({ slot, company }, depth) => slot !== other[depth]?.slot || company !== other[depth]?.company,
  );
  return fork >= 0 && one[fork]?.slot === other[fork]?.slot;
};

/**
 * The people already counted, each with a list of on whose behalf they sign. When a signer uses delegated powers, the
 * person who delegated them is recorded too (see `Seat.occupies`).
 */
export type TakenSeats = Map<string, Capacity[]>;

export const isTaken = (taken: TakenSeats, keys: readonly string[], capacity: Capacity): boolean =>
  keys.some((key) => taken.get(key)?.some((other) => !areSeparate(capacity, other)));

export const take = (taken: TakenSeats, keys: readonly string[], capacity: Capacity): void => {
  for (const key of keys) {
    const uses = taken.get(key);
    if (uses) uses.push(capacity);
    else taken.set(key, [capacity]);
  }
};

/** Undoes the latest `take` of these keys. */
export const release = (taken: TakenSeats, keys: readonly string[]): void => {
  for (const key of keys) taken.get(key)?.pop();
};
