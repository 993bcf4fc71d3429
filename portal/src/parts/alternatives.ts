/** The number of signers required from a group. `min` is a number, `all` or `majority`. */
export type Requirement = { readonly id: number; readonly group: string; readonly min: string };

/** A signer combination. All of its requirements must be met together. */
export type Alternative = {
  readonly id: number;
  readonly requires: readonly Requirement[];
  /**
   * Read-only text with the combination's further conditions, such as people who must sign or who may not
   * sign together.
   */
  readonly note?: string;
};

/**
 * Converts the number of required signers from the form's text to the quorum engine's value: a number, `all`
 * or `majority`.
 */
export const minOf = (text: string): number | 'all' | 'majority' =>
  text === 'all' || text === 'majority' ? text : Number(text);
