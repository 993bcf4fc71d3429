/** Why a user who never reads a notice loses nothing. If no true sentence says that, fix the default instead. */
export type HarmlessBecause = `${string}.`;

/** The codes of a family of notices whose JSON has a documented shape of its own, each with its reason. */
export type HarmlessCode<Reasons extends Record<keyof Reasons, HarmlessBecause>> = keyof Reasons;
