/**
 * The lake's entry point: Lastro's other modules import only this file.
 *
 * To write: `ensureTable`, then `writeDataFiles` (nothing is visible yet), then `commit`. To read: `scan`
 * gives DuckDB a table's rows, and `openEngine` runs a user's SQL. Functions that change rows without
 * `commit` are not exported. Rows from outside first pass `screenRows`, which keeps erased records out.
 */

// Storage

export { readFailure } from './cache/range-server.ts';
export { CacheLimitError } from './cache/whole-files.ts';
export { addDescriptions, declareDescriptions } from './descriptions.ts';
export { type FileCache, openFileCache, openLakeCache } from './file-cache.ts';
export { formatTableName, isTableName, type LakeView, parseTableName } from './iceberg/catalog.ts';
export type { Cluster } from './iceberg/cluster.ts';
export { rowsIn } from './iceberg/deletes.ts';
export {
  areaIdPattern,
  declaredPersonal,
  declaredReaders,
  declaredSource,
  descriptionProperty,
  erasedProperty,
  heldGround,
  heldNamespace,
  keyProperty,
  logFields,
  ownerProperty,
  type Personal,
  type PersonalColumn,
  parsePersonal,
  personalSchema,
  type Readers,
  rawRowsProperty,
  readersProperty,
  readersSchema,
  recipeProperty,
  type SourceLayout,
  sourceProperty,
} from './iceberg/governance.ts';
export { keyOf, readLocation, readMetadata } from './iceberg/io.ts';
export type { DataFile, LiveFile, PartitionValue } from './iceberg/manifests/data-file.ts';
export {
  ancestry,
  currentSchema,
  currentSnapshot,
  defaultSortOrder,
  defaultSpec,
  rolledBackSnapshots,
  type Snapshot,
  sortColumnsOf,
} from './iceberg/metadata.ts';
export type { Policies } from './iceberg/policy-schema.ts';
export type { ExpireOptions } from './iceberg/retention.ts';
export { decodeValue } from './iceberg/scan/bounds.ts';
export { type Condition, type Predicate, predicateSql } from './iceberg/scan/predicate.ts';
export {
  fileColumn,
  narrowPlan,
  planFiles,
  rowColumn,
  type ScanFile,
  type ScanPlan,
  scanLocations,
  scanSql,
} from './iceberg/scan/scan.ts';
export { duckType, icebergType } from './iceberg/schema/duckdb-types.ts';
export type { SchemaChange } from './iceberg/schema/evolution.ts';
export { isReadableAs, isSameType } from './iceberg/schema/replace-columns.ts';
export { restoredColumns } from './iceberg/schema/restore-columns.ts';
export { replacesProperties } from './iceberg/schema/restore-properties.ts';
export {
  assignIds,
  checkPrimitive,
  columnNamed,
  decimalOf,
  type Field,
  type PrimitiveType,
  type Schema,
  type Type,
} from './iceberg/schema/schema.ts';
export { newTableMetadata } from './iceberg/schema/table-definition.ts';
export { TableConflictError } from './iceberg/snapshots.ts';
export type { HeldCopy, Lake, PartitionBy, Table, TableDefinition } from './iceberg/table.ts';
export {
  changePartitioning,
  changeSchema,
  createTable,
  dropTable,
  findTable,
  listTables,
  loadTable,
  openLake,
  requireTransactions,
  setProperties,
  tableFiles,
  withSchemaChanges,
} from './iceberg/tables.ts';
export {
  findReadableTable,
  inspectTable,
  isUnreadable,
  surveyTables,
  type UnreadableTable,
} from './iceberg/unreadable.ts';
export { daysOf, type Literal, microsOf, parseValue } from './iceberg/values.ts';
export { rawColumns, rawLayouts } from './layouts/layouts.ts';
export { exportedOrderTables, isOrderList, orderListOwner, orderListTable } from './layouts/order-list.ts';
export { owningPipeline } from './layouts/owning-pipeline.ts';
export { dismissEntries, forgetDismissals, readDismissals } from './layouts/quarantine-dismissals.ts';
export { type EntryFilter, type Quarantine, selectQuarantined } from './layouts/quarantine-entries.ts';
export { type QuarantineKind, quarantineKinds } from './layouts/quarantine-kinds.ts';
export { rawKindOf, sideTableOf } from './layouts/side-tables.ts';
export { cacheSettings, openSession } from './limits.ts';
export { readWrittenRows } from './parquet/row-reader.ts';
export { type RowValue, writeRows } from './parquet/row-writer.ts';
export { stagedColumns, stageJson } from './parquet/stage-json.ts';
export { keepsRowOrder, streamDataFiles } from './parquet/stream-writer.ts';
export {
  copyOptions,
  importDataFile,
  projectKnownColumns,
  projectToTable,
  rowGroupRows,
  writeDataFiles,
} from './parquet/writer.ts';
export type { Batch, Column, SqlValue } from './result-rows.ts';
export { scan, scanPlan, scanRanges } from './scan.ts';

