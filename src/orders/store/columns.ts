/** The SQL for each field of a row type. A missing or misspelt field does not compile. */
export type Columns<Row> = Record<keyof Row, string>;

export const selectList = <Row>(columns: Columns<Row>): string =>
  Object.entries(columns)
    .map(([field, sql]) => `${sql} AS "${field}"`)
    .join(', ');

/** SQL for a subquery's rows as a JSON array. `from` is what follows its FROM. */
export const jsonRows = <Row>(columns: Columns<Row>, from: string): string =>
  `to_json(ARRAY(SELECT j FROM (SELECT ${selectList(columns)} FROM ${from}) j))`;

/** A row inside a JSON column, where instants are text. */
export type InJson<Row> = { [Field in keyof Row]: AsText<Row[Field]> };
type AsText<Value> = Value extends Date ? string : Value;
