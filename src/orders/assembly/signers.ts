import type { QuorumInput, QuorumOutput } from '../../quorum/contract.ts';

/**
 * The engine's maximum number of listed combinations. If a company has more, only people in the first
 * thousand are asked to sign.
 */
export const maxListed = 1_000;

/**
 * Returns the people to ask for a signature: everyone in a valid combination. If the order names its signers
 * (`chosen`, opaque ids), only combinations made up entirely of them count. Empty if there is no such
 * combination.
 */
export const signersOf = async (
  decide: (input: QuorumInput) => Promise<{ output: QuorumOutput } | null>,
  input: QuorumInput,
  output: QuorumOutput,
  chosen: ReadonlySet<string> | null,
): Promise<ReadonlySet<string>> => {
  const { total, minimal } = output.coalitions;
  if (output.verdict !== 'quorum') return new Set();
  if (!chosen && total === minimal.length) return new Set(minimal.flat());
  // Suspend the other people instead of removing them, because majority rules still count them.
  const people = chosen
    ? input.people.map((person) =>
        chosen.has(person.id) ? person : { ...person, reservations: [{ kind: 'suspended' as const }] },
      )
    : input.people;
  const decided = await decide({ ...input, people, limit: maxListed });
  if (!decided) throw new Error('the engine rejected an input that it previously accepted');
  return new Set(decided.output.coalitions.minimal.flat());
};
