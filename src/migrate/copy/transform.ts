import type { Tx } from '../../platform/postgres/pool.ts';
import type { Plan, PlanTable } from '../plan/plan-file.ts';
import { isCheckFile, type PlanSql } from '../plan/plan-folder.ts';
import { statementsOf } from '../plan/statements.ts';
import { hasWrite, writesIn } from '../plan/writes.ts';
import { sqlHash } from '../state/applied.ts';
import type { Transformation, TransformedTable } from '../state/certificate.ts';
import { mayComment, recordCreated, restoreMarkers } from '../state/objects.ts';
import {
  type Build,
  buildOf,
  differenceNotices,
  type Outcome,
  type Overwrite,
  readOutcome,
  recordOutcome,
} from '../state/transformation.ts';
import { quotedPath } from '../tsql/names.ts';
import { buildTransformed, isOutdated, isRepeated } from './build.ts';
import type { MigrateDeps, MigrateRequest } from './deps.ts';
import type { RunFile } from './emptied-tables.ts';
import {
  changedText,
  claimedTables,
  foreignTables,
  refilledTables,
  requireNotEmptied,
  unownedTables,
} from './foreign-tables.ts';
import { watchRewrites } from './harmless-rewrites.ts';
import { changesPrivileges, lastingNotices } from './lasting-statements.ts';
import { cascadingTables, newHorizon, writtenAfterRun } from './others-rows.ts';
import { staleTables } from './query-tables.ts';
import { continueSerials } from './serials.ts';
import { changeTarget, loadedRanges, markForReload, type Target } from './target.ts';
import { forgetFailure, TransformError } from './transform-failure.ts';
import { resetSession, runCheck, runDeferred } from './transform-file.ts';
import {
  createdTables,
  type Harm,
  harmedBetween,
  hashTable,
  lockedAmong,
  namedTables,
  readActivity,
  writtenBetween,
} from './transformed-tables.ts';

type Request = Pick<MigrateRequest, 'plan' | 'files'>;

type Due = Outcome & { readonly build: Build };

const commits = ({ sql }: PlanSql): boolean =>
  statementsOf(sql).some(({ text }) =>
    /^(commit|end|abort|rollback(?! (work |transaction )?to ))\b/i.test(text),
  );

export const hashFiles = (files: readonly PlanSql[]): Pick<Transformation, 'files' | 'checks'> => {
  const hashed = ({ path, sql }: PlanSql) => ({ path, sha256: sqlHash(sql) });
  const checks = files.filter((file) => isCheckFile(file) && statementsOf(file.sql).length > 0);
  return { files: files.filter((file) => !isCheckFile(file)).map(hashed), checks: checks.map(hashed) };
};

/** The unowned tables that an earlier release has already filled, without a record of it. A new target has none. */
const claimedEarlier = async ({ pool, migration }: Target, request: Request): Promise<string[]> => {
  const { rowCount } = await pool.query('SELECT FROM lastro_migrate.ranges WHERE migration = $1 LIMIT 1', [
    migration,
  ]);
  return rowCount === 0 ? [] : claimedTables(pool, request);
};

/**
 * Records that the transformation must run before anything is signed. If a file changed a copied table, and has
 * been edited or removed since, that table is loaded again.
 */
export const markTransformationDue = async (target: Target, { plan, files }: Request): Promise<Due> => {
  const last = await readOutcome(target.pool, plan.name);
  const hashed = hashFiles(files.transform);
  const isUnedited = ({ path }: Overwrite): boolean => {
    const [before, now] = [last, hashed].map(
      (each) => each?.files.find((file) => file.path === path)?.sha256,
    );
    return before === now;
  };

  for (const table of plan.tables) {
    if (last?.overwrites.some((each) => each.source === table.source && !isUnedited(each))) {
      const numbers = new Set([1, ...(await loadedRanges(target, table)).keys()]);
      await markForReload(target, table, [...numbers]);
    }
  }

  const recorded = buildOf(last);
  const build = { ...recorded, claimed: recorded.claimed ?? (await claimedEarlier(target, { plan, files })) };
  const hasObjects = last !== undefined || (await createdTables(target.pool, plan)).length > 0;
  const hasWork = files.transform.length > 0 || (hasObjects && isOutdated(build, hashed, files));
  const due: Due = {
    ...hashed,
    state: hasWork ? 'due' : 'done',
    build: hasWork ? build : { ...build, files: [] },
    committingFile: files.transform.find(commits)?.path,
    tables: [],
    otherTables: [],
    overwrites: last?.overwrites.filter(isUnedited) ?? [],
    advanced: last?.advanced,
  };
  await changeTarget(target, (tx) => recordOutcome(tx, plan.name, due));
  return due;
};

/** The plan's tables, by their qualified names as PostgreSQL prints them. */
const copiedTables = async (tx: Tx, { tables }: Plan): Promise<Map<string | undefined, PlanTable>> => {
  const { rows } = await tx.query<{ identity: string }>(
    `SELECT identity FROM unnest($1::regclass[]) WITH ORDINALITY AS t (oid, number),
       pg_identify_object('pg_class'::regclass, t.oid, 0) ORDER BY number`,
    [tables.map(({ target }) => quotedPath(target))],
  );
  return new Map(tables.map((table, at) => [rows[at]?.identity, table]));
};

