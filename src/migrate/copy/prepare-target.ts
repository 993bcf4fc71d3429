import { ExpectedError } from '../../platform/errors.ts';
import type { Tx } from '../../platform/postgres/pool.ts';
import type { Notice } from '../../shared/notice.ts';
import { isUpdated } from '../plan/plan-file.ts';
import { earlierFolder, isViewFile } from '../plan/plan-folder.ts';
import {
  describeStatement,
  isRepeatable,
  type Statement,
  statementsOf,
  storedIdentifier,
} from '../plan/statements.ts';
import { changedFiles, keptStatements, recordTexts, unappliedText } from '../state/applied.ts';
import { dropObjects } from '../state/dependents.ts';
import { requireDiscarded } from '../state/discard.ts';
import { revokeRemoved, withholdingAccess } from '../state/grants.ts';
import {
  findObjects,
  forgetDropped,
  inventoryOf,
  relationOids,
  relationsNamed,
  relationsOf,
  restoreMarkers,
  type TargetObject,
} from '../state/objects.ts';
import { missingObject, runUnless } from '../state/savepoint.ts';
import { tablesWithOthersRows } from '../state/writers.ts';
import { quotedPath } from '../tsql/names.ts';
import { applyFile } from './apply-file.ts';
import type { MigrateDeps, MigrateRequest } from './deps.ts';
import { lastingNotices } from './lasting-statements.ts';
import { advance, type LeasedMigration } from './lease.ts';
import { blocksNotRepeatedNotice, fileEditUnappliedNotice } from './notices.ts';
import { type Outdated, outdatedBy, type Resolve } from './outdated.ts';
import { changeTarget } from './target.ts';

// Brings a target in line with an updated plan or an edited view. One transaction undoes the statements that the plan no longer has, notes
// the others as kept, and forgets that any file ran. The run then goes on as a first one does, but skips what was kept.

type Request = Pick<MigrateRequest, 'plan' | 'files' | 'discard'>;

/** @throws ExpectedError if the text of a file that ran is not known */
const appliedStatements = async (tx: Tx, migration: string): Promise<Statement[]> => {
  const { rows } = await tx.query<{ path: string; sql: string | null }>(
    'SELECT path, sql FROM lastro_migrate.files LEFT JOIN lastro_migrate.texts USING (migration, sha256) WHERE migration = $1',
    [migration],
  );
  const ran = rows.flatMap(({ path, sql }) => {
    if (sql !== null) return statementsOf(sql).map(({ text }) => text);
    throw new ExpectedError(
      `An earlier release ran another version of ${path}. Put that version in ${earlierFolder}/${path}, or run \`lastro migrate rollback\` to copy everything again`,
      1,
    );
  });

  return [...new Set([...(await keptStatements(tx, migration)), ...ran])].map(describeStatement);
};

const resolverOf = async (tx: Tx, statements: readonly Statement[]): Promise<Resolve> => {
  const names = new Set(statements.flatMap(({ subject, references }) => references.concat(subject ?? [])));
  const { rows } = await tx.query<{ name: string; oid: number | null }>(
    'SELECT name, to_regclass(name)::oid AS oid FROM unnest($1::text[]) AS name',
    [[...names]],
  );

  const oids = new Map(rows.map(({ name, oid }) => [name, oid]));
  return (name = '') => oids.get(name) ?? undefined;
};

/** Forgets the outdated ones among the constraints that an interrupted run has dropped and meant to restore. */
const forgetLifted = async (tx: Tx, migration: string, outdated: Outdated): Promise<void> => {
  const { rows } = await tx.query<{ number: string; sql: string }>(
    'SELECT number, sql FROM lastro_migrate.lifted WHERE migration = $1',
    [migration],
  );
  const lifted = rows.flatMap(({ number, sql }) => statementsOf(sql).map((each) => ({ ...each, number })));
  const resolve = await resolverOf(tx, [...lifted, ...outdated.statements]);

  const partOf = ({ subject, part }: Statement): string =>
    `${resolve(subject)} ${storedIdentifier(part?.name ?? '')}`;
  const parts = new Set([...outdated.statements].map(partOf));
  const gone = lifted.filter(
    (each) => parts.has(partOf(each)) || outdated.relations.has(resolve(each.subject) ?? 0),
  );
  await tx.query('DELETE FROM lastro_migrate.lifted WHERE number = ANY ($1)', [
    gone.map(({ number }) => number),
  ]);
};

