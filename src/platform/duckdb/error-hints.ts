/** Advice for DuckDB's errors whose cause is hard to see. */
const hints: readonly { readonly error: RegExp; readonly advice: string }[] = [
  {
    error: /column "payload" (was )?not found|not have a column named "payload"/i,
    advice:
      "Only a domain's `events` has `payload`. A consolidated table stores that JSON as text in `document`: select CAST(document AS JSON) AS payload",
  },
];

/** Adds advice to a DuckDB error, if there is some. */
export const withHint = (message: string): string =>
  [message, ...hints.filter(({ error }) => error.test(message)).map(({ advice }) => advice)].join('\n');
