import { type CheckCode, type Outcome, statusOfCode } from './contract.ts';

/** Thrown to end the check of a PDF or of a signature with a result other than `valid`. */
export class Refusal extends Error {
  readonly code: Exclude<CheckCode, 'valid'>;

  constructor(code: Refusal['code'], reason: string) {
    super(reason);
    this.code = code;
  }
}

export const outcome = (code: CheckCode, reason: string): Outcome => ({
  status: statusOfCode[code],
  code,
  reason,
});

/** Converts an error to a `Refusal`. A parser's own message is dropped, because it may quote the file. */
export const refusalOf = (error: unknown, what: string): Refusal =>
  error instanceof Refusal ? error : new Refusal('unreadable', `${what} is damaged and cannot be read.`);

/**
 * Runs a step, and returns its result or a `Refusal` if it throws. `what` names the part that the step reads.
 */
export const attempt = <Result>(what: string, step: () => Result): Result | Refusal => {
  try {
    return step();
  } catch (error) {
    return refusalOf(error, what);
  }
};

/** Applies `read` to each item, and skips the items for which it throws. */
export const readable = <Item, Result>(items: readonly Item[], read: (item: Item) => Result): Result[] =>
  items.flatMap((item) => {
    try {
      return [read(item)];
    } catch {
      return [];
    }
  });
