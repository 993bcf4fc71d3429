import type { QuorumInput, QuorumOutput } from '../../quorum/contract.ts';

/**
 * The engine's maximum number of listed combinations. If a company has more, only people in the first
 * thousand are asked to sign.
 */
export const maxListed = 1_000;

type Decide = (input: QuorumInput) => Promise<{ output: QuorumOutput } | null>;

/** Decides as if only the chosen people were available. The others are suspended, because a majority still counts them. */
export const decideAmong = async (
  decide: Decide,
  input: QuorumInput,
  chosen: ReadonlySet<string> | null,
): Promise<QuorumOutput> => {
  const people = input.people.map((person) =>
    !chosen || person.company || chosen.has(person.id)
      ? person
      : { ...person, reservations: [{ kind: 'suspended' as const }] },
  );

  const decided = await decide({ ...input, people, limit: maxListed });
  if (!decided) throw new Error('the engine rejected an input that it previously accepted');
  return decided.output;
};

/**
 * Returns the people to ask for a signature: everyone in a valid combination. If the order names its signers
 * (`chosen`, opaque ids), only combinations made up entirely of them count. Empty if there is no such
 * combination.
 */
export const signersOf = async (
  decide: Decide,
  input: QuorumInput,
  output: QuorumOutput,
  chosen: ReadonlySet<string> | null,
): Promise<ReadonlySet<string>> => {
  const { total, minimal } = output.coalitions;
  if (output.verdict !== 'quorum') return new Set();
  if (!chosen && total === minimal.length) return new Set(minimal.flat());
  return new Set((await decideAmong(decide, input, chosen)).coalitions.minimal.flat());
};
