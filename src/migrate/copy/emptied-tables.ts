// Finds the tables that the files of transform/ empty before any query has touched them. Such a table cannot keep a row that
// someone else wrote. The text of a file does not tell: a name may mean another table, and a routine may save the rows first.
// So a query is added after each statement that may empty a table, and asks PostgreSQL for the table's size and locks.

import type { Tx } from '../../platform/postgres/pool.ts';
import type { PlanSql } from '../plan/plan-folder.ts';
import { spansOf } from '../plan/statements.ts';
import { runStatements } from './transform-file.ts';
import { readActivity } from './transformed-tables.ts';

export type RunFile = (tx: Tx, file: PlanSql) => Promise<unknown>;

export type EmptyingWatch = {
  /** Runs a file, and notes the tables that it empties. */
  readonly runFile: RunFile;
  /** The qualified names of the tables that were emptied so far, with all their partitions. */
  readonly emptied: () => string[];
};

const probeColumn = 'lastro_emptied';

/** Every query keeps one of the three weakest locks until the transaction ends. A dropped table has no size. */
const probeFor = (oids: readonly number[]): string =>
  [
    `SELECT relation AS ${probeColumn} FROM pg_catalog.pg_locks`,
    `WHERE pid = pg_backend_pid() AND locktype = 'relation' AND relation = ANY ('{${oids.join()}}') GROUP BY relation`,
    "HAVING CASE WHEN bool_or(mode IN ('AccessShareLock', 'RowShareLock', 'RowExclusiveLock')) THEN false",
    "WHEN bool_or(mode = 'AccessExclusiveLock') THEN coalesce(pg_relation_size(relation), 0) = 0 END",
  ].join(' ');

const mayEmpty = /^(truncate|drop table|drop schema|do) /i;

/** The probe has no line break, so errors keep their line numbers. */
const withProbes = (sql: string, probe: string): string => {
  const ends = spansOf(sql).flatMap(({ tokens, end }) => (mayEmpty.test(tokens.join(' ')) ? end : []));

  return [0, ...ends].map((start, at) => sql.slice(start, ends[at])).join(`; ${probe}`);
};

/** A COMMIT releases the locks, and a ROLLBACK TO may bring the rows back. */
const controlsTransaction = ({ sql }: PlanSql): boolean =>
  spansOf(sql).some(({ tokens }) => /^(commit|end|abort|rollback)$/i.test(tokens[0] ?? ''));

/** Starts to watch `tables`. The transaction must hold no lock on them yet. */
export const watchEmptying = async (
  tx: Tx,
  files: readonly PlanSql[],
  tables: readonly string[],
): Promise<EmptyingWatch> => {
  if (tables.length === 0 || files.some(controlsTransaction)) {
    return { runFile: runStatements, emptied: () => [] };
  }

  const relations = (await readActivity(tx)).filter(({ name }) => tables.includes(name));
  const probe = probeFor(relations.map(({ oid }) => oid));
  const emptiedOids = new Set<number>();

  const runFile: RunFile = async (tx, file) => {
    const results = await runStatements(tx, { ...file, sql: withProbes(file.sql, probe) });
    const answers = results.filter(({ fields }) => fields[0]?.name === probeColumn);

    for (const [oid] of answers.flatMap(({ rows }) => rows)) {
      emptiedOids.add(Number(oid));
    }
  };

  const emptied = (): string[] =>
    [...Map.groupBy(relations, ({ name }) => name)]
      .filter(([, parts]) => parts.every(({ oid }) => emptiedOids.has(oid)))
      .map(([name]) => name);

  return { runFile, emptied };
};
