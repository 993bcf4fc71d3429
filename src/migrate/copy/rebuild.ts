import pg from 'pg';
import type { Tx } from '../../platform/postgres/pool.ts';
import { statementsOf } from '../plan/statements.ts';
import { DependentsError, dropIfEmpty, dropObjects } from '../state/dependents.ts';
import {
  grantStatements,
  grantsOnlyIn,
  lostColumnGrants,
  type Privileges,
  privilegesOfLocked,
  readPrivileges,
} from '../state/grants.ts';
import { copiedOids, forgetDropped, relationOids, type TargetObject } from '../state/objects.ts';
import { dropOwnParts, foreignParts } from '../state/parts.ts';
import { missingObject, runUnless } from '../state/savepoint.ts';
import type { Build } from '../state/transformation.ts';
import { columnNames, watchAddedColumns } from './added-columns.ts';
import type { MigrateRequest } from './deps.ts';
import { growingTables } from './growing-tables.ts';
import { writtenTables } from './others-rows.ts';
import { unrepeatableTables } from './query-tables.ts';
import { restartNotices, usedSequences } from './restarted-sequences.ts';
import { TransformError } from './transform-failure.ts';
import { protectedSettings, transformedObjects } from './transformed-objects.ts';

// After an edit, the files of transform/ run on an empty schema, as they will on a new target: `CREATE TABLE IF NOT
// EXISTS` would otherwise keep the earlier columns. If that could lose something of others, nothing is dropped.

type Request = Pick<MigrateRequest, 'plan' | 'files'>;

/** Why nothing was dropped. `failure` is the error of the files on the empty schema. */
export type Refusal = {
  readonly reason: string;
  readonly failure?: TransformError;
};

type Rebuilt<Result> = { readonly result: Result; readonly notices: readonly string[] };

/** The statements that give the relations and routines of other roles back to them. */
const ownerStatements = async (tx: Tx, objects: readonly TargetObject[]): Promise<string[]> => {
  const { rows } = await tx.query<{ sql: string }>(
    `SELECT format('ALTER %s %s OWNER TO %s', type, identity, owner::regrole) AS sql
     FROM json_to_recordset($1) AS o (oid oid, type text, identity text)
     JOIN (SELECT oid, relowner FROM pg_class UNION ALL SELECT oid, proowner FROM pg_proc) AS owners (oid, owner) USING (oid)
     WHERE pg_get_userbyid(owner) <> current_user ORDER BY type = 'sequence'`,
    [JSON.stringify(objects)],
  );
  return rows.map(({ sql }) => sql);
};

/** Gives the objects that were built again their earlier privileges, except those that the files revoke. */
const restorePrivileges = async (
  tx: Tx,
  { files }: Request,
  { parts }: Build,
  before: Privileges,
): Promise<void> => {
  const after = await readPrivileges(tx);
  const lost = new Set([
    ...grantsOnlyIn(before, after),
    ...lostColumnGrants(before, after, columnNames(parts)),
  ]);
  const missing = [...lost].filter(({ object }) => after.objects.has(object));
  const revoked = grantsOnlyIn(after, before).filter(
    ({ object, isDefault }) => isDefault && before.objects.has(object),
  );

  const repairs = [
    ...revoked.map(({ privilege, object, grantee }) => `REVOKE ${privilege} ON ${object} FROM ${grantee}`),
    // One statement each, because a column may be gone.
    ...missing.flatMap((grant) => grantStatements([grant])),
  ];
  const ofFiles = files.transform
    .flatMap(({ sql }) => statementsOf(sql))
    .flatMap(({ text }) => (/^(grant|revoke) /i.test(text) ? text : []));

  for (const sql of repairs.length > 0 ? [...repairs, ...ofFiles] : []) {
    await runUnless(tx, sql, missingObject);
  }
};

/** Drops the transformation's empty schemas that no file names any more. */
const dropUnusedSchemas = async (
  tx: Tx,
  { files }: Request,
  objects: readonly TargetObject[],
): Promise<void> => {
  const words = new Set(files.transform.flatMap(({ sql }) => sql.toLowerCase().split(/[^\p{L}\p{N}_$]+/u)));

  for (const schema of objects.filter(({ type }) => type === 'schema')) {
    if (!words.has(schema.identity.replaceAll('"', '').toLowerCase())) {
      await dropIfEmpty(tx, schema);
    }
  }
};

