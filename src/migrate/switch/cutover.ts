import { ExpectedError } from '../../platform/errors.ts';
import type { Tx } from '../../platform/postgres/pool.ts';
import { messageOf } from '../../shared/errors.ts';
import { isTracked } from '../copy/changes.ts';
import { counterStatements } from '../copy/counters.ts';
import type { MigrateRequest } from '../copy/deps.ts';
import {
  advance,
  claimMigration,
  type LeasedMigration,
  openForCopy,
  requireNoOtherCutover,
  withLockedMigration,
} from '../copy/lease.ts';
import { ConflictError, type Copied, copyAll, readPlannedModel } from '../copy/run.ts';
import { withPlanSession } from '../copy/session.ts';
import { requireComplete } from '../plan/drift.ts';
import { byName } from '../plan/model.ts';
import type { Evidence } from '../proof/evidence.ts';
import {
  acceptedLosses,
  issueCertificate,
  type Proven,
  requireAccepted,
  type ValidateDeps,
} from '../proof/issue.ts';
import { proveTransformation } from '../proof/transformation.ts';
import { examine, requireApplied, requireEqual, storeCertificate } from '../proof/validate.ts';
import { SourceUnavailableError, type SqlServer } from '../sqlserver/connection.ts';
import { SqlServerError } from '../sqlserver/errors.ts';
import { readJournal, recordStage } from '../state/journal.ts';
import { isLive } from '../state/phases.ts';
import type { Proof } from '../state/record.ts';
import { savingBaseline } from './baseline.ts';
import { guardThaw, runHook } from './hooks.ts';
import { proofOf, repeatSwitch, runSwitch } from './repeat.ts';
import { AbandonedFreezeError, requireStandstill, writtenSince } from './standstill.ts';

type CutoverRequest = MigrateRequest & {
  /** Shell commands that freeze and thaw the source. */
  readonly freeze: string;
  readonly thaw: string;
  /** Points the applications at the target. Undefined in a rehearsal, which thaws the source instead. */
  readonly switch: string | undefined;
  /**
   * Whether to run a failed `--switch` command again even though the target's rows changed after they were
   * proved equal to the source's.
   */
  readonly acceptTargetChanges?: boolean | undefined;
  /** Time limit for copying and verifying the last changes once the source is frozen, in milliseconds. */
  readonly maxFreezeMs: number;
  /**
   * Whether to repeat the whole comparison during the freeze, instead of reusing results that are still
   * valid.
   */
  readonly fullProof?: boolean | undefined;
};

/**
 * Copies and compares everything while the source is in use. Under snapshot isolation the result is conclusive. Without it a
 * difference may only be a new write, and what differs is compared again during the freeze.
 */
const proveLive = async (
  deps: ValidateDeps,
  held: LeasedMigration,
  request: CutoverRequest,
  server: SqlServer,
): Promise<Evidence> => {
  const { plan } = request;
  const model = await readPlannedModel(server, plan);
  requireComplete(plan, model);

  const { state, tables } = model;
  const sources = byName(tables);
  if (state.isReplica)
    throw new ExpectedError(
      'The source is a replica, which may lack the last changes. Run cutover against the primary',
      1,
    );
  const isSnapshot =
    state.allowsSnapshots && !plan.tables.some(({ source }) => sources.get(source)?.isMemoryOptimized);
  if (isSnapshot) {
    // A snapshot transaction makes the source keep row versions in tempdb, so the first full copy is made
    // before that transaction begins.
    const journal = await readJournal(deps.pool, plan.name);
    if (plan.tables.some(({ source }) => !journal.get(source)?.complete))
      await copyAll(deps, held, request, { server });
    await server.beginSnapshot();
  }
  const copied = await copyAll(deps, held, request, { server, isSnapshot });
  await requireApplied(held, request);
  const evidence = await examine(deps, held, { server, plan });
  const isConclusive =
    isSnapshot ||
    (plan.tables.every((table) => isTracked(table, sources.get(table.source))) &&
      (await writtenSince(server, plan, copied)).length === 0);
  if (isConclusive && copied.conflict) throw new ConflictError(copied.conflict);
  if (isConclusive || evidence.tables.some(({ differing }) => differing.target.length > 0))
    await requireEqual(held, server, evidence);

  // What nobody has accepted must stop the cutover before the freeze. After a conflict, the target still lacks some keys.
  if (copied.conflict) {
    acceptedLosses(plan, evidence);
  } else {
    const transformed = await proveTransformation(deps.target, request, { isFresh: true });
    await requireAccepted(deps, { request, model, evidence, transformed, counters: copied.counters });
  }
  return evidence;
};

