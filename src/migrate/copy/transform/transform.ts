import { isDeepStrictEqual } from 'node:util';
import type { Db, Tx } from '../../../platform/postgres/pool.ts';
import { defineNotice } from '../../../shared/notice.ts';
import { acceptanceOf } from '../../plan/plan-file.ts';
import { isCheckFile, type PlanSql } from '../../plan/plan-folder.ts';
import { statementsOf } from '../../plan/statements.ts';
import { sqlHash } from '../../state/applied.ts';
import type { Transformation } from '../../state/certificate.ts';
import { isDiscarded } from '../../state/discard.ts';
import { restoreAccess, withholdingAccess } from '../../state/grants.ts';
import { forgetDropped, relationOids, type TargetObject } from '../../state/objects.ts';
import { locateParts } from '../../state/parts.ts';
import {
  type Build,
  currentOutcome,
  noBuild,
  type Outcome,
  recordOutcome,
} from '../../state/transformation.ts';
import type { MigrateDeps, MigrateRequest } from '../deps.ts';
import { changeTarget, loadedRanges, markForReload, type Target } from '../target.ts';
import { build, type Expected, UnexpectedWrites } from './build.ts';
import { forgetFailure, TransformError } from './failure.ts';
import { existingTables, transformedObjects } from './objects.ts';
import { hasForeignRows, requireOnlyOwnWork } from './others-work.ts';
import { requireOneTransaction } from './run-file.ts';
import { cannotUndo, dropAddedParts } from './teardown.ts';

// Until the cutover, every table that the files of transform/ write is Lastro's. A run has three steps for them:
//
//   requireTransformable    before anything changes: stops if others have written those tables
//   markTransformationDue   before the copy: removes what the files tied to the copied tables
//   transform               after the copy: undoes the last transformation and runs the files, in one transaction

type Request = Pick<MigrateRequest, 'plan' | 'files' | 'discard'>;

export const hashFiles = (files: readonly PlanSql[]): Pick<Transformation, 'files' | 'checks'> => {
  const hashed = ({ path, sql }: PlanSql) => ({ path, sha256: sqlHash(sql) });
  const checks = files.filter((file) => isCheckFile(file) && statementsOf(file.sql).length > 0);
  return { files: files.filter((file) => !isCheckFile(file)).map(hashed), checks: checks.map(hashed) };
};

const namesOf = (tables: readonly { readonly name: string }[]): string[] => tables.map(({ name }) => name);

/** Whether there is neither a file to run, nor anything to undo. */
const isIdle = ({ files }: Request, { state, files: ran, checks }: Outcome): boolean =>
  state === 'done' && files.transform.length + ran.length + checks.length === 0;

const isRepeated = ({ files }: Request, last: Outcome): boolean =>
  isDeepStrictEqual(hashFiles(files.transform).files, last.files);

/**
 * The existing tables that the last transformation filled, and that this one begins by emptying. Edited files may no longer
 * write such a table, so one that others have begun to use is left alone unless the files turn out to write it.
 */
const filledAgain = async (db: Db, request: Request, last: Outcome): Promise<TargetObject[]> => {
  const tables: TargetObject[] = [];

  for (const table of await existingTables(db, namesOf(last.built.filled))) {
    const isCertain = isRepeated(request, last) || isDiscarded(request.discard, table.identity);
    if (isCertain || !(await hasForeignRows(db, table.identity, last.built))) {
      tables.push(table);
    }
  }
  return tables;
};

/** @throws ExpectedError if a file ends the transaction, or the transformation would lose the work of others */
export const requireTransformable = async ({ pool }: Target, request: Request): Promise<void> => {
  requireOneTransaction(request.files.transform);

  const outcome = await currentOutcome(pool, request.plan.name);
  if (!isIdle(request, outcome)) {
    await requireOnlyOwnWork(pool, request, outcome.built, {
      objects: await transformedObjects(pool, request),
      filled: await filledAgain(pool, request, outcome),
    });
  }
};

/** A copy deletes and inserts rows, which these foreign keys would prevent or pass on. */
const dropOutwardKeys = async (
  tx: Tx,
  migration: string,
  objects: readonly TargetObject[],
): Promise<void> => {
  const { rows } = await tx.query<{ sql: string }>(
    `SELECT format('ALTER TABLE %s DROP CONSTRAINT %I', conrelid::regclass, conname) AS sql
     FROM pg_constraint k, pg_identify_object(k.tableoid, k.oid, 0) AS i
     WHERE contype = 'f' AND conparentid = 0 AND conrelid = ANY ($2) AND confrelid <> ALL ($2)
       AND (i.type, i.identity) IN (SELECT type, identity FROM lastro_migrate.parts WHERE migration = $1)`,
    [migration, relationOids(objects)],
  );

  for (const { sql } of rows) {
    await tx.query(sql);
  }
};