const partQueries = {
  index: `SELECT c.tableoid AS class, oid, 'DROP INDEX ' || oid::regclass AS sql
    FROM pg_index JOIN pg_class c ON oid = indexrelid WHERE indrelid = $1 AND relname = $2`,
  constraint: `SELECT tableoid AS class, oid, format('ALTER TABLE %s DROP CONSTRAINT %I', conrelid::regclass, conname) AS sql
    FROM pg_constraint WHERE conrelid = $1 AND conname = $2`,
};

/** Drops the migration's outdated constraints and indexes of the tables that stay. */
const dropParts = async (
  tx: Tx,
  migration: string,
  statements: Outdated['statements'],
  resolve: Resolve,
): Promise<void> => {
  // Foreign keys go before the keys that they need.
  for (const { subject, part } of [...statements].sort(
    (one, other) => other.references.length - one.references.length,
  )) {
    if (!part) continue;

    const { rows } = await tx.query<{ sql: string }>(
      `SELECT sql FROM (${partQueries[part.type]}) AS part, pg_identify_object(class, oid, 0) AS i
       WHERE (i.type, i.identity) IN (SELECT type, identity FROM lastro_migrate.parts WHERE migration = $3)`,
      [resolve(subject), storedIdentifier(part.name), migration],
    );
    for (const { sql } of rows) await tx.query(sql);
  }
};

/**
 * @throws ExpectedError if the plan's files did not create one of the relations, or if something foreign depends on it or
 * is stored in it
 */
const dropRelations = async (tx: Tx, { plan, discard }: Request, oids: readonly number[]): Promise<void> => {
  const { owned, fromFiles, adopted } = await inventoryOf(tx, plan.name);
  const isForeign = ({ oid }: TargetObject): boolean => !relationOids(fromFiles).includes(oid);
  const relations = await findObjects(tx, "o.classid = 'pg_class'::regclass AND o.oid = ANY ($1)", [oids]);

  const foreign = relations.filter(isForeign).map(({ identity }) => identity);
  if (foreign.length > 0) {
    throw new ExpectedError(
      `The plan now replaces or removes ${foreign.join(', ')}, which Lastro did not create. Nothing was changed. Drop it yourself, and run the command again`,
      1,
    );
  }

  requireDiscarded(await tablesWithOthersRows(tx, plan.name, relations), discard);

  const takenOver = relationOids(
    [...adopted, ...(await relationsNamed(tx, relationsOf(plan)))].filter(isForeign),
  );
  await dropObjects(tx, plan.name, {
    dropped: relations,
    // The foreign keys of adopted tables were added by the plan's files, but an adopted view would be lost.
    owned: owned.filter(({ type, oid }) => type === 'table' || !takenOver.includes(oid)),
  });
};

/** Returns the statements whose objects are still there. PostgreSQL drops views and routines with what they read. */
const stillInEffect = async (tx: Tx, statements: readonly Statement[]): Promise<Statement[]> => {
  const resolve = await resolverOf(tx, statements);
  const { rows } = await tx.query<{ name: string }>(
    `SELECT name FROM unnest($1::text[]) AS name, parse_ident(name) AS parts
     WHERE NOT EXISTS (SELECT FROM pg_proc JOIN pg_namespace n ON n.oid = pronamespace
       WHERE parts = ARRAY[nspname, proname]::text[] OR (parts = ARRAY[proname::text] AND nspname = ANY (current_schemas(false))))`,
    [statements.flatMap(({ routine }) => routine ?? [])],
  );

  return statements.filter(({ subject, routine }) =>
    subject === undefined ? !rows.some(({ name }) => name === routine) : resolve(subject) !== undefined,
  );
};

/** Removes the comments that the plan no longer sets. */
const removeComments = async (tx: Tx, migration: string, outdated: Outdated): Promise<void> => {
  for (const { text } of outdated.statements) {
    const [, object] = /^comment on (.*?) is e?'/is.exec(text) ?? [];
    if (object !== undefined) {
      // A blank keeps the comment's row, by which `restoreMarkers` finds it.
      await runUnless(
        tx,
        `COMMENT ON ${object} IS ${/^column /i.test(object) ? 'NULL' : "' '"}`,
        missingObject,
      );
    }
  }
  await restoreMarkers(tx, migration);
};

