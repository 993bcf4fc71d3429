import { randomUUID } from 'node:crypto';
import { ExpectedError } from '../../platform/errors.ts';
import { runLease } from '../../platform/jobs/run-lease.ts';
import { type LeasedRun, runUnderLease } from '../../platform/jobs/runs.ts';
import { outwaitKilledHolder } from '../../platform/ledger/killed-holder.ts';
import { type Tx, transaction } from '../../platform/postgres/pool.ts';
import type { Plan } from '../plan/plan-file.ts';
import { isViewFile } from '../plan/plan-folder.ts';
import { sourceName } from '../sqlserver/address.ts';
import { changedFiles } from '../state/applied.ts';
import {
  changeJournal,
  type Journal,
  type KnownMigration,
  mirrorPhase,
  openJournal,
  readKnown,
} from '../state/journal.ts';
import { continuesRecord, nameTakenAdvice, nameTakenText } from '../state/name-owner.ts';
import { inventoryOf, relationsNamed } from '../state/objects.ts';
import { isLive, nextPhase, type Step } from '../state/phases.ts';
import { withRealTypes } from '../state/real-types.ts';
import {
  claimRecord,
  type MigrationRecord,
  type Proof,
  type RecordLock,
  readRecord,
  withRecordLock,
} from '../state/record.ts';
import { quotedPath } from '../tsql/names.ts';
import type { MigrateDeps, MigrateRequest } from './deps.ts';
import { adoptEarlierObjects, earlierRecord, earlierRelations } from './earlier-releases.ts';
import { recogniseCopiedRows } from './own-rows.ts';
import { changeTarget, loadedRanges, type Target } from './target.ts';

export const migrateKind = 'migrate';

/**
 * The command that opens a migration. `adopt` keeps the target's existing rows; `load` is `adopt --dms`,
 * which replaces them from AWS DMS files.
 */
type Command = 'run' | 'adopt' | 'load' | 'validate' | 'cutover' | 'rollback';

/** The migration's state after a command has acquired the installation's lease and the target's lock. */
export type LockedMigration = {
  readonly run: LeasedRun;
  readonly lock: () => RecordLock;
  /** The target's migration record, or undefined if it has none. */
  readonly record: MigrationRecord | undefined;
  /**
   * The migration's state as cached in this installation's own database. It may refer to a different target
   * database.
   */
  readonly known: KnownMigration | undefined;
};

/** A migration that this process may change. */
export type LeasedMigration = {
  readonly run: LeasedRun;
  readonly lock: () => RecordLock;
  readonly journal: Journal;
  readonly target: Target;
  readonly targetName: string;
  /** The migration's record at the start of the command. */
  readonly record: MigrationRecord;
};

const newRecord = (deps: MigrateDeps, { plan }: MigrateRequest): MigrationRecord => ({
  ...{ id: randomUUID(), phase: 'copying', plan, source: sourceName(deps.source) },
  ...{ folder: null, pairing: null, proof: null },
});

/**
 * Reads the target's migration record. If an earlier release began the migration, creates the record first.
 */
const currentRecord = async (
  deps: MigrateDeps,
  request: MigrateRequest,
  { command, run }: { command: Command; run: LeasedRun },
): Promise<MigrationRecord | undefined> => {
  const { name } = request.plan;
  const found = await readRecord(deps.target, name);
  if (found || (await earlierRelations(deps.target, request.plan)).length === 0) return found;
  const known = await readKnown(deps.pool, name);
  const own = await earlierRecord(deps, known, {
    allowsAlias: command === 'rollback' || !isLive(known?.phase),
    token: run.fence.token,
  });
  if (!own && command !== 'rollback') requireNoOtherCutover(deps, { record: undefined, known });
  if (!own && command !== 'adopt')
    throw new ExpectedError(
      `An earlier release copied ${name} to ${deps.targetName}, and this installation cannot tell whether applications use that copy. ` +
        'Use the installation that made it. If none uses the copy, `lastro migrate adopt` takes it over',
      1,
    );
  const record = own ?? newRecord(deps, request);
  await transaction(deps.target, async (tx) => {
    await claimRecord(tx, record);
    await adoptEarlierObjects(tx, record.plan, request.files);
  });
  if (own)
    await changeJournal({ pool: deps.pool, migration: name, fence: run.fence }, (tx) =>
      mirrorPhase(tx, name, { phase: own.phase, targetId: own.id, target: deps.targetName }),
    );
  return record;
};

