import type { ArchiveReconciled } from '../../archive/archive.ts';
import { type Undone, undoneText } from '../../platform/journal/undone.ts';
import type { ErasuresReplayed } from '../../privacy/privacy.ts';
import { plainCount } from '../../shared/wording/counted.ts';
import type { Reconciled, ReconcileRequest } from '../contract.ts';

/** What `lastro database restored --json` and `lastro restore --json` print under `reconciliation`. */
export type Reconciliation = Reconciled & {
  readonly withdrawals: number;
  readonly erasures: ErasuresReplayed;
  readonly archive: Omit<ArchiveReconciled, 'problems'>;
  /**
   * Folders of tables that were created after the restore point. They are deleted after the recovery window
   * (BACKUP_KEEP_DAYS).
   */
  readonly undoneTables: readonly string[];
  /** Unreadable tables that `acceptLoss` removed from the catalog. */
  readonly droppedTables: readonly string[];
  /** The operations made after the restore point, and whether each has been reapplied. */
  readonly undone: readonly Undone[];
  /**
   * The number of mandate records whose changes the restore undid. They block order decisions until someone
   * enters them again or confirms them.
   */
  readonly unconfirmedMandates: number;
};

/** Formats a reconciliation's result for the terminal. The last line says whether it finished. */
export const reconciliationText = (result: Reconciliation, mode: ReconcileRequest['mode']): string => {
  const { archive, erasures, tables, problems } = result;
  const references = erasures.references.length > 0 ? ` (${erasures.references.join(', ')})` : '';
  const noted = (count: number, text: string): string[] =>
    count > 0 ? [`             ${count} ${text}`] : [];
  const listsOrders = result.undone.some(({ kind }) => kind === 'order');
  const lines = [
    `archive      ${plainCount(archive.orders, 'order')} recovered in ${plainCount(archive.batches, 'batch', 'batches')}, ${plainCount(archive.erasures, 'erasure')} reapplied`,
    ...noted(archive.reissuedBatches, 'batches got new receipts, because the store had no copy of their own'),
    ...noted(archive.undoneBatches, 'unsigned batches were undone; their orders are still in DynamoDB'),
    ...noted(archive.deletedOrders, 'orders of these batches were deleted or anonymised since'),
    ...noted(archive.putBackOrders, 'orders are marked as put back into DynamoDB'),
    `erasures     ${erasures.references.length} reapplied${references}, ${plainCount(erasures.orders, 'order')} of the desk erased`,
    ...(erasures.references.length > 0
      ? [
          '             lake tables were erased as declared at the restored time; repeat any later --personal or --retain, and erase again',
        ]
      : []),
    ...erasures.keptByMandates.map(
      (reference) =>
        `             ${reference}: a mandate needs the person; if their term has ended, enter that and erase again`,
    ),
    `legal holds  later changes reapplied, also to the settings of ${plainCount(archive.areas, 'area')}`,
    `withdrawals  ${result.withdrawals} reapplied`,
    ...(listsOrders
      ? ['             these are withdrawals of access; any withdrawn orders are listed below']
      : []),
    `tables       ${tables.readable} readable, with ${plainCount(tables.rows, 'row')}`,
    ...noted(
      result.undoneTables.length,
      'newer tables were undone; their files are deleted after the recovery window',
    ),
    ...result.droppedTables.map((table) => `             ${table} was dropped from the catalog`),
    ...problems.map((problem) => `problem      ${problem}`),
    ...undoneText(result.undone),
    ...(result.undone.length > 0 ? [''] : []),
    ...(result.unconfirmedMandates > 0
      ? [
          `Unconfirmed mandate records: ${result.unconfirmedMandates}. Their orders wait until you enter the lost changes again or ` +
            'run `lastro mandates confirm`; `lastro mandates unconfirmed` lists them.',
        ]
      : []),
  ];
  if (result.finished) return [...lines, 'The database and the object store agree.'].join('\n');
  const next =
    mode === 'take over'
      ? 'Fix the problems and run `lastro database restored` again, or add --accept-loss to give up what they name.'
      : 'The original database is still running. To take over, stop it and run `lastro database restored`.';
  return [...lines, `Not finished: this database archives, erases and deletes nothing. ${next}`].join('\n');
};
