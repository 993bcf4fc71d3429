import type { Algorithm } from '../../src/models/scorecard/algorithm.ts';
import { auc } from '../../src/models/scorecard/counts.ts';
import { fitScorecard } from '../../src/models/scorecard/fit-scorecard.ts';
import { scoreSql } from '../../src/models/scorecard/score-sql.ts';
import { allRows, type DuckSession, quoteText } from '../../src/platform/duckdb/session.ts';

export type ReferenceSet = {
  readonly name: string;
  readonly file: string;
  /** Where the file comes from. */
  readonly from: string;
  readonly reader: string;
  readonly isBad: string;
  readonly leftOut: readonly string[];
  readonly categories: readonly string[];
  /**
   * The baseline: mean hold-out AUC, over all train/test splits, of optbinning 1.0.0 (default settings) with
   * scikit-learn 1.9.1.
   */
  readonly optbinning: number;
  /** Hold-out AUC of version 1 of Lastro's training algorithm, for each train/test split. */
  readonly aucs: readonly number[];
};

const german = [1, 3, 4, 6, 7, 9, 10, 12, 14, 15, 17, 19, 20];

// PAKDD 2010 is omitted because no copy of it states a licence.
export const referenceSets: readonly ReferenceSet[] = [
  {
    name: 'German',
    file: 'german/german.data',
    from: 'https://archive.ics.uci.edu/dataset/144 (german.data)',
    reader: `delim = ' ', header = false, names = [${Array.from({ length: 21 }, (_, at) => `'v${at + 1}'`).join(', ')}]`,
    isBad: 'v21 = 2',
    leftOut: ['v21'],
    categories: german.map((at) => `v${at}`),
    optbinning: 0.7867,
    aucs: [0.7793, 0.781, 0.8304, 0.7351, 0.7912, 0.7897, 0.7529, 0.7819, 0.7925, 0.7857],
  },
  {
    name: 'HMEQ',
    file: 'hmeq/hmeq.csv',
    from: 'http://www.creditriskanalytics.net/datasets-private2.html (hmeq.csv)',
    reader: 'header = true',
    isBad: 'BAD = 1',
    leftOut: ['BAD'],
    categories: ['REASON', 'JOB'],
    optbinning: 0.9074,
    aucs: [0.9019, 0.9114, 0.9123, 0.9162, 0.9132, 0.9153, 0.9153, 0.9174, 0.9054, 0.9095],
  },
  {
    name: 'Taiwan',
    file: 'taiwan/UCI_Credit_Card.csv',
    from: 'https://archive.ics.uci.edu/dataset/350 (as CSV)',
    reader: 'header = true',
    isBad: '"default.payment.next.month" = 1',
    leftOut: ['ID', 'default.payment.next.month'],
    categories: ['SEX', 'EDUCATION', 'MARRIAGE'],
    optbinning: 0.771,
    aucs: [0.7639, 0.7672, 0.7747, 0.7686, 0.7693],
  },
];

/**
 * Returns the SQL condition that selects the test rows of a numbered train/test split: 30 % of the rows of
 * the table `todos`.
 */
export const holdOutSql = (split: number): string => `md5_number_lower(linha || '/' || ${split}) % 100 < 30`;

/**
 * Reads a reference data set into the table `todos`, and trains and tests a scorecard on each train/test
 * split. The DuckDB session must have one thread, so that row numbers follow the file's line order.
 */
export const scoreSplits = async (
  { connection }: DuckSession,
  set: ReferenceSet,
  path: string,
  algorithm: Algorithm,
) => {
  await connection.run(
    `CREATE OR REPLACE TABLE todos AS SELECT row_number() OVER () AS linha, *, ${set.isBad} AS _mau, 1 AS _peso
     FROM read_csv(${quoteText(path)}, ${set.reader})`,
  );
  const variables = (await allRows(connection, 'DESCRIBE SELECT * EXCLUDE (linha, _mau, _peso) FROM todos'))
    .map((row) => String(row['column_name']))
    .filter((name) => !set.leftOut.includes(name))
    .map((name) => ({
      name,
      kind: set.categories.includes(name) ? ('category' as const) : ('number' as const),
    }));
  const splits: { auc: number; seconds: number }[] = [];
  for (const split of set.aucs.keys()) {
    await connection.run(`CREATE OR REPLACE TABLE treino AS FROM todos WHERE NOT (${holdOutSql(split)})`);
    const start = performance.now();
    const { card } = await fitScorecard({ connection, relation: 'treino' }, variables, algorithm);
    const seconds = (performance.now() - start) / 1_000;
    const rows = await allRows(
      connection,
      `SELECT ${scoreSql(card)} AS score, count(*) FILTER (_mau) AS bad, count(*) FILTER (NOT _mau) AS good
       FROM todos WHERE ${holdOutSql(split)} GROUP BY 1 ORDER BY 1`,
    );
    splits.push({
      seconds,
      auc: auc(rows.map(({ good, bad }) => ({ good: Number(good), bad: Number(bad) }))) ?? 0,
    });
  }
  return { variables, splits };
};
