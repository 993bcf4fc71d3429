/** The number of signers required from a group. `min` is a number, `all` or `majority`. */
export type Requirement = { readonly id: number; readonly group: string; readonly min: string };

/** A signer combination. All of its requirements must be met together. */
export type Alternative = {
  readonly id: number;
  readonly requires: readonly Requirement[];
  /** A read-only description of additional conditions. */
  readonly note?: string;
};

/** Converts the form's signer count to the engine's format. */
export const minOf = (text: string): number | 'all' | 'majority' =>
  text === 'all' || text === 'majority' ? text : Number(text);
