/** Tells the result of `secret()` from a member of a request's body that happens to be named "secret". */
import type { Secret } from './declaration.ts';

const mark = Symbol.for('lastro.secret');

export const markSecret = (secret: Secret): Secret => Object.defineProperty(secret, mark, { value: true });

export const isSecret = (value: unknown): value is Secret =>
  typeof value === 'object' && value !== null && mark in value;