/**
 * Checks that the given plan is the one recorded in the target. A plan also counts as the same if it was
 * edited in its original folder, or extended in another folder.
 * @throws ExpectedError for a different plan with the same name
 */
const requireSamePlan = async (
  { target, targetName }: MigrateDeps,
  { plan, files, input }: MigrateRequest,
  record: MigrationRecord,
): Promise<void> => {
  if (input && input.plan === record.folder) return;
  if (await continuesRecord(target, record, { plan, files: [...files.before, ...files.after] })) return;

  throw new ExpectedError(`In ${targetName}, ${nameTakenText(record)}. ${nameTakenAdvice}`, 1);
};

/**
 * Runs `work` under the installation's lease and the target's lock.
 * @throws LeaseHeldError
 * @throws ExpectedError if the target is busy, or has another plan of this name
 */
export const withLockedMigration = async <Result>(
  deps: MigrateDeps,
  request: MigrateRequest,
  command: Command,
  work: (locked: LockedMigration) => Promise<Result>,
): Promise<Result> => {
  const { plan, input, signal } = request;
  await outwaitKilledHolder(deps.pool, runLease(migrateKind, plan.name), { notify: deps.notify, signal });

  return runUnderLease(
    { ...deps, signal },
    { kind: migrateKind, subject: plan.name, source: sourceName(deps.source), input },
    (run) =>
      withRecordLock(deps.target, plan.name, async (lock) => {
        const stored = await currentRecord(deps, request, { command, run });
        if (stored) {
          await requireSamePlan(deps, request, stored);
        }

        const record = stored && { ...stored, plan: await withRealTypes(deps.target, stored.plan) };
        return work({ run, lock, record, known: await readKnown(deps.pool, plan.name) });
      }),
  );
};

/**
 * Whether this installation has switched the applications to a target database other than the current one.
 */
export const isLiveElsewhere = (
  { targetName }: MigrateDeps,
  { record, known }: Pick<LockedMigration, 'record' | 'known'>,
): boolean => {
  if (!known || !isLive(known.phase)) return false;
  // A restored dump or snapshot of the target has the same migration record, but not the rows written later.
  // Only its address distinguishes it from the original.
  return record?.id !== known.targetId || known.target !== targetName;
};

/**
 * Throws if this installation has cut over to another target. An installation keeps only one staged copy of
 * the rows, and needs it to roll that cutover back.
 */
export const requireNoOtherCutover = (
  deps: MigrateDeps,
  locked: Pick<LockedMigration, 'record' | 'known'>,
): void => {
  if (isLiveElsewhere(deps, locked))
    throw new ExpectedError(
      `${locked.known?.plan.name} was switched over to ${locked.known?.target}, so this installation leaves ${deps.targetName} alone. ` +
        'If that was a trial, end it with `lastro migrate rollback --returned` on that target, and use `cutover --rehearse` next time',
      1,
    );
};

/**
 * Claims the migration with a new fencing token, for writes to the target and the journal. After a cutover,
 * the recorded plan and source no longer change.
 */
export const claimMigration = async (
  deps: MigrateDeps,
  request: MigrateRequest,
  { run, lock, record: found = newRecord(deps, request) }: LockedMigration,
): Promise<LeasedMigration> => {
  const { plan, input } = request;
  const source =
    request.acceptSource || found.phase === 'rolled_back' ? sourceName(deps.source) : found.source;
  const record = isLive(found.phase) ? found : { ...found, plan, folder: input?.plan ?? null, source };

  const token = await transaction(deps.target, (tx) => claimRecord(tx, record));
  const journal = { pool: deps.pool, migration: plan.name, fence: run.fence };
  const target = { pool: deps.target, migration: plan.name, fence: { name: run.fence.name, token } };
  return { run, lock, journal, target, record, targetName: deps.targetName };
};

