import pg from 'pg';
import { ExpectedError } from '../../platform/errors.ts';
import type { Tx } from '../../platform/postgres/pool.ts';
import type { Plan } from '../plan/plan-file.ts';
import { isViewFile, type PlanSql } from '../plan/plan-folder.ts';
import { lineAt, remainingSql } from '../plan/statements.ts';
import { keptStatements, recordTexts, sqlHash } from '../state/applied.ts';
import { notingGrants } from '../state/grants.ts';
import { mayComment, recordCreated, restoreMarkers } from '../state/objects.ts';
import { runUnless } from '../state/savepoint.ts';
import { withDatabaseSettings } from '../state/settings.ts';
import { recordWriter } from '../state/writers.ts';
import { othersTables, runOnExisting } from './existing-tables.ts';
import { changeTarget, type Target } from './target.ts';

// Runs the files of ddl/ and views/, each once, and records what they create.

/** Names the file and line that PostgreSQL rejects. The statement that was sent begins at `start`. */
const rejected =
  ({ path, sql }: PlanSql, start = 0) =>
  (cause: unknown): never => {
    if (!(cause instanceof pg.DatabaseError)) {
      throw cause;
    }

    const { position, message } = cause;
    const line = position === undefined ? '' : `, line ${lineAt(sql, start + Number(position) - 1)}`;
    throw new ExpectedError(`${path}${line}: PostgreSQL error: ${message}`, 1, { cause });
  };

/** Runs a SQL file. @throws ExpectedError with the line that PostgreSQL rejects */
export const runFile = async (tx: Tx, path: string, sql: string): Promise<void> => {
  await tx.query(sql).catch(rejected({ path, sql }));
};

const runDefinitions = async (tx: Tx, plan: Plan, file: PlanSql): Promise<void> => {
  const tables = isViewFile(file.path) ? [] : await othersTables(tx, plan);
  if (tables.length === 0) {
    return runFile(tx, file.path, file.sql);
  }

  await runOnExisting(tx, { migration: plan.name, tables }, file, ({ start, end }, codes) =>
    runUnless(tx, file.sql.slice(start, end), codes).catch(rejected(file, start)),
  ).catch(rejected({ path: file.path, sql: '' }));
};

/**
 * Runs a SQL file of the plan, unless it has already run.
 * @throws ExpectedError if it fails or was edited after it ran
 */
export const applyFile = (target: Target, plan: Plan, { path, sql }: PlanSql): Promise<void> =>
  changeTarget(target, async (tx) => {
    const { migration } = target;
    const { rows } = await tx.query<{ sha256: string }>(
      'SELECT sha256 FROM lastro_migrate.files WHERE migration = $1 AND path = $2',
      [migration, path],
    );
    if (rows[0]?.sha256 === sqlHash(sql)) {
      return;
    }
    if (rows[0]) {
      throw new ExpectedError(
        `${path} was edited after it ran. Run \`lastro migrate rollback\` first, or restore the file and put the change into a new one. After \`lastro migrate plan --update\`, a run applies the edit`,
        1,
      );
    }

    const remaining = { path, sql: remainingSql(sql, await keptStatements(tx, migration)) };
    const run = () => withDatabaseSettings(tx, () => runDefinitions(tx, plan, remaining));
    const mayGrant = /\b(grant|owner)\b/i.test(sql);
    await recordCreated(
      tx,
      migration,
      mayGrant ? () => notingGrants(tx, { migration, byTransformation: false }, run) : run,
      path,
    );
    if (mayComment({ sql })) {
      await restoreMarkers(tx, migration);
    }

    await tx.query('INSERT INTO lastro_migrate.files VALUES ($1, $2, $3)', [migration, path, sqlHash(sql)]);
    await recordTexts(tx, migration, [{ path, sql }]);
    await recordWriter(tx, migration);
  });
