import { hash } from 'node:crypto';
import type { Db, Tx } from '../../platform/postgres/pool.ts';
import { isUpdated, type Plan } from '../plan/plan-file.ts';
import { isViewFile, type PlanSql } from '../plan/plan-folder.ts';

// The target records which SQL is in effect: the `files` that ran, their `texts`, and the statements that an update
// `kept` of earlier files.

export const sqlHash = (sql: string): string => hash('sha256', sql, 'hex');

/** Stores the text of files, from which a later update learns what they created. */
export const recordTexts = async (tx: Tx, migration: string, files: readonly PlanSql[]): Promise<void> => {
  await tx.query(
    'INSERT INTO lastro_migrate.texts SELECT $1, unnest($2::text[]), unnest($3::text[]) ON CONFLICT DO NOTHING',
    [migration, files.map(({ sql }) => sqlHash(sql)), files.map(({ sql }) => sql)],
  );
};

export const keptStatements = async (db: Db, migration: string): Promise<Set<string>> => {
  const { rows } = await db.query<{ statement: string }>(
    'SELECT statement FROM lastro_migrate.kept WHERE migration = $1',
    [migration],
  );
  return new Set(rows.map(({ statement }) => statement));
};

/** The files that ran on the target, and have since been changed or removed. */
export const changedFiles = async (
  db: Db,
  migration: string,
  files: readonly PlanSql[],
): Promise<string[]> => {
  const hashes = new Map(files.map(({ path, sql }) => [path, sqlHash(sql)]));
  const { rows } = await db.query<{ path: string; sha256: string }>(
    'SELECT path, sha256 FROM lastro_migrate.files WHERE migration = $1 ORDER BY path',
    [migration],
  );
  return rows.filter(({ path, sha256 }) => hashes.get(path) !== sha256).map(({ path }) => path);
};

/** Says that the target has another version of one of `changedFiles`. */
export const unappliedText = (path: string, plan: Plan): string =>
  `${path} was edited or removed after the last run, and the target has its earlier version.${isViewFile(path) || isUpdated(plan) ? ' `lastro migrate run` applies that.' : ' After `lastro migrate plan --update`, a run applies that.'}`;
