import pg from 'pg';
import { ExpectedError } from '../../../platform/errors.ts';
import type { Tx } from '../../../platform/postgres/pool.ts';
import { sumOf } from '../../../shared/sum.ts';
import type { PlanSql } from '../../plan/plan-folder.ts';
import { lineAt, spansOf, statementStart } from '../../plan/statements.ts';
import { unicodeCollation } from '../../tsql/collations.ts';
import { TransformError } from './failure.ts';

// Runs one file of transform/, and says where and on which rows it fails.

/** The most rows of a failed check's query that are saved. */
const maxRows = 1_000;

/** Values stay as PostgreSQL prints them, and columns may share a name. */
const asText = { rowMode: 'array', types: { getTypeParser: () => String } } as const;

const listingAdvice =
  'To list all such rows with their keys, see "Finding the rows that fail" in docs/data/migrate-transform.md.';

const rejection = (
  place: string,
  { code, message, detail, hint, where, schema, table }: pg.DatabaseError,
  path?: string,
): TransformError => {
  // The message of a data exception, such as a failed cast, quotes the value.
  const shown = code?.startsWith('22') ? message.replace(/["«»].*["«»]/s, '"…"') : message;
  const ofValue = shown === message ? undefined : listingAdvice;
  const details = [message, detail, hint, where, ofValue].filter(Boolean).join('\n');
  const advice = message.includes('nondeterministic collations')
    ? `. Write COLLATE ${unicodeCollation} after the text column`
    : '';

  return new TransformError(`${place}: PostgreSQL error: ${shown}${advice}`, {
    path,
    details: details === shown ? undefined : details,
    duplicateIn: code === '23505' ? `${schema}.${table}` : undefined,
  });
};

const endsTransaction = /^(commit|end|abort|prepare transaction|rollback(?! (work |transaction )?to ))\b/i;

/** @throws ExpectedError if a file would end the transaction, after which nothing could be undone */
export const requireOneTransaction = (files: readonly PlanSql[]): void => {
  for (const { path, sql } of files) {
    const ending = spansOf(sql).find(({ tokens }) => endsTransaction.test(tokens.join(' ')));
    if (ending) {
      throw new ExpectedError(
        `${path}, line ${lineAt(sql, ending.start)}: ${ending.tokens[0]?.toUpperCase()} would end the transaction in which all files of transform/ run. Remove it, with its BEGIN`,
        1,
      );
    }
  }
};

const createsShared = /^create (schema|extension) (?!if )(?!.* (create|grant) )/i;

/** Adds IF NOT EXISTS to the statements that create a schema or an extension. Those stay between runs, since others may use them. */
const withSharedKept = (sql: string): string =>
  spansOf(sql)
    .filter(({ tokens }) => createsShared.test(tokens.join(' ')))
    .reduceRight(
      (text, { offsets: [, , at] }) => `${text.slice(0, at)} IF NOT EXISTS ${text.slice(at)}`,
      sql,
    );

/** Returns a result for each statement. @throws TransformError */
export const runStatements = async (tx: Tx, file: PlanSql): Promise<pg.QueryArrayResult[]> => {
  const [path, sql] = [file.path, withSharedKept(file.sql)];

  // An error that a row causes has no position, so the statements that succeeded before it are counted.
  const client = tx as unknown as pg.Client;
  let completed = 0;
  const count = (): void => {
    completed += 1;
  };

  client.connection.on('commandComplete', count);
  try {
    return [await client.query({ text: sql, ...asText })].flat();
  } catch (error) {
    if (!(error instanceof pg.DatabaseError)) throw error;

    const offset = error.position === undefined ? statementStart(sql, completed) : Number(error.position) - 1;
    throw rejection(offset === undefined ? path : `${path}, line ${lineAt(sql, offset)}`, error, path);
  } finally {
    client.connection.off('commandComplete', count);
  }
};

const rowsText = ({ fields, rows }: pg.QueryArrayResult): string => {
  const lines = [fields.map(({ name }) => name), ...rows.slice(0, maxRows)].map((row) => JSON.stringify(row));
  if (rows.length > maxRows) lines.push(`and ${rows.length - maxRows} more`);
  return lines.join('\n');
};

/** @throws TransformError if a query of the file returns rows */
export const runCheck = async (tx: Tx, file: PlanSql): Promise<void> => {
  const failed = (await runStatements(tx, file)).filter(({ rows }) => rows.length > 0);
  if (failed.length === 0) return;

  throw new TransformError(
    `${file.path}: expected no rows, found ${sumOf(failed, ({ rows }) => rows.length)}. Nothing was transformed`,
    { path: file.path, details: failed.map(rowsText).join('\n\n') },
  );
};

/** Runs the constraints and triggers that would wait for the commit. @throws TransformError */
export const runDeferred = async (tx: Tx): Promise<void> => {
  await tx.query('SET CONSTRAINTS ALL IMMEDIATE').catch((error: unknown) => {
    throw error instanceof pg.DatabaseError
      ? rejection('transform/, in a deferred constraint', error)
      : error;
  });
};

/**
 * Removes the temporary tables and prepared statements of an earlier run of the files. A cutover runs them twice on one
 * connection, and so does a second attempt. The driver's own prepared statements stay.
 */
export const resetSession = async (tx: Tx): Promise<void> => {
  const { rows } = await tx.query<{ sql: string }>(
    "SELECT format('DEALLOCATE %I', name) AS sql FROM pg_prepared_statements WHERE from_sql",
  );

  await tx.query(['DISCARD TEMP', ...rows.map(({ sql }) => sql)].join('; '));
};