type Frozen = { readonly proven: Proven; readonly copied: Copied; readonly proof: Proof };

/**
 * Copies the last changes of a frozen source, completes the proof that source and target are equal, and
 * checks that the source did not change meanwhile.
 */
const proveLastChanges = async (
  deps: ValidateDeps,
  held: LeasedMigration,
  { request, before, server }: { request: CutoverRequest; before: Evidence; server: SqlServer },
): Promise<Frozen> => {
  const { plan } = request;
  // Every write to the source up to now is included in the copy below, so the freeze period stated in the
  // certificate starts now.
  const from = deps.clock();
  // `--discard` gave up what was there when the command began, and not what anyone has written since.
  const copied = await copyAll(deps, held, { ...request, discard: [] }, { server, isFrozen: true });
  if (copied.conflict) throw new ConflictError(copied.conflict);
  const earlier = request.fullProof ? undefined : { evidence: before, changes: copied.changes };
  const evidence = await examine(deps, held, { server, plan, earlier });
  const transformed = await proveTransformation(deps.target, request, { isFresh: !request.fullProof });
  const model = await readPlannedModel(server, plan);
  requireComplete(plan, model);
  await requireStandstill(server, plan, copied);
  await requireEqual(held, server, evidence, transformed);
  const readOnly = copied.model.state.isReadOnly && model.state.isReadOnly;
  const freeze = { from, readOnly, isRehearsal: request.switch === undefined };
  const { counters } = copied;
  const proven = await issueCertificate(deps, { request, model, evidence, transformed, counters, freeze });
  const tables = Object.fromEntries(
    evidence.tables.map(({ table, root, ranges }) => [table.source, { root, ranges }]),
  );
  return {
    copied,
    proven,
    proof: { jws: proven.jws, tables, counters: counterStatements(plan, copied.counters) },
  };
};

/**
 * Runs `work` with a timeout. If it fails or times out, calls `otherwise` immediately, then waits for `work`
 * to finish and rethrows.
 */
const within = async <Result>(
  ms: number,
  words: string,
  { work, otherwise }: { work: Promise<Result>; otherwise: (error: unknown) => Promise<void> },
): Promise<Result> => {
  let timer: NodeJS.Timeout | undefined;
  const late = new Promise<never>((_, reject) => {
    // setTimeout fires immediately for a delay above 2^31 - 1 ms.
    timer = setTimeout(() => reject(new AbandonedFreezeError(words)), Math.min(ms, 2 ** 31 - 1));
  });
  try {
    return await Promise.race([work, late]);
  } catch (error) {
    await otherwise(error).finally(() => work.catch(() => {}));
    throw error;
  } finally {
    clearTimeout(timer);
  }
};

/** Freezes the source, then copies and verifies its last changes. Thaws it if that fails or times out. */
const proveFrozen = async (
  deps: ValidateDeps,
  held: LeasedMigration,
  { request, before }: { request: CutoverRequest; before: Evidence },
): Promise<Frozen> => {
  const { name } = request.plan;
  await advance(held, 'freeze', { also: (tx) => recordStage(tx, name, 'freeze', 'from') });
  const guard = guardThaw(request.thaw, held.lock());

  const sessions = new AbortController();
  const run = { ...held.run, signal: AbortSignal.any([held.run.signal, sessions.signal]) };
  const thaw = async (reason: unknown): Promise<void> => {
    // Close the sessions on the source first: making it writable again needs exclusive access.
    sessions.abort(reason);
    await guard.thaw().catch((cause: unknown) => {
      const before = reason instanceof AbandonedFreezeError ? reason.withoutThaw : messageOf(reason);
      throw new ExpectedError(`${messageOf(cause)}. It was run after this failure: ${before}`, 1, { cause });
    });
    await advance(held, 'thaw');
  };
  // Opens a new SQL Server session, because the command that froze the source may have ended all others.
  const lastChanges = (): Promise<Frozen> =>
    withPlanSession(deps, request.plan, run.signal, (server) =>
      proveLastChanges(deps, { ...held, run }, { request, before, server }),
    );
  try {
    await guard.freeze(request.freeze);
  } catch (error) {
    await thaw(error);
    throw error;
  }
  // The timeout starts only after the freeze command ends: a thaw that ran before it finished would leave the
  // source frozen.
  const words = `The last changes took longer than ${request.maxFreezeMs / 1_000} s`;
  const frozen = await within(request.maxFreezeMs, words, { work: lastChanges(), otherwise: thaw });
  // After a real cutover the source stays frozen, so that a crash from here on can never leave both databases
  // writable.
  await (request.switch === undefined ? guard.thaw() : guard.keepFrozen());
  return frozen;
};