type Ran = {
  /** The tables that the files wrote, each with the files that changed a row of it. */
  readonly written: Map<string, string[]>;
  readonly stale: readonly string[];
  /** The foreign tables in which the files changed or deleted rows. */
  readonly changed: readonly string[];
  /** The foreign tables that turned out to be the transformation's. */
  readonly refilled: readonly string[];
  /** All tables in which the files changed or removed rows. */
  readonly harmed: readonly string[];
};

type Running = {
  readonly foreign: readonly TransformedTable[];
  /** The copied tables whose values are compared if a file rewrites them. */
  readonly altered: readonly string[];
  readonly runFile: RunFile;
  readonly onStart: (path: string | undefined) => void;
};

/** The copied tables that the files alter, or to which they have added something. */
const alteredCopies = async (tx: Tx, { plan, files }: Request, { parts }: Build): Promise<string[]> => {
  const writes = writesIn(files.transform);
  const copied = [...(await copiedTables(tx, plan)).keys()].filter((table) => table !== undefined);

  return copied.filter(
    (table) =>
      hasWrite(writes, table, 'alter') || parts.some(({ identity }) => identity.startsWith(`${table}.`)),
  );
};

/** Runs the files. @throws ExpectedError if one of them empties a `foreign` table that is protected */
const runFiles = async (
  tx: Tx,
  request: Request,
  { foreign, altered, runFile, onStart }: Running,
): Promise<Ran> => {
  const { plan, files } = request;

  await resetSession(tx);

  const stale = await staleTables(tx, request);
  const writes = writesIn(files.transform);
  const hasCommit = files.transform.some(commits);
  const harms = new Map<string, Harm[]>();
  const refilled: string[] = [];
  const writers = new Map<string, string[]>();
  const harmlessAmong = await watchRewrites(tx, altered);
  const initial = await readActivity(tx);
  let activity = initial;

  for (const file of files.transform) {
    onStart(file.path);
    if (isCheckFile(file)) {
      await runCheck(tx, file);
      continue;
    }

    const before = activity;
    await recordCreated(tx, plan.name, () => runFile(tx, file));
    activity = await readActivity(tx);

    const harmed = harmedBetween(before, activity).filter(({ name }) =>
      foreign.some((table) => table.name === name),
    );
    harms.set(file.path, harmed);
    if (hasCommit) {
      // There may be no transaction in which to compare, and a later COMMIT would make the loss permanent.
      requireNotEmptied(request, file.path, harmed, writes);
    } else {
      // One file may empty a table, and a later one fill it.
      const undecided = foreign.filter(({ name }) => !refilled.includes(name));
      refilled.push(...(await refilledTables(tx, undecided, [...harms.values()].flat(), writes)));
    }

    const rewritten = harmedBetween(before, activity).flatMap(({ name, isReplaced }) =>
      isReplaced ? name : [],
    );
    for (const name of writtenBetween(before, activity, await harmlessAmong(rewritten))) {
      writers.set(name, [...(writers.get(name) ?? []), file.path]);
    }
  }

  // Deferred triggers write now, before the tables are hashed.
  await runDeferred(tx);

  const changed: string[] = [];
  for (const [path, ofFile] of harms) {
    const harmed = ofFile.filter(({ name }) => !refilled.includes(name));
    onStart(path);
    requireNotEmptied(request, path, harmed, writes);
    changed.push(...harmed.map(({ name }) => name));
  }
  onStart(undefined);

  const written = activity.filter(({ name, isAddressed }) => isAddressed || writers.has(name));
  // A COMMIT releases the locks.
  const touched = hasCommit ? initial : await lockedAmong(tx, initial);
  return {
    written: new Map(written.map(({ name }) => [name, writers.get(name) ?? []])),
    stale,
    changed,
    refilled,
    harmed: harmedBetween(touched, activity).map(({ name }) => name),
  };
};

type Notify = MigrateDeps['notify'];

