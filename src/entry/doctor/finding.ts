/** The result of a check. `advice` says how to fix a `warn` or a `fail`. */
export type Finding = { status: 'ok' | 'warn' | 'fail'; found: string; advice?: string };

/** A set of `lastro doctor` checks, keyed by name. */
export type Checks = Record<string, () => Finding | Promise<Finding>>;

export const ok = (found: string): Finding => ({ status: 'ok', found });
export const warn = (found: string, advice: string): Finding => ({ status: 'warn', found, advice });
export const fail = (found: string, advice: string): Finding => ({ status: 'fail', found, advice });
