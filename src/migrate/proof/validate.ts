import { ExpectedError } from '../../platform/errors.ts';
import type { Tx } from '../../platform/postgres/pool.ts';
import { noticeTexts } from '../../shared/notice.ts';
import { countChanges } from '../copy/changes.ts';
import { readCounters } from '../copy/counters.ts';
import type { MigrateDeps, MigrateRequest } from '../copy/deps.ts';
import { missingParts } from '../copy/dropped-parts.ts';
import { advance, type LeasedMigration, withMigrationLease } from '../copy/lease.ts';
import { restageDamaged } from '../copy/restage.ts';
import { readPlannedModel } from '../copy/run.ts';
import { requireLanguage, withPlanSession } from '../copy/session.ts';
import { markForReload, unfinished } from '../copy/target.ts';
import { driftNotices } from '../plan/drift.ts';
import { requireConsistent, unappliedEntries } from '../plan/entry-notices.ts';
import type { Plan } from '../plan/plan-file.ts';
import type { SqlServer } from '../sqlserver/connection.ts';
import { changedFiles, unappliedText } from '../state/applied.ts';
import { changeJournal, readJournal, recordStage, recordTrackingVersion } from '../state/journal.ts';
import { missingTables, requireTables } from '../state/objects.ts';
import { withRealTypes } from '../state/real-types.ts';
import { type Earlier, type Evidence, gatherEvidence, type Mismatches, mismatchesIn } from './evidence.ts';
import { issueCertificate, type Proven, type Signed, type ValidateDeps } from './issue.ts';
import { proveTransformation, requireTransformed, type TransformationProof } from './transformation.ts';

const transformAgain = '`lastro migrate run` builds the model again, or says what that would lose';

/** Source and target are not equal: nothing was signed. */
export class UnequalError extends ExpectedError {
  readonly found: Mismatches;

  constructor(found: Mismatches, altered?: string) {
    const [first] = [
      ...found.values.map(({ table }) => table),
      ...found.computed.map(({ source }) => source),
      ...found.witnesses.map(({ table }) => table),
    ];
    const repair = found.values.length > 0 ? ' `lastro migrate run` copies the rows that differ again.' : '';
    const exemptions = found.computed
      .filter(({ mayDiffer }) => mayDiffer)
      .map(
        ({ source }) =>
          ` plan.json says that values of ${source} may rightly differ. To leave them uncompared, accept the finding view:${source} there.`,
      );
    const advice = repair + exemptions.join('');
    const also =
      altered === undefined ? '' : ` ${altered} changed after the transformation too. ${transformAgain}.`;

    super(`Source and target differ, first in ${first}. Nothing was signed.${advice}${also}`, 1);
    this.name = 'UnequalError';
    this.found = found;
  }
}

/** Compares source and target; see `gatherEvidence`. @throws ExpectedError if a table is not completely copied */
export const examine = async (
  deps: MigrateDeps,
  held: LeasedMigration,
  { server, plan: planned, earlier }: { server: SqlServer; plan: Plan; earlier?: Earlier | undefined },
): Promise<Evidence> => {
  const plan = await withRealTypes(deps.target, planned, deps.notify);
  const journal = await readJournal(deps.pool, plan.name);
  const incomplete = plan.tables.find(({ source }) => !journal.get(source)?.complete);
  if (incomplete)
    throw new ExpectedError(
      `${incomplete.source} is not completely copied. Run \`lastro migrate run\` first`,
      1,
    );
  await changeJournal(held.journal, (tx) => recordStage(tx, plan.name, 'proof', 'from'));

  // A freeze relies on the check that the same command has just made.
  for (const table of earlier ? [] : plan.tables) {
    await restageDamaged(deps, held, table, journal.get(table.source)?.ranges ?? []);
  }

  return gatherEvidence({ ...deps, server }, plan, await readJournal(deps.pool, plan.name), earlier);
};

/**
 * Returns normally if source and target are equal. Otherwise marks the migration as no longer proven, and
 * makes the next run copy the differing key ranges again, even if neither change tracking nor the target's
 * range records show a change.
 * @throws UnequalError
 * @throws ExpectedError if only transformed tables were altered
 */