/** Continues the sequences of the tables that the files wrote, and records their rows' hashes. */
const recordSuccess = async (
  tx: Tx,
  { plan, files }: Request,
  { due, build, ran, notify }: { due: Due; build: Build; ran: Ran; notify: Notify },
): Promise<Outcome> => {
  const { written } = ran;
  const copied = await copiedTables(tx, plan);
  const created = (await createdTables(tx, plan)).map(({ identity }) => identity);
  const named = due.committingFile ? await namedTables(tx, plan, files.transform) : [];
  const others = [...new Set([...written.keys(), ...named])].filter(
    (name) => !copied.has(name) && !created.includes(name),
  );
  const overwrites = [...copied].flatMap(([name = '', table]) => {
    const path = written.get(name)?.[0] ?? due.overwrites.find(({ source }) => source === table.source)?.path;
    return path === undefined ? [] : { source: table.source, target: table.target, path };
  });

  const { advanced, notices } = await continueSerials(tx, [...created, ...others], due.advanced);
  const grants = files.transform
    .flatMap(({ sql }) => statementsOf(sql).map(({ text }) => text))
    .filter(changesPrivileges);
  const removed = (build.grants ?? []).filter((text) => !grants.includes(text));
  for (const notice of [...differenceNotices(build), ...(await lastingNotices(tx, removed)), ...notices]) {
    notify?.(notice);
  }
  if (files.transform.some(mayComment)) {
    await restoreMarkers(tx, plan.name);
  }

  const tables = await Array.fromAsync(created, (name) => hashTable(tx, name));
  const otherTables = await Array.fromAsync(others.sort(), (name) => hashTable(tx, name));
  const cascading = await cascadingTables(tx, created);
  // After a file's COMMIT, there is no transaction for a savepoint.
  const horizon = due.committingFile ? undefined : await newHorizon(tx, plan.name);
  const own = [...created, ...build.tables.map(({ name }) => name)];
  const harmed = ran.harmed.filter((name) => !copied.has(name) && !own.includes(name));
  const withOthersRows = await writtenAfterRun(
    tx,
    { plan, files },
    { ...build, tables },
    { horizon, harmed },
  );
  const done: Outcome = {
    ...due,
    state: 'done',
    tables,
    otherTables,
    overwrites,
    advanced,
    build: {
      ...build,
      tables,
      horizon,
      cascading,
      grants,
      written: withOthersRows,
      writers: Object.fromEntries(written),
    },
  };
  await recordOutcome(tx, plan.name, done);
  return done;
};

/**
 * Runs the files of transform/ in one transaction, which also records what they wrote. A `….check.sql` file is an
 * assertion: its query must return no rows. The rows of a failure stay in `home` until the next transformation.
 */
export const transform = async (
  target: Target,
  request: Request,
  due: Due,
  { home, notify, isFrozen }: Pick<MigrateDeps, 'home' | 'notify'> & { readonly isFrozen: boolean },
): Promise<Outcome> => {
  const { plan } = request;
  if (home !== undefined) {
    await forgetFailure(home, plan.name);
  }
  if (due.state === 'done') {
    return due;
  }

  const foreignRows = await foreignTables(target.pool, request, due.build);
  const foreign = foreignRows.map(({ name }) => name);
  // What a file has committed can be neither undone nor observed, so its text decides.
  const committed = due.committingFile === undefined ? [] : writesIn(request.files.transform);
  const exposed = foreign.filter((name) => hasWrite(committed, name, 'insert', 'change', 'empty'));

  // The files may run twice, and the first failure is the one that is reported.
  let failedFile: string | undefined;
  const runOnce = async (tx: Tx, runFile: RunFile): Promise<Ran> => {
    let running: string | undefined;
    const onStart = (path: string | undefined): void => {
      running = path;
    };
    // Files that have already run add no column, so nothing is hashed for them.
    const hasRun = isFrozen || isRepeated(due.build, due, request.files);
    const altered = hasRun ? [] : await alteredCopies(tx, request, due.build);

    return runFiles(tx, request, { foreign: foreignRows, altered, runFile, onStart }).finally(() => {
      failedFile ??= running;
    });
  };

  const work = async (tx: Tx): Promise<Outcome> => {
    requireNotEmptied(
      request,
      'transform/',
      exposed.map((name) => ({ name, isReplaced: false })),
      committed,
    );

    const building = { due, isFrozen, notify, runFiles: (runFile: RunFile) => runOnce(tx, runFile) };
    const { result, build } = await buildTransformed(tx, request, building);
    failedFile = undefined;

    for (const name of new Set([...result.changed, ...exposed])) {
      notify?.(changedText(request, name));
    }

    // The tables of a file that commits are never recorded as created, which has its own notice.
    const unowned = due.committingFile === undefined ? await unownedTables(tx, request) : [];
    const found = {
      unowned: unowned.map(({ identity }) => identity),
      claimed: await claimedTables(
        tx,
        request,
        foreign.filter((name) => !result.refilled.includes(name)),
      ),
      stale: result.stale,
    };
    return recordSuccess(tx, request, {
      due,
      build: { ...build, ...found },
      ran: result,
      notify,
    });
  };

  const recordFailure = async (tx: Tx): Promise<void> => {
    // A file that commits leaves its new tables behind.
    const left = due.committingFile === undefined ? [] : await claimedTables(tx, request, foreign);
    const build = { ...due.build, claimed: [...new Set([...(due.build.claimed ?? []), ...left])] };
    await recordOutcome(tx, plan.name, { ...due, state: 'failed', failedFile, build });
  };

  return changeTarget(target, work).catch(async (error: unknown) => {
    // If this write fails too, the transformation stays due, and nothing is signed either.
    await changeTarget(target, recordFailure).catch(() => {});
    throw error instanceof TransformError && home !== undefined ? await error.save(home, plan.name) : error;
  });
};
