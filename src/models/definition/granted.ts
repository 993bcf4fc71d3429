// Which rows of a table became loans. A refused applicant never defaults, so taking one for a loan teaches the model
// that the riskiest people repay.

import { allRows, type DuckSession, quoteName, quoteText } from '../../platform/duckdb/session.ts';
import { ExpectedError } from '../../platform/errors.ts';
import { foldText } from '../../shared/wording/accents.ts';
import { plainCount } from '../../shared/wording/counted.ts';
import type { QueryResult } from '../queries.ts';
import { minExpectedDefaults } from '../scorecard/leak.ts';
import { columnFor, isDate } from './columns.ts';
import { valueKey } from './target.ts';

export type GrantedOptions = {
  /** The rows that got no loan: `COLUMN=VALUE`, `COLUMN=` for an empty value, or `COLUMN` for any other. */
  readonly refused?: readonly string[] | undefined;
  /** The columns that may have values without any default. */
  readonly granted?: readonly string[] | undefined;
  readonly contractDate?: string | undefined;
};

export type Granting = {
  /** SQL for whether `--refused` marks a row. Undefined without that option. */
  readonly isRefused: string | undefined;
  /** The column with the day of the contract, if there is one. */
  readonly signedOn: string | undefined;
  /** The SQL conditions that a loan meets. */
  readonly conditions: readonly string[];
  /** The columns that record the decision, and so are no variables. */
  readonly columns: readonly string[];
};

const textSql = (column: string): string => `nullif(trim(${quoteName(column)}::VARCHAR), '')`;

const readMark = async (
  { connection }: DuckSession,
  { relation, columns }: QueryResult,
  mark: string,
): Promise<{ column: string; sql: string }> => {
  const [name = '', value] = mark.split(/=(.*)/s);
  const column = columnFor(columns, 'refused', name);
  const text = textSql(column);
  if (!value) {
    return { column, sql: `${text} IS ${value === undefined ? 'NOT NULL' : 'NULL'}` };
  }

  const rows = await allRows(
    connection,
    `SELECT DISTINCT ${text} AS valor FROM ${relation} WHERE valor IS NOT NULL`,
  );
  const spellings = rows
    .map(({ valor }) => String(valor))
    .filter((each) => valueKey(each) === valueKey(value));
  if (spellings.length === 0) {
    throw new ExpectedError(`--refused ${mark}: no row has this value.`);
  }
  return { column, sql: `coalesce(${text} IN (${spellings.sort().map(quoteText).join(', ')}), false)` };
};

/**
 * Reads which rows are loans from the options, and from the columns `aprovada` and `data_contrato`.
 * @throws ExpectedError if an option names no column or no value of the table
 */
export const readGranting = async (
  session: DuckSession,
  source: QueryResult,
  { refused = [], contractDate }: GrantedOptions,
  target: string,
): Promise<Granting> => {
  const { columns } = source;
  const own = isDate(columns.get('data_contrato')) ? 'data_contrato' : undefined;
  const signedOn = contractDate ? columnFor(columns, 'contract-date', contractDate) : own;
  if (signedOn !== undefined && !isDate(columns.get(signedOn))) {
    throw new ExpectedError(
      `--contract-date: expected ${signedOn} to be a date, found ${columns.get(signedOn)}`,
    );
  }

  const marks = await Array.fromAsync(refused, (mark) => readMark(session, source, mark));
  const isRefused = marks.length > 0 ? `(${marks.map(({ sql }) => sql).join(' OR ')})` : undefined;
  const needsApproval = signedOn === undefined && columns.has('aprovada') && target !== 'aprovada';
  const conditions = [
    ...(signedOn ? [`${quoteName(signedOn)} IS NOT NULL`] : []),
    ...(isRefused ? [`NOT ${isRefused}`] : []),
    ...(needsApproval ? ['aprovada::BOOLEAN'] : []),
  ];
  return {
    isRefused,
    signedOn,
    conditions,
    columns: [...marks.map(({ column }) => column), signedOn ?? []].flat(),
  };
};

/** @throws ExpectedError if a row that the options call refused has defaulted */
export const requireNoRefusedDefaults = async (
  { connection }: DuckSession,
  relation: string,
  { isRefused = 'false' }: Granting,
  hasDefaulted: string,
): Promise<void> => {
  const [row] = await allRows(
    connection,
    `SELECT count(*) AS linhas FROM ${relation} WHERE ${isRefused} AND ${hasDefaulted}`,
  );
  const rows = Number(row?.['linhas']);
  if (rows > 0) {
    throw new ExpectedError(
      `--refused marks ${plainCount(rows, 'row')} with a default, which must have been granted. Name only the rows that got no loan.`,
    );
  }
};

/** A column's value, as `--refused` takes it, and the rows that it marks. */
type Mark = { readonly column: string; readonly value: string | null | undefined; readonly rows: number };