/** Removes the triggers, constraints and columns that would act on the copy or be overwritten by it. Returns what remains. */
const detach = async (tx: Tx, request: Request, built: Build): Promise<Build> => {
  const { name } = request.plan;
  const objects = await transformedObjects(tx, request);
  await dropOutwardKeys(tx, name, objects);

  const located = await locateParts(tx, built.parts);
  const [ofFilled, others] = [true, false].map((wanted) =>
    located.filter(({ table }) => namesOf(built.filled).includes(table) === wanted),
  );
  if (others?.length) {
    await requireOnlyOwnWork(tx, request, { ...built, parts: others }, { objects: [], filled: [] });
    await withholdingAccess(tx, name, () => dropAddedParts(tx, name, others, objects));
    await forgetDropped(tx, name);
  }
  return { ...built, extended: [], parts: ofFilled?.map(({ type, identity }) => ({ type, identity })) ?? [] };
};

/** Records that the transformation must run before anything is signed, and frees the copied tables from it. */
export const markTransformationDue = async (target: Target, request: Request): Promise<void> => {
  const { name, tables } = request.plan;
  const { overwritten = [], ...outcome } = await currentOutcome(target.pool, name);

  for (const table of tables.filter(({ source }) => overwritten.includes(source))) {
    const numbers = new Set([1, ...(await loadedRanges(target, table)).keys()]);
    await markForReload(target, table, [...numbers]);
  }
  if (isIdle(request, outcome) && overwritten.length === 0) {
    return;
  }

  await changeTarget(target, async (tx) => {
    const built = await detach(tx, request, outcome.built).catch(cannotUndo);
    await recordOutcome(tx, name, { ...outcome, state: 'due', built });
  });
};

/** Builds the model, and again whenever the files turn out to write another existing table. That happens once for each table. */
const buildAndRecord = async (target: Target, request: Request, last: Outcome): Promise<Build> => {
  const hashed = hashFiles(request.files.transform);
  const earlier = last.built;

  const attempt = (expected: Expected): Promise<Build> =>
    changeTarget(target, async (tx) => {
      const isRepeat = isRepeated(request, last);
      const built = await build(tx, request, { earlier, expected, isRepeat });
      await recordOutcome(tx, request.plan.name, { ...hashed, state: 'done', built });
      return built;
    }).catch((error: unknown) => {
      if (!(error instanceof UnexpectedWrites)) {
        throw error;
      }
      const { filled, copies } = error.found;
      return attempt({ filled: [...expected.filled, ...filled], copies: [...expected.copies, ...copies] });
    });

  const filled = await filledAgain(target.pool, request, last);
  return attempt({ filled: filled.map(({ identity }) => identity), copies: earlier.copies });
};

const transformationDoubtNotice = defineNotice({
  code: 'migrate.transformation_doubt',
  harmlessBecause: 'No proof passes until the finding is fixed or accepted.',
  message: ({ words }: { words: string }) => words,
});

/**
 * Runs the files of transform/ from nothing. A `….check.sql` file is an assertion: its query must return no rows. The
 * rows of a failure stay in `home` until the next transformation.
 * @throws ExpectedError, in which case the target keeps the tables of the last transformation
 */
export const transform = async (
  target: Target,
  request: Request,
  { home, notify }: Pick<MigrateDeps, 'home' | 'notify'>,
): Promise<void> => {
  const { name, accepted } = request.plan;
  if (home !== undefined) {
    await forgetFailure(home, name);
  }

  const last = await currentOutcome(target.pool, name);
  const isNew = isDeepStrictEqual(last.built, noBuild) && request.files.transform.length === 0;
  if (isIdle(request, last) || (isNew && (await transformedObjects(target.pool, request)).length === 0)) {
    await changeTarget(target, async (tx) => {
      await restoreAccess(tx, name, true);
      await recordOutcome(tx, name, { state: 'done', files: [], checks: [], built: noBuild });
    });
    return;
  }

  const { doubts } = await buildAndRecord(target, request, last).catch(async (error: unknown) => {
    const failedFile = error instanceof TransformError ? error.path : undefined;
    // The commit may have succeeded although its answer was lost. If this write fails too, the transformation stays due.
    await changeTarget(target, async (tx) =>
      recordOutcome(tx, name, { ...(await currentOutcome(tx, name)), state: 'failed', failedFile }),
    ).catch(() => {});
    throw error instanceof TransformError && home !== undefined ? await error.save(home, name) : error;
  });

  for (const { words } of doubts.filter(({ finding }) => !acceptanceOf(accepted, finding))) {
    notify?.(transformationDoubtNotice({ words }));
  }
};
