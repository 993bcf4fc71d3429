import { type CheckCode, type Outcome, statusOfCode } from './contract.ts';

/** Ends a check with a result other than `valid`. */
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

/** A parser's own message may quote the file, so it is not passed on. */
export const refusalOf = (error: unknown, what: string): Refusal =>
  error instanceof Refusal ? error : new Refusal('unreadable', `${what} is damaged and cannot be read.`);

/** The result of a step, or why there is none. `what` names the part that the step reads. */
export const attempt = <Result>(what: string, step: () => Result): Result | Refusal => {
  try {
    return step();
  } catch (error) {
    return refusalOf(error, what);
  }
};

/** The results for those items that can be read. */
export const readable = <Item, Result>(items: readonly Item[], read: (item: Item) => Result): Result[] =>
  items.flatMap((item) => {
    try {
      return [read(item)];
    } catch {
      return [];
    }
  });
