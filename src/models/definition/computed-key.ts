// The key of a table in which no single column identifies a row. Monitoring takes a row with a new key for a new
// application, and outcomes arrive late, so the key must not depend on them.

import { allRows, type DuckSession, quoteName } from '../../platform/duckdb/session.ts';
import { currentAlgorithm } from '../scorecard/algorithm.ts';
import { describeVariables } from '../scorecard/fit-scorecard.ts';
import { mayLeak } from '../scorecard/leak.ts';
import { valueSql } from '../scorecard/score-sql.ts';
import type { VariableKind } from '../scorecard/scorecard.ts';

export type ComputedKey = {
  /** The select-list items that give `proposta_id`, whichever other columns the query selects. */
  readonly selected: readonly string[];
  readonly columns: readonly string[];
  /** True if the key has every column, the outcome too. */
  readonly includesOutcome: boolean;
};

type KeyOptions = {
  /** All columns of the table's data. */
  readonly names: readonly string[];
  readonly declaredKey: readonly string[];
  /** The columns that may be filled in after the application, the target among them. */
  readonly later: readonly string[];
  readonly variables: readonly { readonly name: string; readonly kind: VariableKind }[];
  /** SQL for whether a row defaulted. */
  readonly isBad: string;
};

const listSql = (names: readonly string[]): string => names.map(quoteName).join(', ');

const keyFrom = (columns: readonly string[], names: readonly string[]): ComputedKey => {
  // Rows that come to share a hash must be numbered alike in every read, or a version would not reproduce.
  const others = names.filter((name) => !columns.includes(name));
  const order = others.length > 0 ? ` ORDER BY ${listSql(others)}` : '';

  return {
    columns,
    includesOutcome: others.length === 0,
    selected: [
      `-- The key decides which rows are held out for testing. Leave it as it is when you edit the other columns.
      md5(json_array(${listSql(columns)})) AS _linha`,
      `_linha || '-' || row_number() OVER (PARTITION BY _linha${order}) AS proposta_id`,
    ],
  };
};

/** The variables that the promotion gate's rule takes for leaks of the outcome. */
const findLeaks = async (
  { connection }: DuckSession,
  relation: string,
  { variables, isBad }: KeyOptions,
): Promise<string[]> => {
  const values = variables.map(({ name, kind }) => `${valueSql(name, kind)} AS ${quoteName(name)}`);
  const labelled = `(SELECT ${values.join(', ')}, ${isBad} AS _mau, 1 AS _peso FROM ${relation} WHERE _mau IS NOT NULL)`;
  const { card } = await describeVariables({ connection, relation: labelled }, variables, currentAlgorithm);

  return card.characteristics.filter(mayLeak).map(({ variable }) => variable);
};

/** Keys the rows by the table's declared key, or else by the columns that say nothing of the outcome. */
export const computeKey = async (
  session: DuckSession,
  relation: string,
  options: KeyOptions,
): Promise<ComputedKey> => {
  const { names, declaredKey, later } = options;
  const tellsRowsApart = async (columns: readonly string[]): Promise<boolean> => {
    const counts = [columns, names].map((some) => `count(DISTINCT md5_number(json_array(${listSql(some)})))`);
    const [row] = await allRows(session.connection, `SELECT ${counts.join(' = ')} AS basta FROM ${relation}`);
    return row?.['basta'] === true;
  };

  if (declaredKey.length > 0 && (await tellsRowsApart(declaredKey))) {
    return keyFrom(declaredKey, names);
  }

  const changing = [...later, ...(await findLeaks(session, relation, options))];
  const stable = names.filter((name) => !changing.includes(name));
  // Numbering the rows that differ only in their outcome would give newly loaded rows the outcomes of old ones.
  return keyFrom((await tellsRowsApart(stable)) ? stable : names, names);
};
