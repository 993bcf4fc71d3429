import { createHash } from 'node:crypto';
import { allRows, quoteName } from '../../platform/duckdb/session.ts';
import { type RuleSql, rulesSql } from '../knock-outs/rules-sql.ts';
import { scorePeopleBy, withUsualValues } from '../scorecard/onnx.ts';
import { scoreSql } from '../scorecard/score-sql.ts';
import type { Person, Scorecard } from '../scorecard/scorecard.ts';
import { readPerson, withSpellings } from '../scorecard/spelling.ts';
import type { Artefact } from './artefact.ts';
import { type PeopleDeps, people, undatedMonth } from './people.ts';
import { dateSql } from './periods.ts';

/** SQL expressions that apply a model version to the rows of the applicants table `pessoas`. */
export type Scores = {
  readonly score: string;
  /** The version's scorecard, with a mapping for each category spelling found in `pessoas`. */
  readonly card: Scorecard;
  /**
   * A SQL condition that is true for rows outside the version's training data, on which it can be evaluated.
   */
  readonly isFresh: string;
  readonly knockOuts: readonly RuleSql[];
};

const batchSize = 10_000;

/**
 * Returns the SQL that scores the applicants table `pessoas` with a model version. ONNX scores are computed
 * here and stored in a session table, which is valid until `pessoas` is rebuilt. With `exact`, categories
 * must match their training spelling exactly, as in revisions 1 and 2 of the training algorithm.
 */
export const scoresOf = async (
  { session: { connection } }: Pick<PeopleDeps, 'session'>,
  version: Pick<Artefact, 'card' | 'onnx' | 'periods' | 'knockOuts'>,
  { exact = false } = {},
): Promise<Scores> => {
  const { card: stored, onnx, periods } = version;
  const knockOuts = await rulesSql(connection, version, people);
  const card = exact ? stored : await withSpellings(connection, stored, people);
  const until = periods?.trainedUntil;
  if (!onnx)
    return {
      card,
      knockOuts,
      score: scoreSql(card),
      isFresh: until ? `(_retida OR _mes > ${dateSql(until)})` : '_retida',
    };
  const score = await scorePeopleBy(onnx);
  const name = `pontos ${createHash('sha256').update(onnx.file).update(JSON.stringify(onnx.inputs)).digest('hex')}`;
  const table = quoteName(name);
  const columns = onnx.inputs.map(({ variable }) => quoteName(variable)).join(', ');
  await connection.run(`CREATE OR REPLACE TABLE ${table} (chave VARCHAR, pontos INTEGER)`);
  const appender = await connection.createAppender(name);
  for (let from = 0; ; from += batchSize) {
    const rows = await allRows(
      connection,
      `SELECT _chave, ${columns} FROM ${people} WHERE rowid >= ${from} AND rowid < ${from + batchSize}`,
    );
    if (rows.length === 0) break;
    const read = (rows as Person[]).map((row) =>
      exact ? row : withUsualValues(onnx, stored, readPerson(stored, row)),
    );
    for (const [at, points] of (await score(read)).entries()) {
      appender.appendVarchar(String(rows[at]?.['_chave']));
      appender.appendInteger(points);
      appender.endRow();
    }
  }
  appender.closeSync();
  return {
    card,
    knockOuts,
    score: `(SELECT pontos FROM ${table} WHERE chave = _chave)`,
    // Rows without dates are taken to be the ones that the modeller held out.
    isFresh: `(_mes > ${dateSql(onnx.learnedUntil)} OR _mes = ${undatedMonth})`,
  };
};