/** Returns the reason not to drop these objects that lies in their settings or rows, if there is one. */
const refusalFor = async (
  tx: Tx,
  request: Request,
  build: Build,
  objects: readonly TargetObject[],
): Promise<Refusal | undefined> => {
  // No row may arrive between the comparison and the DROP.
  const tables = objects.flatMap(({ type, identity }) => (type === 'table' ? identity : []));
  for (const table of tables) {
    await tx.query(`LOCK TABLE ${table}`);
  }

  const settings = await protectedSettings(tx, relationOids(objects));
  if (settings.length > 0) {
    return { reason: `${settings.join(', ')}. Alter or drop it yourself` };
  }

  // Files that back up a table and then change it also count as moving its rows, so the exact reason comes first.
  const unrepeatable = await unrepeatableTables(tx, request, objects);
  if (unrepeatable.length > 0) {
    const reason = `${unrepeatable.join(', ')} has rows that its query may not give again, such as a backup or generated ids. Save any rows that you need, and drop it`;
    return { reason };
  }

  const written = await writtenTables(tx, request, build);
  if (written.length > 0) {
    const reason = `${written.join(', ')} may have been written by someone else. Save any rows that you need, and drop it`;
    return { reason };
  }

  const growing = await growingTables(tx, request, tables);
  if (growing.length > 0) {
    const reason = `${growing.join(', ')} has rows of earlier runs, because the files only add to it. Empty it in the files, or create it in ddl/ instead`;
    return { reason };
  }
  return undefined;
};

/** Drops what the files added to copied tables. @throws DependentsError if a column took another's index or constraint with it */
const dropAddedParts = async (tx: Tx, { plan }: Request, { parts }: Build): Promise<void> => {
  const copied = await copiedOids(tx, plan);

  const before = await foreignParts(tx, plan.name, copied);
  await dropOwnParts(tx, parts);
  const after = await foreignParts(tx, plan.name, copied);

  const lost = before.filter((part) => !after.includes(part));
  if (lost.length > 0) {
    throw new DependentsError(lost);
  }
};

const reasonOf = (error: unknown): string => {
  if (error instanceof DependentsError) {
    return `these objects depend on them, and are not the transformation's: ${error.dependents.join(', ')}. Drop them, or create them in transform/`;
  }
  // Classes 2B and 42: a dependency or a privilege.
  if (error instanceof pg.DatabaseError && /^(2B|42)/.test(error.code ?? '')) {
    return `they cannot be built again (${error.message})`;
  }
  throw error;
};

/**
 * Drops what the transformation created, calls `runFiles`, and restores owners and privileges. If any step is refused
 * or fails, it undoes all of them and says why. The transaction goes on in both cases.
 */
export const rebuild = async <Result>(
  tx: Tx,
  request: Request,
  build: Build,
  runFiles: () => Promise<Result>,
): Promise<Rebuilt<Result> | Refusal> => {
  const { name } = request.plan;
  const objects = await transformedObjects(tx, request);
  // A schema stays, with its privileges and the objects that others put into it.
  const dropped = objects.filter(({ type }) => type !== 'schema');

  const attempt = async (): Promise<Rebuilt<Result> | Refusal> => {
    const refusal = await refusalFor(tx, request, build, dropped);
    if (refusal) {
      return refusal;
    }

    const owners = await ownerStatements(tx, dropped);
    const changedColumns = await watchAddedColumns(tx, build.parts);
    const sequences = await usedSequences(tx, dropped);
    const allPrivileges = await readPrivileges(tx);

    await dropAddedParts(tx, request, build);
    await dropObjects(tx, name, { dropped, owned: dropped });
    await dropUnusedSchemas(tx, request, objects);
    await forgetDropped(tx, name);
    const privileges = await privilegesOfLocked(tx, allPrivileges);

    const result = await runFiles();
    const changed = await changedColumns();
    if (changed.length > 0) {
      return {
        reason: `${changed.join(', ')} has values that the files do not give again. Save any that you need, and drop that column`,
      };
    }

    for (const sql of owners) {
      await runUnless(tx, sql, missingObject);
    }
    await restorePrivileges(tx, request, build, privileges);
    return { result, notices: await restartNotices(tx, sequences) };
  };

  await tx.query('SAVEPOINT rebuild');
  const outcome = await attempt().catch(
    (error: unknown): Refusal =>
      error instanceof TransformError
        ? {
            reason: 'the files fail on an empty schema. Make them create everything that they need',
            failure: error,
          }
        : { reason: reasonOf(error) },
  );

  if ('reason' in outcome) {
    await tx.query('ROLLBACK TO rebuild');
  }
  return outcome;
};
