import type { Erased } from './erasure/erase.ts';

export {
  type CurrentOrderRow,
  type CurrentOrdersReader,
  hasUnreadTable,
  openCurrentOrders,
  type SkippedItem,
} from './current-orders.ts';
export { decisionTables, movedTables } from './desk/copy.ts';
export { type ArchivedOrderDeps, readWholeOrders, storedRowsSql } from './desk/read.ts';
export { recallCopy } from './desk/recall.ts';
export { KeyMismatchError } from './dynamodb/orders-table.ts';
export { parseAge } from './eligibility.ts';
export { isClient } from './erasure/client-id.ts';
export { copyPurger } from './erasure/copies.ts';
export { ambiguousText, hasRemainingData, otherCopiesText } from './erasure/outcome.ts';
export { changeArea } from './erasure/retention.ts';
export { checkReplicas } from './erasure/unlisted-replicas.ts';
export {
  type IdKind,
  type IdKinds,
  idKindsOf,
  maskShortCpfs,
  type Parties,
  shortCpfPattern,
  spellingsOf,
} from './items/party-ids.ts';
export type { OrderRow } from './items/row-codec.ts';
export { archivedAmong, archivedOrder } from './journal/versions.ts';
export { deskKeySql, deskKeysProperty } from './mapping/desk-key.ts';
export { readMapping } from './mapping/mapping.ts';
export { mappingWarnings } from './mapping/mapping-file.ts';
export { signedAtAttribute } from './mapping/participants.ts';
export type { ArchiveReconciled } from './reconcile/reconcile.ts';
export { currentFirstSql, isCurrentSql, updateTimeSql } from './table/current-version.ts';
export { findArchivedOrders } from './table/find-orders.ts';
export { archiveKinds } from './table/id-kinds.ts';
export {
  findOrderFiles,
  maxLookupKeys,
  type OrderKey,
  orderLookupTable,
  planOrders,
  refreshOrderLookup,
  searchOrderFiles,
} from './table/lookup-index.ts';
export {
  listedOutdated,
  outdatedKeysSql,
  stageRepeatedVersions,
  stageVersions,
  versionColumnsSql,
  versionKeySql,
} from './table/outdated-versions.ts';
export { archivedOrdersDefinition, archivedOrdersTable, folderPrefixOf } from './table/schema.ts';
export type { OrderStore } from './writing/dependencies.ts';

/**
 * Erases a person from the archive. The module is loaded on demand, because it imports the DynamoDB client
 * and the SQL engine.
 */
export const eraseArchived = async (
  ...args: Parameters<typeof import('./commands/erasure.ts').eraseArchived>
): Promise<Erased | null> => (await import('./commands/erasure.ts')).eraseArchived(...args);

/** Compares the mapping with the table. The module is loaded on demand, because it imports the DynamoDB client. */
export const tableMisfits = async (
  ...args: Parameters<typeof import('./commands/table-check.ts').tableMisfits>
): Promise<string[]> => (await import('./commands/table-check.ts')).tableMisfits(...args);

/** Loads what an access request needs from the archive's files. */
export const loadOrderDetails = (): Promise<typeof import('./erasure/order-details.ts')> =>
  import('./erasure/order-details.ts');

/**
 * Loads the archive's reconciliation after a database restore. It is loaded on demand because of its heavy
 * imports.
 */
export const loadArchiveReconciliation = (): Promise<typeof import('./reconcile/reconcile.ts')> =>
  import('./reconcile/reconcile.ts');
export { currentArchivedOrders } from './table/current-view.ts';

/** Loads what the commands for legal holds and retention need from the archive. */
export const loadAreaCommands = (): Promise<typeof import('./commands/area-check.ts')> =>
  import('./commands/area-check.ts');
