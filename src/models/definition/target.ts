import { readBooleanWord } from '../../platform/columns/read.ts';
import { allRows, type DuckSession, quoteName, quoteText } from '../../platform/duckdb/session.ts';
import { ExpectedError } from '../../platform/errors.ts';
import { fold } from '../scorecard/spelling.ts';

export type TargetOptions = {
  readonly target: string;
  /** The target's values that mark a default. If omitted: 1 or true, provided that the other value is 0 or false. */
  readonly bad?: readonly string[] | undefined;
  /** The values that mark a repaid loan. Needed if several are no default. Rows with any other have no outcome yet. */
  readonly good?: readonly string[] | undefined;
};

/** `sql` is true for the `bad` values, false for the `good` ones, and otherwise null. */
export type Target = {
  readonly sql: string;
  readonly bad: readonly string[];
  readonly good: readonly string[];
};

const maxStatuses = 20;

/** `load` may have stored the file's `Sim` as true, or its `2` as 2.0. */
export const valueKey = (text: string): string => {
  const plain = fold(text).replace(/\.0+$/, '');
  return readBooleanWord(plain) ?? plain;
};

/**
 * Divides the values of the target column into defaults and repaid loans.
 * @param isRefused SQL for the rows that got no loan
 * @throws ExpectedError listing the values, if it is unclear what they mean
 */
export const readTarget = async (
  { connection }: DuckSession,
  relation: string,
  options: TargetOptions,
  isRefused = 'false',
): Promise<Target> => {
  const { target } = options;
  const text = `CAST(${quoteName(target)} AS VARCHAR)`;
  const rows = await allRows(
    connection,
    `SELECT ${text} AS valor, bool_and(${isRefused}) AS recusada FROM ${relation} WHERE ${text} IS NOT NULL GROUP BY 1 ORDER BY 1 LIMIT ${maxStatuses + 1}`,
  );
  const values = rows.map((row) => String(row['valor']));
  if (values.length < 2 || values.length > maxStatuses)
    throw new ExpectedError(
      `--target: expected ${target} to have two values, or up to ${maxStatuses} statuses, found ${values.length < 2 ? values.length : 'more'}`,
    );

  const refuse = (problem: string): never => {
    throw new ExpectedError(
      `${target} has the values ${new Intl.ListFormat('en-GB').format(values)}. ${problem}`,
    );
  };
  const matching = (given: string): string[] => {
    const found = values.filter((value) => valueKey(value) === valueKey(given));
    return found.length > 0 ? found : refuse(`None of them is ${JSON.stringify(given)}.`);
  };

  const isZeroOne = /^(0(\.0*)?,1(\.0*)?|false,true)$/.test(values.join());
  const bad =
    options.bad?.flatMap(matching) ??
    (isZeroOne ? values.slice(1) : refuse('Name each one that means a default with --bad VALUE.'));
  const refused = rows.filter((row) => row['recusada'] === true).map((row) => String(row['valor']));
  const good = (options.good?.flatMap(matching) ?? values).filter(
    (value) => ![...bad, ...refused].includes(value),
  );
  if (good.length === 0) refuse('At least one must mean a repaid loan.');
  if (!options.good && new Set(good.map(valueKey)).size > 1) {
    refuse(
      `Name each one that means a repaid loan with --good VALUE, and each that means no loan with --refused ${target}=VALUE. Rows with any other have no outcome yet.`,
    );
  }

  // A status that appears later is neither of the two.
  const isAmong = (some: readonly string[]): string => `${text} IN (${some.map(quoteText).join(', ')})`;
  const sql = isZeroOne
    ? isAmong(bad)
    : `CASE WHEN ${isAmong(bad)} THEN true WHEN ${isAmong(good)} THEN false END`;
  return { sql, bad, good };
};
