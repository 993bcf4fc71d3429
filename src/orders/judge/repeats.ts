type Signed = {
  readonly person: string;
  /** The parties that it is for, or null for all. */
  readonly parties?: readonly (string | number)[] | null | undefined;
  readonly counts: boolean;
};

/** Whether one signature is for every party that another is for. */
export const coversParties = (one: Pick<Signed, 'parties'>, other: Pick<Signed, 'parties'>): boolean =>
  !one.parties || (other.parties?.every((party) => one.parties?.includes(party)) ?? false);

const covers = (earlier: Signed, later: Signed): boolean =>
  earlier.counts && earlier.person === later.person && coversParties(earlier, later);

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