/**
 * Throws if a target table of the plan is no longer the one that the migration created or adopted, since only
 * those tables may be overwritten.
 */
const requireOwnTables = async ({ target, targetName }: MigrateDeps, plan: Plan): Promise<void> => {
  const { mismatches } = await inventoryOf(target, plan.name);
  if (mismatches.length === 0) return;
  const tables = await relationsNamed(
    target,
    plan.tables.map((table) => table.target),
  );
  const foreign = mismatches.filter(({ identity }) => tables.some((table) => table.identity === identity));
  if (foreign.length > 0)
    throw new ExpectedError(
      `In ${targetName}, tables of the migration ${plan.name} were replaced: ${foreign.map(({ words }) => words).join('; ')}. ` +
        'Put them back, or run `lastro migrate adopt` to let the migration overwrite the new ones',
      1,
    );
};

/**
 * Refuses target tables that hold rows the migration did not load. Another tool may create the tables, but
 * its rows are replaced only after `lastro migrate adopt`.
 */
const requireNoForeignRows = async (
  { target, targetName }: MigrateDeps,
  plan: Plan,
  record: MigrationRecord | undefined,
): Promise<void> => {
  const owned = record ? (await inventoryOf(target, plan.name)).owned.map(({ oid }) => oid) : [];
  const { rows: others } = await target.query<{ path: string }>(
    'SELECT path FROM unnest($1::text[]) AS path WHERE to_regclass(path)::oid <> ALL ($2::oid[]) AND to_regclass(path) IS NOT NULL',
    [plan.tables.map((table) => quotedPath(table.target)), owned],
  );
  const foreign: string[] = [];
  for (const table of plan.tables) {
    const path = quotedPath(table.target);
    if (!others.some((each) => each.path === path)) continue;
    const wasPlanned = record?.plan.tables.some(
      (each) => each.source === table.source && each.target === table.target,
    );
    if (wasPlanned && (await loadedRanges({ pool: target, migration: plan.name }, table)).size > 0) continue;
    if ((await target.query(`SELECT FROM ${path} LIMIT 1`)).rowCount === 1) foreign.push(table.target);
  }
  if (foreign.length > 0)
    throw new ExpectedError(
      `In ${targetName}, ${foreign.join(', ')} already exists, with rows that the migration ${plan.name} did not copy. ` +
        'Check --target, plan with another --name, or run `lastro migrate adopt` to let the migration overwrite them',
      1,
    );
};

/** @throws ExpectedError if the target was copied from another address, as when a setting still names a test server */
const requireSameSource = (
  deps: MigrateDeps,
  { acceptSource }: MigrateRequest,
  record: MigrationRecord,
): void => {
  const source = sourceName(deps.source);
  if (acceptSource || record.phase === 'rolled_back' || record.source === source) {
    return;
  }

  throw new ExpectedError(
    `${record.plan.name} was copied from ${record.source}, but the source is now ${source}. Check MIGRATE_SOURCE. ` +
      'If that is the right server, `lastro migrate run` with --accept-source replaces the copy with its rows',
    1,
  );
};

/** Opens a migration for copying or comparing. @throws ExpectedError, before anything is changed, if that could lose rows */
export const openForCopy = async (
  deps: MigrateDeps,
  request: MigrateRequest,
  command: Command,
  locked: LockedMigration,
): Promise<LeasedMigration> => {
  const { plan } = request;
  const { record } = locked;
  if (isLive(record?.phase))
    throw new ExpectedError(
      `${plan.name} was switched over: the target may have newer rows than the source, so nothing is copied or compared. ` +
        'If the applications use the source again, run `lastro migrate rollback --returned` first',
      1,
    );
  requireNoOtherCutover(deps, locked);
  if (command === 'validate' && !(record && nextPhase(record.phase, 'prove')))
    throw new ExpectedError(
      `${deps.targetName} has no current copy of the migration ${plan.name}. Check --target, or run \`lastro migrate run\` first`,
      1,
    );
  if (record) requireSameSource(deps, request, record);
  if (record && command !== 'adopt') await requireOwnTables(deps, plan);
  if (command !== 'adopt' && command !== 'load') await requireNoForeignRows(deps, plan, record);
  const held = await claimMigration(deps, request, locked);

  const edited = await changedFiles(deps.target, plan.name, [
    ...request.files.before,
    ...request.files.after,
  ]);
  if (record && !edited.every(isViewFile)) {
    await recogniseCopiedRows(deps, held.target, record.plan);
  }

  await openJournal(held.journal, { plan, source: held.record.source, target: deps.targetName });
  return held;
};

