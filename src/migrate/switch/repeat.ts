import { ExpectedError } from '../../platform/errors.ts';
import { countChanges, isTracked, trackingVersion } from '../copy/changes.ts';
import { counterStatements, readCounters } from '../copy/counters.ts';
import type { MigrateDeps } from '../copy/deps.ts';
import { advance, type LeasedMigration } from '../copy/lease.ts';
import { differingInSource, differingInTarget } from '../copy/range-hashes.ts';
import { readPlannedModel } from '../copy/run.ts';
import { withPlanSession } from '../copy/session.ts';
import { sourceText } from '../copy/source-text.ts';
import { targetText } from '../copy/target-text.ts';
import { byName } from '../plan/model.ts';
import { storeCertificate } from '../proof/validate.ts';
import { sourceName } from '../sqlserver/address.ts';
import { certificateIn } from '../state/certificate.ts';
import { openJournal, recordStage } from '../state/journal.ts';
import { missingTables } from '../state/objects.ts';
import type { MigrationRecord, Proof } from '../state/record.ts';
import { hashRows } from '../text/rows-hash.ts';
import { runHook } from './hooks.ts';
import { transformedTableChangedNotice } from './notices.ts';
import { changeText, transformedChanges } from './transformed.ts';

export type SwitchHooks = { readonly freeze: string; readonly switch: string };

/** Returns the equality proof stored in the record of a migration that has been cut over. */
export const proofOf = ({ proof, plan }: MigrationRecord): Proof => {
  if (!proof) throw new Error(`${plan.name} was switched without a proof`);
  return proof;
};

/**
 * Returns the target tables that are missing, or whose rows no longer match the hashes in the cutover's
 * equality proof.
 */
const changedInTarget = async ({ target }: MigrateDeps, record: MigrationRecord): Promise<string[]> => {
  const changed = await missingTables(target, record.plan);
  for (const table of record.plan.tables.filter((each) => !changed.includes(each.target))) {
    const { root, ranges = [] } = proofOf(record).tables[table.source] ?? {};
    const isSame =
      table.key.length > 0
        ? (await differingInTarget(target, table, ranges)).length === 0
        : (await hashRows(targetText(target, table))).sha256 === root;
    if (!isSame) changed.push(table.target);
  }
  return changed;
};

/**
 * Checks that the source still matches the cutover's equality proof. `since` is the change tracking version
 * of an earlier check, so that tracked tables need not be read in full again.
 * @throws ExpectedError if the source has changed
 */
const requireSameSource = (
  deps: MigrateDeps,
  { record, run }: LeasedMigration,
  since: string | null = null,
) =>
  withPlanSession(deps, record.plan, run.signal, async (server) => {
    const [{ plan }, proof] = [record, proofOf(record)];
    const model = await readPlannedModel(server, plan);
    const version = await trackingVersion(server, model);
    const sources = byName(model.tables);
    const changed = new Set<string>();
    for (const table of plan.tables) {
      const { root, ranges = [] } = proof.tables[table.source] ?? {};
      if (isTracked(table, sources.get(table.source)) && (await countChanges(server, table, since)) === 0)
        continue;
      const isSame =
        table.key.length > 0
          ? (await differingInSource(server, table, ranges)).length === 0
          : (await hashRows(sourceText(server, table))).sha256 === root;
      if (!isSame) changed.add(table.source);
    }
    const counters = new Set(
      counterStatements(plan, await readCounters(server, model)).map(({ sql }) => sql),
    );
    for (const { name, sql } of proof.counters) if (!counters.has(sql)) changed.add(name);
    if (changed.size > 0)
      throw new ExpectedError(
        `${[...changed].join(', ')} changed in the source after the proof, so --switch was not run. ` +
          'To cut over again, make sure that no application uses the target and that the source is thawed, ' +
          'then run `lastro migrate rollback --returned` and `cutover`',
        1,
      );
    return { version, isReadOnly: model.state.isReadOnly };
  });

/** Runs `--switch` and records that it succeeded. */
export const runSwitch = async (held: LeasedMigration, hooks: SwitchHooks): Promise<void> => {
  await runHook(
    'THE SOURCE STAYS FROZEN. The --switch command, which `cutover` repeats when it is run again,',
    hooks.switch,
    held.lock(),
  );

  // The applications cannot write until the first switch that succeeds.
  const { phase, plan } = held.record;
  await advance(
    held,
    'complete',
    phase === 'switched' ? {} : { also: (tx) => recordStage(tx, plan.name, 'freeze', 'to') },
  );
};

/**
 * Handles a repeated `cutover`: runs `--switch` again if source and target still match the proof. It never
 * copies or thaws, because applications may be using the target. Returns whether the hook was run.
 * @throws ExpectedError if either side has changed
 */
export const repeatSwitch = async (
  deps: MigrateDeps,
  held: LeasedMigration,
  request: SwitchHooks & { readonly acceptTargetChanges?: boolean | undefined },
): Promise<boolean> => {
  const { record } = held;
  const { plan, source, phase } = record;
  if (sourceName(deps.source) !== source)
    throw new ExpectedError(
      `${plan.name} was proven against ${source}, not ${sourceName(deps.source)}, so --switch was not run. Pass that source`,
      1,
    );
  const { version, isReadOnly } = await requireSameSource(deps, held);
  for (const change of await transformedChanges(deps.target, record))
    deps.notify?.(transformedTableChangedNotice({ change: changeText(change) }));
  const written = request.acceptTargetChanges ? [] : await changedInTarget(deps, record);
  if (written.length > 0 && phase === 'switched') return false;
  if (written.length > 0)
    throw new ExpectedError(
      `${written.join(', ')} changed in the target after the proof, so --switch was not run. \`lastro migrate rollback\` prints the changes. ` +
        'If applications that were already switched made them, pass --accept-target-changes',
      1,
    );
  // Someone may have allowed writes to the source again since the first cutover attempt froze it.
  if (!isReadOnly) {
    await runHook('The --freeze command', request.freeze, held.lock());
    await requireSameSource(deps, held, version).catch((cause: unknown) => {
      if (!(cause instanceof ExpectedError)) throw cause;
      throw new ExpectedError(`THE SOURCE STAYS FROZEN. ${cause.message}`, 1, { cause });
    });
  }
  const { jws } = proofOf(record);
  await openJournal(held.journal, { plan, source, target: deps.targetName });
  // This write checks the fencing token, so it also verifies that no other command has taken over the
  // migration in the meantime.
  await advance(held, 'switch', {
    also: (tx) => storeCertificate(tx, { jws, certificate: certificateIn(jws) }),
  });
  await runSwitch(held, request);
  return true;
};