/** The removed statements that are about no relation, and that neither were undone nor are replaced by another. */
const notUndone = async (
  tx: Tx,
  { statements }: Outdated,
  wanted: readonly Statement[],
): Promise<string[]> => {
  const replaced = wanted.flatMap(
    ({ text, routine }) => (/^create or replace /i.test(text) && routine) || [],
  );
  const removed = [...statements].filter(
    ({ text, subject, routine }) =>
      subject === undefined &&
      !/^(set|reset|comment|begin|commit|drop|select|analyze|create schema)\b/i.test(text) &&
      !replaced.includes(routine ?? ''),
  );

  return (await stillInEffect(tx, removed)).map(({ text }) => text);
};

/** Undoes what the plan no longer has. Returns notices about what the run will not restore. */
const undoOutdated = async (tx: Tx, request: Request, wanted: readonly Statement[]): Promise<Notice[]> => {
  const { plan, files } = request;
  const { name } = plan;
  await recordTexts(tx, name, [...files.before, ...files.after, ...(files.earlier ?? [])]);
  const applied = await appliedStatements(tx, name);
  const resolve = await resolverOf(tx, applied);
  const outdated = outdatedBy(wanted, applied, resolve);

  await forgetLifted(tx, name, outdated);
  await withholdingAccess(tx, name, () => dropRelations(tx, request, [...outdated.relations]));
  await dropParts(tx, name, outdated.statements, resolve);
  await forgetDropped(tx, name);
  await removeComments(tx, name, outdated);

  const kept = await stillInEffect(
    tx,
    applied.filter((each) => !outdated.statements.has(each) && !isRepeatable(each)),
  );
  for (const notes of ['files', 'texts', 'kept']) {
    await tx.query(`DELETE FROM lastro_migrate.${notes} WHERE migration = $1`, [name]);
  }
  await tx.query('INSERT INTO lastro_migrate.kept SELECT $1, unnest($2::text[])', [
    name,
    kept.map(({ text }) => text),
  ]);
  await tx.query(
    `DELETE FROM lastro_migrate.ranges WHERE migration = $1 AND source NOT IN (
       SELECT source FROM unnest($2::text[], $3::text[]) AS planned (source, path) WHERE to_regclass(path) IS NOT NULL)`,
    [name, plan.tables.map(({ source }) => source), plan.tables.map(({ target }) => quotedPath(target))],
  );

  const skipsBlocks =
    outdated.relations.size > 0 && kept.some(({ text }) => /^(do|call|select) /i.test(text));
  const lasting = await revokeRemoved(tx, name, await notUndone(tx, outdated, wanted));
  const notices = await lastingNotices(tx, lasting);
  if (skipsBlocks) {
    notices.push(blocksNotRepeatedNotice());
  }
  return notices;
};

/** Undoes the edits that a run applies, if there are any. */
const undoEdits = async ({ notify }: MigrateDeps, held: LeasedMigration, request: Request): Promise<void> => {
  const { plan, files } = request;
  const { pool } = held.target;
  const definitions = [...files.before, ...files.after];
  const changed = await changedFiles(pool, plan.name, definitions);
  // A table's statement must agree with plan.json, which only `plan --update` ensures.
  if (!isUpdated(plan) && !changed.every(isViewFile)) {
    // An edited file stops the run when its turn comes.
    for (const path of changed.filter((each) => !definitions.some((file) => file.path === each))) {
      notify?.(fileEditUnappliedNotice({ unapplied: unappliedText(path, plan) }));
    }
    return;
  }

  // After an interrupted run, statements can be kept whose file has not run again.
  const unwanted = await keptStatements(pool, plan.name);
  if (unwanted.size + changed.length === 0) {
    return;
  }
  const wanted = definitions.flatMap(({ sql }) => statementsOf(sql));
  for (const { text } of wanted) {
    unwanted.delete(text);
  }
  if (unwanted.size + changed.length === 0) {
    return;
  }

  await advance(held, 'copy');
  for (const notice of await changeTarget(held.target, (tx) => undoOutdated(tx, request, wanted))) {
    notify?.(notice);
  }
};

/**
 * Undoes what the plan no longer has, and runs the files that come before the load.
 * @throws ExpectedError
 */
export const prepareTarget = async (
  deps: MigrateDeps,
  held: LeasedMigration,
  request: Request,
): Promise<void> => {
  await undoEdits(deps, held, request);

  for (const file of request.files.before) {
    await applyFile(held.target, request.plan, file);
  }
};