// Reading

export { confineToFiles } from './engines/duckdb-confinement.ts';
export { rowsOf, typeName } from './engines/duckdb-values.ts';
export { openEngine, openRemoteEngine } from './engines/open-engine.ts';
export { noticesSchema, parametersSchema, timeZoneSchema } from './http-schema.ts';
export { numberedKey, scoredKeyProperty, scoresOwner } from './layouts/batch-scores.ts';
export { originOf, savedResultOwner } from './lineage/lineage.ts';
export { completeLineage, hasLineage, traceColumns } from './lineage/model-lineage.ts';
export {
  type Dialect,
  dialects,
  type Groups,
  isTracked,
  ModelError,
  ModelSqlError,
  type SqlModel,
  StrayRowError,
  subquery,
  transformOwner,
} from './model-registry/model.ts';
export { refreshReaders, staleReaders } from './model-registry/stale-readers.ts';
export {
  builtHashes,
  dependentModels,
  forgetModel,
  markModel,
  markStale,
  modelsReading,
  readStaleness,
  recordBuild,
  registeredModels,
  registerModel,
  requestRefresh,
  staleModels,
  stalenessOf,
  waitingModels,
} from './model-registry/staleness.ts';
export { cpfColumns } from './policies/cpf-columns.ts';
export { grantedTables } from './policies/data-access.ts';
export {
  factsOf,
  type GovernedTable,
  governedLake,
  governedTables,
  lineagesOf,
  policyOfTable,
} from './policies/decide.ts';
export { replayEndedAccess } from './policies/ended-access.ts';
export { guardTables } from './policies/guard-tables.ts';
export { recordPersonalRead } from './policies/personal-reads.ts';
export { builtInTables, configuredPolicies, readPolicies, unmatchedEntries } from './policies/policies.ts';
export { pseudonymColumns, pseudonymKey, pseudonymName } from './policies/pseudonyms.ts';
export {
  auditedColumns,
  hasMasks,
  isDeclassified,
  mayRead,
  mergePersonal,
  namedColumns,
  ownPolicy,
  restrictsRows,
  statedProcessing,
} from './policies/table-policy.ts';
export { parseStatement } from './query/duckdb-statement.ts';
export { type LakeEngine, QueryError, type Scratch } from './query/engine.ts';
export { type NamedValue, valueError } from './query/named-values.ts';
export { isNode, lower, type Node, text } from './query/parse-tree/node.ts';
export { SqlSyntaxError } from './query/parse-tree/parser.ts';
export { resolveLakeTable, resolveTable } from './query/table-names.ts';
export { isoTimestamp } from './query/values.ts';
export { type ResultStyle, resultFile } from './results/result-file.ts';
export { stageResult } from './results/staged-result.ts';
export { narrowUndoneReaders } from './undone-readers.ts';

// Writing

export { hasHiveManifests } from './catalog/hive-manifests.ts';
export { jdbcCatalog } from './catalog/jdbc.ts';
export { declareViews, tablesOfView } from './catalog/views.ts';
export { alteredColumns } from './cluster/altered-columns.ts';
export { newWorkPrefix, openWork } from './cluster/work-tables.ts';
export { type Change, type CommitDeps, type CommitRequest, commit, commitToDraft } from './commit.ts';
export { partitionFields } from './iceberg/partitions/fields.ts';
export { createTag, dropExpiredBranches, dropTag } from './maintenance/branches.ts';
export { checkTable, checkTables } from './maintenance/check-table.ts';
export {
  type Compacted,
  compactTable,
  type FencedDeps,
  type RewriteDeps,
  retryConflicts,
} from './maintenance/compact.ts';
export { expireSnapshots, listUnreferenced, purgeDroppedTable } from './maintenance/expire.ts';
export {
  deleteFiles,
  releaseFiles,
  releaseUndoneTables,
  restartRecoveryWindow,
} from './maintenance/expired-files.ts';
export { autoCompactionProperty } from './maintenance/maintain.ts';
export { countAll, countRows, queryInGroups } from './maintenance/matching-files.ts';
export { removedRowsProperty, sampleRows, stageRemoval, type TextRow } from './maintenance/remove-rows.ts';
export { inGroups } from './scan-groups.ts';
export { isCopyOnWrite, replaceRows } from './upsert/replace-rows.ts';
export { findByKey, openUpsert, type Upsert } from './upsert/upsert.ts';