const markText = ({ column, value }: Mark): string =>
  value === undefined ? column : `${column}=${value ?? ''}`;

/** Words that state a refusal, so that a few rows without a default are evidence enough. */
const refusalWords =
  /=.*(recus|negad|reprov|indefer|cancel|desist|reject|declin|denied|refus)|(aprov|approv|conced|grant)\w*=(false|0|n|nao|no)$|(data|dt|date)_?(contrat|conces|liber|desembols)\w*=$/;

/** If nearly all other rows defaulted, a value only repeats the outcome, and the gate objects to it as a leak. */
const maxOtherRate = 0.97;

type Totals = { readonly rows: number; readonly defaults: number };

const marksWithoutDefaults = async (
  { connection }: DuckSession,
  labelled: string,
  { column, hasValues }: { column: string; hasValues: boolean },
  totals: Totals,
): Promise<Mark[]> => {
  const text = textSql(column);
  const found = await allRows(
    connection,
    `SELECT grouping(valor) = 1 AS qualquer, valor, count(*) AS linhas
     FROM (SELECT _mau, ${text} IS NULL AS vazio, ${hasValues ? text : 'NULL::VARCHAR'} AS valor FROM ${labelled})
     GROUP BY GROUPING SETS ((vazio, valor), (vazio))
     HAVING NOT bool_or(_mau) AND if(qualquer, NOT vazio, vazio OR valor IS NOT NULL) ORDER BY qualquer DESC, linhas DESC, valor LIMIT 100`,
  );

  const marks = found.map((row) => ({
    column,
    value: row['qualquer'] ? undefined : (row['valor'] as string | null),
    rows: Number(row['linhas']),
  }));
  const isSuspect = (mark: Mark): boolean => {
    const isMany = (mark.rows * totals.defaults) / totals.rows >= minExpectedDefaults;
    const repeatsOutcome = totals.defaults / (totals.rows - mark.rows) >= maxOtherRate;
    return !repeatsOutcome && (isMany || refusalWords.test(foldText(markText(mark))));
  };

  // If no filled row has a default, the single values add nothing.
  const suspects = marks.filter(isSuspect);
  return suspects[0] && suspects[0].value === undefined ? suspects.slice(0, 1) : suspects;
};

const maxListed = { columns: 10, values: 4 };

/**
 * Stops if a value marks many of the labelled rows and no default, and the options do not say what it means.
 * @param isBad SQL for a row's outcome, which is null unless it is a matured loan
 * @param skipped the columns that are known not to mark refusals
 * @throws ExpectedError with the ways forward
 */
export const requireKnownMarks = async (
  session: DuckSession,
  { relation, columns }: QueryResult,
  {
    isBad,
    skipped,
    granted = [],
  }: GrantedOptions & { isBad: string; skipped: readonly (string | undefined)[] },
): Promise<void> => {
  const labelled = 'rotuladas';
  await session.connection.run(
    `CREATE OR REPLACE TABLE ${labelled} AS SELECT *, ${isBad} AS _mau FROM ${relation} WHERE _mau IS NOT NULL`,
  );
  const [counts] = await allRows(
    session.connection,
    `SELECT count(*) AS linhas, count(*) FILTER (_mau) AS maus FROM ${labelled}`,
  );
  const totals = { rows: Number(counts?.['linhas']), defaults: Number(counts?.['maus']) };

  const answered = [...skipped, ...granted.map((name) => columnFor(columns, 'granted', name))];
  const found: Mark[][] = [];
  for (const [column, type] of columns) {
    if (!column.startsWith('_') && !answered.includes(column)) {
      found.push(await marksWithoutDefaults(session, labelled, { column, hasValues: !isDate(type) }, totals));
    }
  }

  const marks = found
    .filter((some) => some.length > 0)
    .slice(0, maxListed.columns)
    .flatMap((some) => some.slice(0, maxListed.values));
  if (marks.length === 0) {
    return;
  }

  const question = (mark: Mark): string => {
    const { column, value, rows } = mark;
    const text = markText(mark);
    const what =
      value === undefined ? 'is filled' : value === null ? 'is empty' : `is ${JSON.stringify(value)}`;
    const isContractDate = value === null && isDate(columns.get(column));
    const refusal = isContractDate
      ? `--contract-date ${column}`
      : `--refused ${/^[\w=.-]+$/.test(text) ? text : `'${text.replaceAll("'", "'\\''")}'`}`;
    return `  ${column} ${what} in ${plainCount(rows, 'row')}: if they got no loan, add ${refusal}; if they did, add --granted ${column}`;
  };
  throw new ExpectedError(
    [
      `${((100 * totals.defaults) / totals.rows).toFixed(1)} % of the rows defaulted, but none of these. Refused applicants must not count as repaid loans, so say what they are:`,
      ...marks.map(question),
    ].join('\n'),
  );
};
