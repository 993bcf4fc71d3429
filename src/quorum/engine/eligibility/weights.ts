/** A requirement for `need` people out of `members`. */
export type Slot = { readonly members: readonly string[]; readonly need: number };

/** How many more variants of alternatives, expanded for weights and companies, a decision may examine. */
export type Budget = { left: number };

/**
 * Returns every minimal combination of members whose voting weights add up to at least `need`. People of
 * equal weight are interchangeable, so a combination is a count per weight: twenty equal partners have one
 * majority, not 167,960.
 */
export const weightCombinations = (
  members: readonly { readonly person: string; readonly weight: number }[],
  need: number,
  budget: Budget,
): Slot[][] => {
  const byWeight = new Map<number, string[]>();
  for (const { person, weight } of members) {
    if (weight === 0) continue;
    const same = byWeight.get(weight);
    if (same) same.push(person);
    else byWeight.set(weight, [person]);
  }
  // Sorted by voting weight, largest first: the last person added then has the smallest, so if the others do
  // not reach the required total (`need`), the combination is minimal.
  const classes = [...byWeight].sort(([a], [b]) => b - a);
  const weightFrom = classes.map((_, from) =>
    classes.slice(from).reduce((sum, [weight, people]) => sum + weight * people.length, 0),
  );
  const ways: Slot[][] = [];
  const choose = (index: number, sum: number, slots: readonly Slot[]): void => {
    const [weight, people] = classes[index] ?? [0, []];
    if (sum + (weightFrom[index] ?? 0) < need) return;
    budget.left -= 1;
    for (let count = 0; count <= people.length && budget.left > 0; count++) {
      const chosen = count === 0 ? slots : [...slots, { members: people, need: count }];
      if (sum + weight * count >= need) {
        ways.push([...chosen]);
        return;
      }
      choose(index + 1, sum + weight * count, chosen);
    }
  };
  choose(0, 0, []);
  return ways;
};
