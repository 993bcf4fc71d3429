import { ExpectedError } from '../../platform/errors.ts';
import type { Db, Tx } from '../../platform/postgres/pool.ts';
import { countChanges } from '../copy/changes.ts';
import { readCounters } from '../copy/counters.ts';
import type { MigrateDeps, MigrateRequest } from '../copy/deps.ts';
import { droppedPartNotices } from '../copy/dropped-parts.ts';
import { advance, type LeasedMigration, withMigrationLease } from '../copy/lease.ts';
import { restageDamaged } from '../copy/restage.ts';
import { readPlannedModel } from '../copy/run.ts';
import { languageNotices, withPlanSession } from '../copy/session.ts';
import { markForReload, unfinished } from '../copy/target.ts';
import { driftNotices } from '../plan/drift.ts';
import { requireConsistent, unappliedEntries } from '../plan/entry-notices.ts';
import type { Plan } from '../plan/plan-file.ts';
import { isUpdated } from '../plan/plan-file.ts';
import type { SqlServer } from '../sqlserver/connection.ts';
import { changedFiles, unappliedText } from '../state/applied.ts';
import { changeJournal, readJournal, recordStage, recordTrackingVersion } from '../state/journal.ts';
import { requireTables } from '../state/objects.ts';
import { withRealTypes } from '../state/real-types.ts';
import { type Overwrite, overwriteText, readOutcome } from '../state/transformation.ts';
import { type Earlier, type Evidence, gatherEvidence, type Mismatches, mismatchesIn } from './evidence.ts';
import { issueCertificate, type Proven, type ValidateDeps } from './issue.ts';
import { proveTransformation, type TransformationProof } from './transformation.ts';

const transformAgain = 'Save any rows that you need, then `lastro migrate run` transforms again';

/** Source and target are not equal: nothing was signed. */
export class UnequalError extends ExpectedError {
  readonly found: Mismatches;

  constructor(found: Mismatches, overwrites: readonly Overwrite[] = [], altered?: string) {
    const [first] = [
      ...found.values.map(({ table }) => table),
      ...found.computed.map(({ source }) => source),
      ...found.witnesses.map(({ table }) => table),
    ];
    const causes = overwrites.filter(({ source }) =>
      found.values.some(({ table, side }) => table === source && side === 'target'),
    );
    const repair = found.values.length > 0 ? ' `lastro migrate run` copies the rows that differ again.' : '';
    const advice = causes.map((cause) => ` ${overwriteText(cause)}.`).join('') || repair;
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
  throw new UnequalError(unequal, (await readOutcome(target.pool, target.migration))?.overwrites, altered);
};

/**
 * @throws ExpectedError if a SQL file of the plan has not run on the target, or a dropped constraint has not
 * been restored
 */
export const requireFinished = async (
  { target }: LeasedMigration,
  { plan, files }: Pick<MigrateRequest, 'plan' | 'files'>,
): Promise<void> => {
  const [changed] = isUpdated(plan)
    ? await changedFiles(target.pool, plan.name, [...files.before, ...files.after])
    : [];
  if (changed !== undefined)
    throw new ExpectedError(
      `The target has an earlier version of ${changed}. Run \`lastro migrate run\` first`,
      1,
    );

  const [missing] = await unfinished(
    target,
    files.after.map(({ path }) => path),
  );
  if (missing !== undefined)
    throw new ExpectedError(
      `The target lacks ${missing}. \`lastro migrate run\` creates it, or shows why it cannot`,
      1,
    );
};

/** Says how the target differs from a fresh one with the same plan, apart from its rows and its transformation. */
export const planDifferences = async (db: Db, request: MigrateRequest): Promise<string[]> => {
  const { plan, files } = request;
  const changed = await changedFiles(db, plan.name, [...files.before, ...files.after]);
  return [
    ...unappliedEntries(plan),
    ...changed.map(unappliedText),
    ...(await droppedPartNotices(db, request)),
  ];
};

/**
 * Stores a certificate that source and target are equal, in the transaction that records the resulting phase
 * of the migration.
 */
export const storeCertificate = async (tx: Tx, { certificate, jws }: Proven): Promise<void> => {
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
    await requireFinished(held, request);
    await requireTables(deps.target, plan);
    const proven = await withPlanSession(deps, plan, held.run.signal, async (server) => {
      const model = await readPlannedModel(server, plan);
      const ofLanguage = await languageNotices(deps.source, plan, model);
      const differences = await planDifferences(deps.target, request);
      for (const notice of new Set([...driftNotices(request, model), ...ofLanguage, ...differences])) {
        deps.notify?.(notice);
      }

      const transformed = await proveTransformation(deps, request);
      const evidence = await examine(deps, held, { server, plan });
      await requireEqual(held, server, evidence, transformed);
      return issueCertificate(deps, {
        plan,
        model,
        evidence,
        transformed,
        differences,
        languageNotices: ofLanguage,
        counters: await readCounters(server, model),
      });
    });
    await advance(held, 'prove', { also: (tx) => storeCertificate(tx, proven) });
    return proven;
  });