/**
 * Returns the change-tracked source tables that were written after the equality proof. Returns none if the
 * source cannot be read, since the switch may have taken it offline.
 */
const lateWrites = (deps: ValidateDeps, { plan }: CutoverRequest, copied: Copied): Promise<string[]> =>
  withPlanSession(deps, plan, undefined, (server) => writtenSince(server, plan, copied)).catch(
    (error: unknown) => {
      if (error instanceof SourceUnavailableError || error instanceof SqlServerError) return [];
      throw error;
    },
  );

const firstCutover = async (
  deps: ValidateDeps,
  held: LeasedMigration,
  request: CutoverRequest,
): Promise<Proven> => {
  const { name } = request.plan;
  // The machine that ran an earlier cutover went down and left the source frozen.
  if (held.record.phase === 'frozen') {
    await runHook('The --thaw command', request.thaw, held.lock());
    await advance(held, 'thaw');
  }
  const before = await withPlanSession(deps, request.plan, held.run.signal, (server) =>
    proveLive(deps, held, request, server),
  );
  const { proven, copied, proof } = await proveFrozen(deps, held, { request, before });
  const also = async (tx: Tx): Promise<void> => {
    await storeCertificate(tx, proven);
    await recordStage(tx, name, 'freeze', 'to');
  };
  if (request.switch === undefined) {
    await advance(held, 'rehearse', { also });
    return proven;
  }
  await advance(held, 'switch', { also, proof }).catch((cause: unknown) => {
    // The phase change may have been committed and only the response lost; the next `cutover` reads the
    // actual phase.
    const words = 'The switch could not be recorded, and THE SOURCE STAYS FROZEN. Run `cutover` again';
    throw new ExpectedError(words, 1, { cause });
  });

  const hooks = { ...request, switch: request.switch };
  const late = await savingBaseline(deps, proven.certificate, async () => {
    await runSwitch(held, hooks);
    return lateWrites(deps, request, copied);
  });
  if (late.length === 0) return proven;
  throw new ExpectedError(
    `The applications were switched, but ${late.join(', ')} changed in the source after the proof, and THE TARGET LACKS THOSE WRITES. ` +
      `Stop the writer and carry them over: CHANGETABLE lists them since version ${copied.version}`,
    1,
  );
};

/** `jws`: the certificate of the earlier cutover. `isRepeated`: `--switch` was run again. */
type AlreadySwitched = { readonly jws: string; readonly isRepeated: boolean };

/**
 * Moves the applications from the source to the target: copies and verifies while the source is in use,
 * freezes it, copies and verifies the last changes, and switches. If that fails or times out, the source is
 * thawed. For a target that was already switched, see `repeatSwitch`.
 * @throws UnequalError
 * @throws ExpectedError
 */
export const cutOver = (deps: ValidateDeps, request: CutoverRequest): Promise<Proven | AlreadySwitched> =>
  withLockedMigration(deps, request, 'cutover', async (locked) => {
    if (!isLive(locked.record?.phase) || request.switch === undefined)
      return firstCutover(deps, await openForCopy(deps, request, 'cutover', locked), request);
    requireNoOtherCutover(deps, locked);
    const held = await claimMigration(deps, request, locked);
    const isRepeated = await repeatSwitch(deps, held, { ...request, switch: request.switch });
    return { jws: proofOf(held.record).jws, isRepeated };
  });