export const requireEqual = async (
  held: LeasedMigration,
  server: SqlServer,
  evidence: Evidence,
  { altered }: Pick<TransformationProof, 'altered'> = {},
): Promise<void> => {
  const unequal = mismatchesIn(evidence);
  if (!unequal && altered === undefined) return;

  const { journal, target } = held;
  await advance(held, 'settle');
  if (!unequal) {
    throw new ExpectedError(
      `${altered} changed after the transformation. Nothing was signed. ${transformAgain}`,
      1,
    );
  }

  for (const { table, ranges, version, differing } of evidence.tables) {
    await markForReload(
      target,
      table,
      differing.target.map((at) => ranges[at]?.number ?? 1),
    );
    // If change tracking reports changes, the next run copies them anyway. Otherwise the recorded tracking
    // version is discarded, so that the next run compares range hashes instead.
    if (differing.source.length > 0 && !(await countChanges(server, table, version)))
      await recordTrackingVersion(journal, table, null);
  }
  throw new UnequalError(unequal, altered);
};

/** @throws ExpectedError if plan.json, or a file of ddl/ or views/, has edits that the target lacks */
export const requireApplied = async (
  { target }: LeasedMigration,
  { plan, files }: Pick<MigrateRequest, 'plan' | 'files'>,
): Promise<void> => {
  const changed = await changedFiles(target.pool, plan.name, [...files.before, ...files.after]);
  const [reason] = [
    ...noticeTexts(unappliedEntries(plan)),
    ...changed.map((path) => unappliedText(path, plan)),
  ];
  if (reason !== undefined) {
    throw new ExpectedError(`Nothing was signed. ${reason}`, 1);
  }
};

/**
 * Checks that the target has everything that the plan's files create. If not, it still shows the rows that differ, such as those
 * that another tool copied wrongly, because the next run replaces them.
 * @throws UnequalError
 * @throws ExpectedError
 */
const requireFinished = async (
  deps: MigrateDeps,
  held: LeasedMigration,
  request: MigrateRequest,
  server: SqlServer,
): Promise<void> => {
  const { plan, files } = request;
  const paths = [...files.before, ...files.after].map(({ path }) => path);
  const waiting = await unfinished(held.target, paths);
  const [missing] = waiting.length > 0 ? waiting : await missingParts(deps.target, request);
  if (missing === undefined) {
    return requireTables(deps.target, plan);
  }

  if ((await missingTables(deps.target, plan)).length === 0) {
    await requireTables(deps.target, plan);
    await requireEqual(held, server, await examine(deps, held, { server, plan: { ...plan, views: [] } }));
  }
  throw new ExpectedError(
    `The target lacks ${missing}. \`lastro migrate run\` creates it, or shows why it cannot`,
    1,
  );
};

/**
 * Stores a certificate that source and target are equal, in the transaction that records the resulting phase
 * of the migration.
 */
export const storeCertificate = async (tx: Tx, { certificate, jws }: Signed): Promise<void> => {
  const { certificateId, migration, issuedAt } = certificate;
  await recordStage(tx, migration, 'proof', 'to');
  await tx.query('INSERT INTO migration_certificates VALUES ($1, $2, $3, $4) ON CONFLICT DO NOTHING', [
    certificateId,
    migration,
    issuedAt,
    jws,
  ]);
};

/** `lastro migrate validate` @throws UnequalError @throws ExpectedError */
export const validateMigration = (deps: ValidateDeps, request: MigrateRequest): Promise<Proven> =>
  withMigrationLease(deps, request, 'validate', async (held) => {
    const { plan } = request;
    requireConsistent(plan);
    await requireApplied(held, request);

    const proven = await withPlanSession(deps, plan, held.run.signal, async (server) => {
      const model = await readPlannedModel(server, plan);
      await requireLanguage(deps.source, plan, model);
      await requireFinished(deps, held, request, server);
      for (const notice of driftNotices(request, model)) {
        deps.notify?.(notice);
      }

      // The comparison may take hours, so the transformation is checked before it, and again after it.
      await requireTransformed(deps.target, request);
      const evidence = await examine(deps, held, { server, plan });
      const transformed = await proveTransformation(deps.target, request);
      await requireEqual(held, server, evidence, transformed);

      const counters = await readCounters(server, model);
      return issueCertificate(deps, { request, model, evidence, transformed, counters });
    });
    await advance(held, 'prove', { also: (tx) => storeCertificate(tx, proven) });
    return proven;
  });