/** Runs `work` on a migration that is open for copying or comparing. @throws LeaseHeldError @throws ExpectedError */
export const withMigrationLease = <Result>(
  deps: MigrateDeps,
  request: MigrateRequest,
  command: Command,
  work: (held: LeasedMigration) => Promise<Result>,
): Promise<Result> =>
  withLockedMigration(deps, request, command, async (locked) =>
    work(await openForCopy(deps, request, command, locked)),
  );

/**
 * Applies a state machine transition (`step`) to the phase in the target's migration record, and returns the
 * new phase.
 * @throws FenceLostError
 */
export const stepIn = async (tx: Tx, migration: string, step: Step, proof?: Proof) => {
  const { rows } = await tx.query<Pick<MigrationRecord, 'phase'>>(
    'SELECT phase FROM lastro_migrate.records WHERE migration = $1 FOR UPDATE',
    [migration],
  );
  const phase = rows[0] && nextPhase(rows[0].phase, step);
  if (!phase)
    throw new Error(`the step ${step} is not allowed in the phase ${rows[0]?.phase} of ${migration}`);
  await tx.query(
    'UPDATE lastro_migrate.records SET phase = $2, proof = coalesce($3, proof) WHERE migration = $1',
    [migration, phase, proof && JSON.stringify(proof)],
  );
  return phase;
};

/**
 * Moves the migration to its next phase in the target, and copies that phase to the installation's database.
 * The `also` callback runs in the transaction that writes the copy.
 * @throws FenceLostError
 */
export const advance = async (
  { journal, target, targetName, record }: LeasedMigration,
  step: Step,
  { also, proof }: { also?: (tx: Tx) => Promise<void>; proof?: Proof } = {},
): Promise<void> => {
  // Lastro's own database commits the new phase before the target does, so that the rows staged in the object
  // store are protected from being overwritten before the target depends on them.
  await changeTarget(target, async (inTarget) => {
    const phase = await stepIn(inTarget, target.migration, step, proof);
    await changeJournal(journal, async (tx) => {
      await also?.(tx);
      await mirrorPhase(tx, journal.migration, { phase, targetId: record.id, target: targetName });
    });
  });
};

/**
 * Links the target to this installation's copy journal. The target identifies loaded key ranges by their
 * numbers in that journal. If another installation has copied to this target, or this installation to another
 * target, those numbers refer to other rows, so every range is reloaded from the object store.
 */
export const pairJournal = async ({ journal, target, record }: LeasedMigration): Promise<void> => {
  const { migration } = journal;
  const own = (await readKnown(journal.pool, migration))?.pairing ?? null;
  const theirs = (await readRecord(target.pool, migration))?.pairing ?? null;
  if (own !== null && own === theirs) return;
  const pairing = randomUUID();
  await changeTarget(target, async (tx) => {
    // The pairing ids link the target to a copy journal. Both are null if an earlier release made the copy
    // from this journal; no rows are loaded again in that case.
    if (own !== theirs)
      await tx.query("UPDATE lastro_migrate.ranges SET sha256 = '' WHERE migration = $1", [migration]);
    // A table that was empty when copied has no key range recorded in the target, but may have rows now, so
    // its first range is marked for loading.
    if (theirs !== null)
      await tx.query(
        "INSERT INTO lastro_migrate.ranges SELECT $1, unnest($2::text[]), 1, '' ON CONFLICT DO NOTHING",
        [migration, record.plan.tables.map(({ source }) => source)],
      );
    await tx.query('UPDATE lastro_migrate.records SET pairing = $2 WHERE migration = $1', [
      migration,
      pairing,
    ]);
  });
  await changeJournal(journal, (tx) =>
    tx.query('UPDATE migrations SET pairing = $2 WHERE name = $1', [migration, pairing]),
  );
};