// Use cases

export { printDraftQuery } from './commands/sql-draft.ts';
export { withFileReader } from './commands/sql-files.ts';
export { compareRows, countRepeatedKeys } from './drafts/compare-rows.ts';
export { compareTables, type TableDifference } from './drafts/compare-tables.ts';
export { exampleLines, sumText } from './drafts/difference-text.ts';
export { type Draft, openDraft, openEmptyDraft, withErasures } from './drafts/draft.ts';
export { compareEngines, mayUseCluster, type Preview, previewModel } from './drafts/preview.ts';
export {
  addProtection,
  keepPersonal,
  type LiftedMask,
  liftedMasks,
  protectionIn,
} from './drafts/protection.ts';
export { draftModel, draftRows } from './drafts/tables.ts';
export type { TableProperties } from './iceberg/governance.ts';
export { hasLink, keepsLinkedRows } from './iceberg/governance.ts';
export { masksChange, rememberedMasks } from './iceberg/remembered-masks.ts';
export { damageOf } from './iceberg/unreadable.ts';
export { aroundDamage, findDamagedTables } from './maintenance/damaged-tables.ts';
export {
  isModelOwner,
  isWrittenSinceRemoval,
  keptTables,
  mayTakeOver,
  removedDefinitionsSql,
} from './model-registry/removed-definitions.ts';
export { type ConfiguredLake, formerAddresses, openConfiguredLake } from './open-lake.ts';
export { removeOrderList } from './order-list-name.ts';
export { examineRows } from './policies/masks/examine.ts';
export { replayProtections, saveProtection } from './policies/masks/saved-protection.ts';
export { readerPolicy } from './policies/reader-policy.ts';
export { declaredPolicy } from './policies/table-policy.ts';
export { findUndeclared, undeclaredNotice } from './policies/undeclared-columns.ts';
export { reviewConfiguredPolicies } from './policy-review.ts';
export { searchLake } from './privacy/access/holdings.ts';
export { answerCells, isAboutOtherPerson, type Omission, omissionsIn } from './privacy/access/omissions.ts';
export { sourceGroundsOf } from './privacy/access/source-grounds.ts';
export {
  completeAwaitedBuilds,
  completeEarlierBuilds,
  lockReceipts,
  withoutToDoSql,
} from './privacy/erasure/awaited-builds.ts';
export type {
  CaptureIndex,
  LakeDeps,
  LakeErasure,
  LakeRemainder,
  UnsearchedTable,
} from './privacy/erasure/contract.ts';
export { eraseFromLake } from './privacy/erasure/erase-lake.ts';
export { readLakeInventory } from './privacy/erasure/inventory.ts';
export { findOwnValues, type OwnValue } from './privacy/erasure/own-values.ts';
export { declaredCpfs, withLakeDeps } from './privacy/erasure/people.ts';
export { keyOf as declaredKeyOf } from './privacy/erasure/returns/identity.ts';
export { screenPartialRows } from './privacy/erasure/returns/partial-rows.ts';
export { screenEvents, screenRejectedEvents, screenResponse } from './privacy/erasure/returns/raw.ts';
export { type ScreenedRows, screenRows } from './privacy/erasure/returns/rows.ts';
export { screenStoredRows } from './privacy/erasure/returns/stored-rows.ts';
export {
  erasureAdvice,
  requireOnePersonEach,
  subjectName,
} from './privacy/erasure/several-people.ts';
export {
  declaredSubjects,
  linkedTables,
} from './privacy/erasure/subjects.ts';
export type { FinishedTables } from './privacy/erasure/walk.ts';
export { heldCopyText } from './privacy/holds/holds.ts';
export { type KeptRead, mayHaveRead, mayRepeatRead, noteReads } from './privacy/kept-reads.ts';
export { checkNewLinks, requireSoundLinks } from './privacy/links/declarations.ts';
export {
  issuerOf,
  type LinkGraph,
  linkGraph,
  ownSubjects,
  pathsToCpf,
  readLinkGraph,
  scoredLinks,
  subjectsOf,
} from './privacy/links/graph.ts';
export { refreshHeldCodes } from './privacy/links/held-codes.ts';
export { requirePolicyFile } from './privacy/links/policy-file.ts';
export { findPossibleLinks, linkOption } from './privacy/links/proposals.ts';
export { protectedRowsSql, retainedRowsSql } from './privacy/links/protected-rows.ts';
export { resolveCodes } from './privacy/links/resolve.ts';
export { retainingTables, routesOfTable } from './privacy/links/retention-routes.ts';
export { isSharedKey } from './privacy/links/shared-key.ts';
export {
  claimTable,
  declarePersonal,
  ensureTable,
  findTableToWrite,
  TableOwnerError,
} from './privacy/ownership.ts';
export { conditionError, parseCondition, type RowCondition } from './privacy/removal/condition.ts';
export {
  deletionAfter,
  deletionKind,
  deletionsOutside,
  heldCopyNotices,
  markSuperseding,
  readAgainNotice,
} from './privacy/removal/deletions.ts';
export { heldRejectsSql } from './privacy/removal/held-rejects.ts';
export {
  expiredRowNotices,
  firstKeptDay,
  periodOf,
  periodText,
  type TablePeriod,
} from './privacy/removal/periods.ts';
export { queryUsesZone } from './query/zone-use.ts';
export { alertText, evaluateAlerts } from './sql-models/alerts/evaluate.ts';
export { type FiringAlert, firingAlerts, recordAlerts } from './sql-models/alerts/store.ts';
export {
  buildModel,
  type Comparison,
  requireLineage,
} from './sql-models/build.ts';
export { describePlacement, type Placement, placeModel } from './sql-models/choose-engine.ts';
export { fixClock, readsClock } from './sql-models/clock.ts';
export { changedColumns } from './sql-models/columns.ts';
export { checkEngine, type EngineCheck, type TableCheck } from './sql-models/engine-check.ts';
export { describeCycle, downstream, inDependencyOrder, upstream } from './sql-models/graph.ts';
export { whyAlwaysComputeAll, whyComputeAll } from './sql-models/incremental/choose-part.ts';
export { describeOnDuckDb, inLakeTypes, isDuckDbError } from './sql-models/on-duckdb.ts';
export { claimModelTable, takeoverAdvice } from './sql-models/ownership.ts';
export { describePartitions, type PartitionReport } from './sql-models/partitions.ts';
export { firstProtected } from './sql-models/protection.ts';
export type { ModelDeps } from './sql-models/result.ts';
export { onBothEngines } from './sql-models/run-model.ts';
export { defineMacros } from './sql-models/session-tables.ts';
export { awaitsFirstLoad, sourceTables } from './sql-models/sources.ts';
export { LineError, locateError } from './sql-models/sql-file/errors.ts';
export type { LineName } from './sql-models/sql-file/headers.ts';
export { type Period, parseSqlFile, type SqlFile } from './sql-models/sql-file/parse.ts';
export type { Query } from './sql-models/sql-file/sections.ts';
export { sqlTokens } from './sql-models/sql-file/tokens.ts';
export {
  type GraphOptions,
  orderTransforms,
  type TransformNode,
  transformGraph,
  withWaits,
} from './sql-models/transforms/graph.ts';
export {
  type FeedbackHooks,
  refreshTransforms,
  SourceFailedError,
  type TableOutcome,
  type TransformDeps,
  type Valid as ValidNode,
  walkInOrder,
} from './sql-models/transforms/run.ts';
export {
  type Attempt,
  areAlertsDue,
  attemptOf,
  type BuildRecords,
  latestRun,
  missingSources,
  whyStale,
  withBuildRecords,
} from './sql-models/transforms/state.ts';
export type { TransformGraphDeps } from './sql-models/transforms/transform.ts';
export {
  type BindDeps,
  type Definition,
  faultAt,
  fileTransform,
  isRedefined,
  type Transform,
} from './sql-models/transforms/transform.ts';
export { adoptZone } from './sql-models/transforms/zone.ts';
export { describeWays } from './sql-models/ways.ts';
export { installationZone, tablesBeforeZone, zoneChoice, zoneOfNewTimes } from './zone.ts';
