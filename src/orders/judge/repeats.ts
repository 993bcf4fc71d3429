type Signed = {
  readonly person: string;
  /** The parties that it is for, or null for all. */
  readonly parties?: readonly (string | number)[] | null | undefined;
  readonly counts: boolean;
};

const covers = (earlier: Signed, later: Signed): boolean =>
  earlier.counts &&
  earlier.person === later.person &&
  (!earlier.parties || (later.parties?.every((party) => earlier.parties?.includes(party)) ?? false));

/**
 * Leaves out each signature that counts where an earlier one of the same person already does, as when a retry reports
 * it with another time. All stay stored and are judged: the later one counts if a correction invalidates the first.
 * @param signatures oldest first
 */
export const withoutRepeats = <Signature extends Signed>(signatures: readonly Signature[]): Signature[] =>
  signatures.filter(
    (signature, index) =>
      !signature.counts || !signatures.slice(0, index).some((earlier) => covers(earlier, signature)),
  );
