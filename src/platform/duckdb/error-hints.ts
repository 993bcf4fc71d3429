const arrowAsCondition = /Could not convert string '[{[].* to BOOL|Failed to cast value to numerical: [{[]/s;

/**
 * Adds advice to a DuckDB error whose cause is hard to see. DuckDB reads `a AND doc ->> 'b' = 'c'` as
 * `(a AND doc) ->> …`, and then fails to convert a whole document to a boolean.
 */
export const withHint = (message: string): string =>
  arrowAsCondition.test(message)
    ? `${message}\nAfter AND, OR or NOT, put ->> in parentheses: AND (document ->> '$.name') = 'x'`
    : message;
