/** How one field of an order's row is read: SQL over `order_states e`, and the conversion of its result. */
export type Column<Value> = { readonly sql: string; readonly convert: (selected: unknown) => Value };

/** A field whose value is what PostgreSQL returns. */
export const selected = <Value>(sql: string): Column<Value> => ({ sql, convert: (value) => value as Value });

/** A field that is computed from what PostgreSQL returns. */
export const computed = <Stored, Value>(sql: string, convert: (stored: Stored) => Value): Column<Value> => ({
  sql,
  convert: (value) => convert(value as Stored),
});
