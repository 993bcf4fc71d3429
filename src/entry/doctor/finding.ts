import { codeOf, messageOf } from '../../shared/errors.ts';

/** The result of a check. `advice` says how to fix a `warn` or a `fail`. */
export type Finding = { status: 'ok' | 'warn' | 'fail'; found: string; advice?: string };

/** A set of `lastro doctor` checks, keyed by name. */
export type Checks = Record<string, () => Finding | Promise<Finding>>;

export const ok = (found: string): Finding => ({ status: 'ok', found });
export const warn = (found: string, advice: string): Finding => ({ status: 'warn', found, advice });
export const fail = (found: string, advice: string): Finding => ({ status: 'fail', found, advice });

/** The result of a check that could not run. It is never `ok`. */
export const unchecked = (reason: string, advice: string): Finding => warn(`not checked: ${reason}`, advice);

export const uncheckedOnReplica = unchecked(
  'this database is a replica',
  'Run `lastro doctor` in the active region.',
);

/** How long a check waits for a response. */
export const timeoutMs = 3_000;

/** Returns an error's message, or else its code: a connection refused at several addresses has no message. */
export const describeError = (error: unknown): string => messageOf(error) || codeOf(error);
